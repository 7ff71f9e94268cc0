package io.millrace.client.login;

import io.millrace.api.terminal.UsageException;
import io.millrace.coordination.tls.TlsException;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import java.io.EOFException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * How a command line speaks to a node: {@code --secure} and what belongs to it.
 *
 * @param authorities file or directory of trusted CA certificates; empty for the JVM's trust store
 * @param certificate the client's own
 * @param key its private key; empty if that is in the same file
 */
public record TlsOptions(boolean isSecure, Optional<String> authorities, boolean acceptsAny,
        Optional<String> certificate, Optional<String> key) {
    public static final String AUTHORITIES_HELP = "the CA to trust instead of Java's defaults";
    public static final String CERTIFICATE_HELP = "present this certificate; without a password, log in by it";
    public static final String KEY_HELP = "its private key, if that is in another file";
    public static final String ACCEPT_HELP = "do not verify the certificate";

    /** @throws UsageException with a sentence for the user, when they contradict each other */
    public TlsOptions {
        if (!isSecure && (authorities.isPresent() || acceptsAny)) {
            throw new UsageException((acceptsAny ? "--accept-invalid-certificate" : "--ca-certificate")
                    + " needs --secure");
        }
        if (certificate.isPresent() && !isSecure) {
            throw new UsageException("--client-certificate needs --secure");
        }
        if (key.isPresent() && certificate.isEmpty()) {
            throw new UsageException("--client-key needs --client-certificate");
        }
        if (authorities.isPresent() && acceptsAny) {
            throw new UsageException(
                    "--accept-invalid-certificate and --ca-certificate cannot be used together");
        }
    }

    /**
     * What to connect with, or empty for plain connections.
     *
     * @throws UsageException with a sentence for the user, when the file cannot be used
     */
    public Optional<TlsFiles> load() {
        if (!isSecure) {
            return Optional.empty();
        }
        try {
            return Optional.of(TlsFiles.load(
                    new TlsSettings(new Names("--client-certificate", "--client-key", "--ca-certificate"),
                            certificate.orElse(null), key.or(() -> certificate).orElse(null), null,
                            authorities.orElse(null), acceptsAny ? Check.NONE : Check.STRICT, List.of()),
                    InstantSource.system()));
        } catch (TlsException e) {
            throw new UsageException(e.getMessage(), e);
        }
    }

    /** If the connection failed because of TLS: the cause, and what to do. */
    public static Optional<String> explain(@Nullable Throwable failure) {
        boolean isTls = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            switch (cause) {
                case CertificateExpiredException expired -> {
                    return Optional.of("its certificate has expired. Replace the file in"
                            + " openSSL.server.certificateFile; the node needs no restart");
                }
                case CertPathValidatorException unknown when unknown
                        .getReason() != CertPathValidatorException.BasicReason.EXPIRED -> {
                    return Optional.of(ofUnknownAuthority());
                }
                case SSLException ssl -> isTls = true;
                default -> {}
            }
            if (cause.getCause() == null && isTls) {
                return Optional.of(explainLast(cause));
            }
        }
        return Optional.empty();
    }

    private static String explainLast(Throwable last) {
        String text = String.valueOf(last.getMessage());
        if (text.contains("certification path")) {
            return ofUnknownAuthority();
        }
        if (last instanceof CertificateException) {
            return "its certificate is not valid for this host name (" + text
                    + "). Pass a name from the certificate to --host";
        }
        if (text.contains("certificate_required") || text.contains("bad_certificate")) {
            return "it requires a client certificate that its authority has signed"
                    + " (openSSL.server.verificationMode). Pass one: --client-certificate FILE --client-key FILE";
        }
        if (last instanceof EOFException || text.contains("SSL/TLS record") || text.contains("SSL message")) {
            return "that port does not speak TLS. Leave --secure out, or name the port that does";
        }
        return "TLS failed: " + text;
    }

    private static String ofUnknownAuthority() {
        return "its certificate is not signed by a trusted authority. Pass the"
                + " authority's certificate: --secure --ca-certificate FILE";
    }
}
