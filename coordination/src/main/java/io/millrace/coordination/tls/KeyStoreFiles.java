package io.millrace.coordination.tls;

import io.millrace.coordination.tls.TlsSettings.Check;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of a configuration as key stores, for a library that reads nothing else. They are written anew each time one is
 * asked for, readable by this process's user only, under a password that only this process knows. Any thread.
 */
public final class KeyStoreFiles {
    private static final Logger LOG = LoggerFactory.getLogger(KeyStoreFiles.class);
    private static final FileAttribute<?> OWNER_ONLY = PosixFilePermissions
            .asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path directory;
    private final TlsSettings settings;
    private final InstantSource clock;
    private final String password;
    private String complaint = "";

    private KeyStoreFiles(Path directory, TlsSettings settings, InstantSource clock) {
        this.directory = directory;
        this.settings = settings;
        this.clock = clock;
        byte[] random = new byte[16];
        new SecureRandom().nextBytes(random);
        this.password = HexFormat.of().formatHex(random);
    }

    /**
     * @param directory for the key stores, made if need be
     * @throws TlsException when the certificates cannot be used; says why and what to do
     */
    public static KeyStoreFiles in(Path directory, TlsSettings settings, InstantSource clock) {
        if (settings.check() == Check.NONE) {
            throw new TlsException("ZooKeeper's certificate is always checked, but the configuration"
                    + " turns verification off. Set its certificate authority (" + settings.names().authorities()
                    + ") and turn verification on",
                    null);
        }
        KeyStoreFiles files = new KeyStoreFiles(directory, settings, clock);
        try {
            Files.createDirectories(directory);
            files.writeOwn();
            files.writeAuthorities();
        } catch (IOException | GeneralSecurityException e) {
            throw new TlsException("Key stores cannot be written to " + directory + ": " + e, e);
        }
        return files;
    }

    public String password() {
        return password;
    }

    /** The file of the own certificate and its key, or null without one. */
    public @Nullable String ownCertificate() {
        return current(this::writeOwn, "own.p12");
    }

    /** The file of the trusted certificate authorities, or null for Java's default ones. */
    public @Nullable String authorities() {
        return current(this::writeAuthorities, "authorities.p12");
    }

    private interface Writing {
        boolean write() throws IOException, GeneralSecurityException;
    }

    /** If the files cannot be used, the key store stays as it was. */
    private synchronized @Nullable String current(Writing writing, String name) {
        try {
            if (!writing.write()) {
                return null;
            }
        } catch (IOException | GeneralSecurityException | TlsException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(complaint)) {
                complaint = why;
                LOG.error("The new certificates cannot be used for ZooKeeper; the previous ones stay in use: {}",
                        why);
            }
        }
        return directory.resolve(name).toString();
    }

    private boolean writeOwn() throws IOException, GeneralSecurityException {
        if (settings.certificate() == null || settings.key() == null) {
            return false;
        }
        write("own.p12", KeyStores.own(
                KeyPairFiles.read(settings.certificate(), settings.key(), settings, clock.instant()),
                password.toCharArray()));
        return true;
    }

    private boolean writeAuthorities() throws IOException, GeneralSecurityException {
        if (settings.authorities() == null) {
            return false;
        }
        write("authorities.p12", KeyStores.authorities(settings.authorities(), settings));
        return true;
    }

    private void write(String name, KeyStore store) throws IOException, GeneralSecurityException {
        Path fresh = directory.resolve(name + ".new");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, OWNER_ONLY);
        try (OutputStream out = Files.newOutputStream(fresh)) {
            store.store(out, password.toCharArray());
        }
        Files.move(fresh, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.ATOMIC_MOVE);
    }
}
