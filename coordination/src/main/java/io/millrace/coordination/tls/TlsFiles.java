package io.millrace.coordination.tls;

import io.millrace.coordination.tls.KeyPairFiles.KeyPair;
import io.millrace.coordination.tls.TlsSettings.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS as the files of a configuration have it now. {@link #look} reads files that were changed, for the connections that begin
 * then; files that cannot be used leave everything as it was. Any thread.
 */
public final class TlsFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);
    private static final Duration WARNING_BEFORE_END = Duration.ofDays(28);
    private static final Duration WARNING_PAUSE = Duration.ofDays(1);
    /** An in-memory key store needs a password; it never leaves this process. */
    private static final char[] IN_MEMORY = "in memory".toCharArray();

    private final TlsSettings settings;
    private final InstantSource clock;
    private volatile Loaded loaded;
    /** The stamps of the files that could not be used, or null. */
    private @Nullable List<String> refused;
    private boolean isRefusalTold;
    private Instant warnedAt = Instant.EPOCH;

    private record Loaded(List<String> stamps, SSLContext context, @Nullable X509Certificate own,
            KeyManager[] keys, TrustManager @Nullable [] trust) {}

    private TlsFiles(TlsSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.loaded = load(stamps());
        warnOfKeyForAll();
        warnOfEnd();
    }

    /** @throws TlsException when they cannot be used; says why and what to do */
    public static TlsFiles load(TlsSettings settings, InstantSource clock) {
        return new TlsFiles(settings, clock);
    }

    /** For connections that begin now. */
    public SSLContext context() {
        return loaded.context();
    }

    /** For a library that makes its own context. The settings must name a certificate. */
    public X509KeyManager ownKeys() {
        return (X509KeyManager) loaded.keys()[0];
    }

    /** For a library that makes its own context. The settings must name the authorities. */
    public X509TrustManager trustedAuthorities() {
        return (X509TrustManager) Objects.requireNonNull(loaded.trust())[0];
    }

    /** Until when the own certificate is good, or empty without one. */
    public Optional<Instant> certificateEnd() {
        return certificate().map(own -> own.getNotAfter().toInstant());
    }

    public Optional<X509Certificate> certificate() {
        return Optional.ofNullable(loaded.own());
    }

    /** The server's side of a connection that begins now. */
    public SSLEngine serverEngine(Check clients) {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        switch (clients) {
            case NONE -> engine.setWantClientAuth(false);
            case RELAXED -> engine.setWantClientAuth(true);
            case STRICT -> engine.setNeedClientAuth(true);
        }
        engine.setEnabledProtocols(protocols(engine.getEnabledProtocols()));
        return engine;
    }

    /** These protocols without the disabled ones. */
    public String[] protocols(String... enabled) {
        return Arrays.stream(enabled).filter(each -> !settings.protocols().contains(each)).toArray(String[]::new);
    }

    /** Reads what has changed, and warns of a certificate that is soon to end. */
    public synchronized void look() {
        List<String> now = stamps();
        if (!now.equals(loaded.stamps())) {
            try {
                use(load(now));
            } catch (TlsException e) {
                complain(now, e);
            }
        }
        warnOfEnd();
    }

    /**
     * Reads the files on an explicit request.
     *
     * @return an action that puts them in force
     * @throws TlsException when they cannot be used; says why and what to do
     */
    public Runnable readAgain() {
        List<String> now = stamps();
        if (now.equals(loaded.stamps())) {
            return () -> {};
        }
        Loaded next = load(now);
        return () -> use(next);
    }

    private synchronized void use(Loaded next) {
        loaded = next;
        refused = null;
        warnedAt = Instant.EPOCH;
        LOG.info("New certificates are used from now on: {}{}", settings,
                certificateEnd().map(end -> ", valid until " + end).orElse(""));
        warnOfEnd();
    }

    /** Does not complain the first time: the files may be halfway through being replaced. */
    private void complain(List<String> stamps, TlsException why) {
        if (!stamps.equals(refused)) {
            refused = stamps;
            isRefusalTold = false;
        } else if (!isRefusalTold) {
            isRefusalTold = true;
            LOG.error("The new certificates cannot be used; the previous ones stay in use{}: {}",
                    certificateEnd().map(end -> " (good until " + end + ")").orElse(""), why.getMessage());
        }
    }

    private void warnOfEnd() {
        Instant end = certificateEnd().orElse(null);
        Instant now = clock.instant();
        if (end != null && now.isAfter(end.minus(WARNING_BEFORE_END)) && now.isAfter(warnedAt.plus(WARNING_PAUSE))) {
            warnedAt = now;
            LOG.warn("The certificate in {} ({}) {} {}. Replace it and its key; no restart is needed",
                    settings.certificate(), settings.names().certificate(),
                    now.isAfter(end) ? "has expired and is not trusted since" : "expires at", end);
        }
    }

    private void warnOfKeyForAll() {
        if (settings.key() == null) {
            return;
        }
        try {
            if (Files.getPosixFilePermissions(Path.of(settings.key())).contains(PosixFilePermission.OTHERS_READ)) {
                LOG.warn("Every user of this machine may read the private key in {}; to fix this, run: chmod o-r {}",
                        settings.key(), settings.key());
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("The permissions of {} are not known", settings.key(), e);
        }
    }

    /** A stamp for each file, which shows that it was replaced without reading it. */
    private List<String> stamps() {
        List<String> stamps = new ArrayList<>();
        for (String file : Arrays.asList(settings.certificate(), settings.key(), settings.authorities())) {
            if (file != null) {
                stamp(Path.of(file), stamps);
            }
        }
        return stamps;
    }

    private static void stamp(Path file, List<String> out) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            out.add(file + " " + found.lastModifiedTime() + " " + found.size() + " " + found.fileKey());
            if (found.isDirectory()) {
                try (Stream<Path> files = Files.list(file)) {
                    files.filter(Files::isRegularFile).sorted().forEach(each -> stamp(each, out));
                }
            }
        } catch (IOException e) {
            out.add(file + " " + e);
        }
    }

    private Loaded load(List<String> stamps) {
        KeyPair own = null;
        if (settings.certificate() != null && settings.key() != null) {
            own = KeyPairFiles.read(settings.certificate(), settings.key(), settings, clock.instant());
        } else if (settings.certificate() != null || settings.key() != null) {
            throw new TlsException((settings.key() == null ? settings.names().key() : settings.names().certificate())
                    + " is missing: a certificate and its key go together", null);
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            KeyManager[] keys = own == null ? new KeyManager[0] : keys(own);
            TrustManager[] trust = trust();
            context.init(keys, trust, null);
            return new Loaded(stamps, context, own == null ? null : own.chain().getFirst(), keys, trust);
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException("TLS cannot be set up with " + settings + ": " + e.getMessage(), e);
        }
    }

    private static KeyManager[] keys(KeyPair own) throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStores.own(own, IN_MEMORY), IN_MEMORY);
        return keys.getKeyManagers();
    }

    private TrustManager @Nullable [] trust() throws GeneralSecurityException, IOException {
        if (settings.check() == Check.NONE) {
            return new TrustManager[] {new TrustAll()};
        }
        if (settings.authorities() == null) {
            return null; // Java's default authorities
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(KeyStores.authorities(settings.authorities(), settings));
        return trust.getTrustManagers();
    }
}
