package io.millrace.ingest.settings;

import io.millrace.coordination.tls.PemException;
import io.millrace.coordination.tls.PemText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;

/** librdkafka's settings of TLS as the Java client's. */
final class TlsProperties {
    private TlsProperties() {}

    static void add(Map<String, String> values, Map<String, Object> out) {
        @Nullable
        String authorities = values.get("ssl.ca.pem");
        if (authorities == null && values.containsKey("ssl.ca.location")) {
            authorities = pem("ssl.ca.location", values.getOrDefault("ssl.ca.location", ""), PemText::authorities);
        }
        if (authorities != null) {
            out.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
            out.put(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, authorities);
        }
        addOwn(values, out);
        if (values.containsKey("ssl.keystore.location") && !values.containsKey("ssl.keystore.type")) {
            out.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, "PKCS12");
        }
        @Nullable
        String names = values.get("ssl.endpoint.identification.algorithm");
        if (names != null) {
            out.put(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG,
                    names.equalsIgnoreCase("none") ? "" : names.toLowerCase(Locale.ROOT));
        }
        String verification = "enable.ssl.certificate.verification";
        boolean verifies = ValueTranslation.bool(verification, values.getOrDefault(verification, "true"));
        if (!verifies) {
            out.put(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG, "");
        }
        addEngines(values, verifies, out);
    }

    /** Files are read again for later connections, whichever client makes them. */
    private static void addEngines(Map<String, String> values, boolean verifies, Map<String, Object> out) {
        Map<String, String> files = new TreeMap<>();
        for (String kind : List.of("ssl.ca", "ssl.certificate", "ssl.key", "ssl.keystore", "ssl.truststore")) {
            if (values.containsKey(kind + ".location") && !values.containsKey(kind + ".pem")) {
                files.put(kind + ".location", values.get(kind + ".location"));
            }
        }
        if (!files.isEmpty() || !verifies) {
            out.put(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, RenewingSslEngineFactory.class);
            out.put(RenewingSslEngineFactory.SOURCES, new RenewingSslEngineFactory.Sources(files, verifies));
        }
    }

    /** What the PEM files among {@code files} have now, by the Java client's names. */
    static Map<String, String> readPem(Map<String, String> files) {
        Map<String, String> texts = new TreeMap<>();
        files.forEach((name, file) -> {
            switch (name) {
                case "ssl.ca.location" ->
                    texts.put(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, pem(name, file, PemText::authorities));
                case "ssl.certificate.location" -> texts.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
                        pem(name, file, path -> String.join("\n", PemText.certificates(PemText.read(Path.of(path))))));
                case "ssl.key.location" -> texts.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
                        pem(name, file, path -> PemText.key(PemText.read(Path.of(path)))));
                default -> { /* the client reads its key stores itself */ }
            }
        });
        return texts;
    }

    /** The client's own certificate and key. */
    private static void addOwn(Map<String, String> values, Map<String, Object> out) {
        @Nullable
        String certificate = text(values, "ssl.certificate.pem", "ssl.certificate.location");
        @Nullable
        String key = text(values, "ssl.key.pem", "ssl.key.location");
        if (certificate != null && key != null) {
            out.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, "PEM");
            out.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
                    String.join("\n", PemText.certificates(certificate)));
            out.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, pem("ssl.key.location", key, PemText::key));
        } else if (certificate != null || key != null) {
            throw KafkaClientConfig.invalid(certificate == null ? "ssl.certificate.location" : "ssl.key.location",
                    "is missing: a certificate and its key go together");
        }
    }

    private static @Nullable String text(Map<String, String> values, String inline, String location) {
        @Nullable
        String text = values.get(inline);
        @Nullable
        String file = values.get(location);
        return text != null || file == null ? text : pem(location, file, path -> PemText.read(Path.of(path)));
    }

    @FunctionalInterface
    private interface Reading {
        String read(String given) throws IOException;
    }

    /** What is read for a setting; what is wrong with it is reported with the setting's name. */
    private static String pem(String name, String given, Reading reading) {
        try {
            return reading.read(given);
        } catch (PemException e) {
            throw KafkaClientConfig.invalid(name, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    name.replace('.', '_') + " of the <kafka> section cannot be read: " + given, e);
        }
    }
}
