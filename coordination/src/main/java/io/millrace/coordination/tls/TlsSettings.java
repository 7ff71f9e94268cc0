package io.millrace.coordination.tls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which certificates one side has, and what it asks of the other.
 *
 * @param names       how the settings are called where they are written, for messages
 * @param certificate the file of the own certificate and of those between it and the authority; null for none
 * @param key         the file of its private key; null for none
 * @param keyPassword of an encrypted key; never printed
 * @param authorities a file or directory of the certificates that others' are checked against; null for those of the system
 * @param check       whether others' certificates are checked
 * @param protocols   of TLS that are disabled, by Java's names
 */
public record TlsSettings(Names names, @Nullable String certificate, @Nullable String key,
        @Nullable String keyPassword, @Nullable String authorities, Check check, List<String> protocols) {

    /** How strictly others' certificates are taken. */
    public enum Check {
        /** No certificate is requested, and any is accepted. */
        NONE,
        /** A client may show none; what is shown has to be good. */
        RELAXED,
        /** A client without a good certificate is refused. */
        STRICT
    }

    /** The settings' names, such as {@code openSSL.server.certificateFile} or {@code --certificate}. */
    public record Names(String certificate, String key, String authorities) {}

    public TlsSettings {
        protocols = List.copyOf(protocols);
    }

    /** The same with others' certificates checked as strictly as this. */
    public TlsSettings withCheck(Check other) {
        return new TlsSettings(names, certificate, key, keyPassword, authorities, other, protocols);
    }

    @Override
    public String toString() {
        return "TlsSettings[certificate=" + certificate + ", key=" + key + ", authorities=" + authorities + ", check="
                + check + "]";
    }
}
