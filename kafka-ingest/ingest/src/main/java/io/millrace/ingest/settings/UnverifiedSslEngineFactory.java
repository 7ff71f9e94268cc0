package io.millrace.ingest.settings;

import io.millrace.coordination.tls.BelieveAll;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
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

/**
 * TLS that believes any broker: {@code enable_ssl_certificate_verification = false}, librdkafka's switch for test setups. The
 * client's own certificate is shown nevertheless.
 */
public final class UnverifiedSslEngineFactory implements SslEngineFactory {
    private @Nullable SSLContext context;

    @Override
    public void configure(Map<String, ?> configs) {
        try (DefaultSslEngineFactory verified = new DefaultSslEngineFactory()) {
            verified.configure(configs);
            SSLContext fresh = SSLContext.getInstance("TLS");
            fresh.init(keys(verified.keystore(), configs), new TrustManager[] {new BelieveAll()}, null);
            context = fresh;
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

    @Override
    public SSLEngine createClientSslEngine(String peerHost, int peerPort, String endpointIdentification) {
        if (context == null) {
            throw new IllegalStateException("not configured");
        }
        SSLEngine engine = context.createSSLEngine(peerHost, peerPort);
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
        return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {}
}
