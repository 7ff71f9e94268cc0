package io.millrace.ingest.settings;

import io.millrace.coordination.tls.TrustAll;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS that reads its files again for each connection, and starts to use them when they have changed. Kafka's own factory reads them
 * once. Files that cannot be used, as in the middle of a renewal, leave the previous ones in use.
 * It also serves {@code enable_ssl_certificate_verification = false}, librdkafka's switch for test setups. Any thread.
 */
public final class RenewingSslEngineFactory implements SslEngineFactory {
    /** The property that has the {@link Sources}. */
    static final String SOURCES = "millrace.ssl.sources";
    private static final Logger LOG = LoggerFactory.getLogger(RenewingSslEngineFactory.class);

    /** @param files by librdkafka's names */
    record Sources(Map<String, String> files, boolean verifies) {
        Sources {
            files = Map.copyOf(files);
        }
    }

    /**
     * @param contents of all files; never shown
     * @param unverified trusts any broker, and still shows the client's own certificate; null if brokers are verified
     */
    private record Loaded(Map<String, String> contents, SslEngineFactory engines, @Nullable SSLContext unverified) {}

    private volatile Map<String, ?> configs = Map.of();
    private volatile Sources sources = new Sources(Map.of(), true);
    private volatile @Nullable Loaded loaded;
    private volatile String lastComplaint = "";

    @Override
    public void configure(Map<String, ?> given) {
        sources = (Sources) Objects.requireNonNull(given.get(SOURCES));
        configs = new HashMap<>(given);
        loaded = load();
    }

    private Loaded load() {
        Map<String, String> texts = TlsProperties.readPem(sources.files());
        Map<String, String> contents = new HashMap<>(texts);
        for (String store : List.of(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG,
                SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG)) {
            if (configs.get(store) instanceof String file) {
                contents.put(store, bytesOf(file));
            }
        }
        Loaded last = loaded;
        if (last != null && last.contents().equals(contents)) {
            return last;
        }
        Map<String, Object> now = new HashMap<>(configs);
        texts.forEach((name, text) -> now.put(name, new Password(text)));
        DefaultSslEngineFactory engines = new DefaultSslEngineFactory();
        engines.configure(now);
        if (last != null) {
            LOG.info("New connections to Kafka use the renewed files {}", sources.files().values());
        }
        return new Loaded(contents, engines, sources.verifies() ? null : unverified(engines.keystore(), now));
    }

    private static SSLContext unverified(@Nullable KeyStore own, Map<String, ?> configs) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys(own, configs), new TrustManager[] {new TrustAll()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new KafkaException("TLS without verification cannot be set up", e);
        }
    }

    private static KeyManager @Nullable [] keys(@Nullable KeyStore own, Map<String, ?> configs)
            throws GeneralSecurityException {
        if (own == null) {
            return null;
        }
        Object password = configs.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
        if (password == null && !"PEM".equals(configs.get(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG))) {
            password = configs.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG);
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, password instanceof Password given ? given.value().toCharArray() : null);
        return keys.getKeyManagers();
    }

    private static String bytesOf(String file) {
        try {
            return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new KafkaException("The key store " + file + " cannot be read: " + e, e);
        }
    }

    private SslEngineFactory engines() {
        return Objects.requireNonNull(loaded, "not configured").engines();
    }

    @Override
    public SSLEngine createClientSslEngine(String peerHost, int peerPort, String endpointIdentification) {
        try {
            loaded = load();
            lastComplaint = "";
        } catch (KafkaException | UserException | UncheckedIOException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(lastComplaint)) {
                lastComplaint = why;
                LOG.warn("The files {} cannot be used; connections to Kafka use the previous ones: {}",
                        sources.files().values(), why);
            }
        }
        SSLContext unverified = Objects.requireNonNull(loaded, "not configured").unverified();
        if (unverified == null) {
            return engines().createClientSslEngine(peerHost, peerPort, endpointIdentification);
        }
        SSLEngine engine = unverified.createSSLEngine(peerHost, peerPort);
        engine.setUseClientMode(true);
        return engine;
    }

    @Override
    public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
        throw new UnsupportedOperationException("for clients only");
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> nextConfigs) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public @Nullable KeyStore keystore() {
        return engines().keystore();
    }

    @Override
    public @Nullable KeyStore truststore() {
        return engines().truststore();
    }

    /** The factories hold nothing but memory. */
    @Override
    public void close() {}
}
