package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.KafkaTableSettings.SessionDefaults;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that shows a certificate and wants to see one. */
final class CertificatesIT extends BrokerFixture {
    private static final String PASSWORD = "changeit";

    @TempDir
    static Path directory;

    private static EmbeddedBroker guarded;
    private static int port;

    @BeforeAll
    static void startGuarded() throws Exception {
        makeKeys("broker", "localhost");
        makeKeys("client", "ann");
        keytool("-importcert", "-noprompt", "-alias", "client", "-file", file("client.crt"), "-keystore",
                file("trusted.p12"), "-storetype", "PKCS12", "-storepass", PASSWORD);
        port = EmbeddedBroker.freePort();
        String prefix = "listener.name.guarded.ssl.";
        guarded = new EmbeddedBroker(Map.of("listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,GUARDED:SSL", "inter.broker.listener.name", "PLAINTEXT",
                prefix + "keystore.location", file("broker.p12"), prefix + "keystore.password", PASSWORD,
                prefix + "key.password", PASSWORD, prefix + "truststore.location", file("trusted.p12"),
                prefix + "truststore.password", PASSWORD, prefix + "client.auth", "required"), "GUARDED", port);
    }

    @AfterAll
    static void stopGuarded() {
        guarded.close();
    }

    private static String file(String name) {
        return directory.resolve(name).toString();
    }

    private static void makeKeys(String name, String host) throws Exception {
        keytool("-genkeypair", "-alias", name, "-keyalg", "RSA", "-keysize", "2048", "-validity", "9999", "-dname",
                "CN=" + host, "-ext",
                "san=dns:" + host, "-keystore", file(name + ".p12"), "-storetype", "PKCS12", "-storepass", PASSWORD);
        keytool("-exportcert", "-rfc", "-alias", name, "-file", file(name + ".crt"), "-keystore", file(name + ".p12"),
                "-storepass", PASSWORD);
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(directory.resolve(name + ".p12"))) {
            store.load(in, PASSWORD.toCharArray());
        }
        byte[] key = store.getKey(name, PASSWORD.toCharArray()).getEncoded();
        // As openssl genrsa writes it: what stands behind the version and the name of the algorithm.
        Files.writeString(directory.resolve(name + ".key"), "-----BEGIN RSA PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(key, 26, key.length))
                + "\n-----END RSA PRIVATE KEY-----\n");
    }

    private static void keytool(String... arguments) throws Exception {
        List<String> command = new java.util.ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                        "-J-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool.log").toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(directory.resolve("keytool.log"))).isZero();
    }

    @BeforeEach
    void createTopic() throws Exception {
        guarded.createTopic(topic, 1);
        try (var producer = guarded.producer(Map.of())) {
            producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, "k", "{\"id\":1}".getBytes(
                    java.nio.charset.StandardCharsets.UTF_8))).get();
        }
    }

    private KafkaTableConsumer start(Map<String, String> more) {
        Map<String, String> section = new HashMap<>(Map.of("security_protocol", "ssl", "ssl_certificate_location",
                file("client.crt"), "ssl_key_location", file("client.key")));
        section.putAll(more);
        KafkaTableConsumer table = node.table("queue", "localhost:" + port, topic, group, FAST, section);
        table.start();
        return table;
    }

    @Test
    void aBrokerIsBelievedWhoseAuthorityIsInTheDirectory() throws Exception {
        Path authorities = Files.createDirectories(directory.resolve("authorities"));
        Files.copy(directory.resolve("broker.crt"), authorities.resolve("5ed36f99.0"));
        start(Map.of("ssl_ca_location", authorities.toString()));
        await(() -> store.rowCount() == 1);
    }

    @Test
    void theClientsCertificateIsShownAlsoWhereTheBrokersIsNotVerified() throws Exception {
        start(Map.of("enable_ssl_certificate_verification", "0"));
        await(() -> store.rowCount() == 1);
    }

    @Test
    void aCertificateThatIsNotBelievedIsTold() throws Exception {
        KafkaTableConsumer table = start(Map.of("ssl_ca_location", file("client.crt")));
        await(() -> table.status().getFirst().stateReason().contains("SSL handshake failed"));
        await(() -> exceptions(table).contains("SSL handshake failed"));
    }

    /** Starts a table with a copy of {@code wrong}, and puts {@code right} in its place once the connection has failed. */
    private void renew(Map<String, String> section, Map<String, String> wrongToRight) throws Exception {
        for (String wrong : wrongToRight.keySet()) {
            Files.copy(directory.resolve(wrong), directory.resolve(topic + wrong));
        }
        KafkaTableConsumer table = node.table("queue", "localhost:" + port, topic, group, FAST, section);
        KafkaTableSettings settings = KafkaTableSettings.parse(
                Stream.of("localhost:" + port, topic, group, "JSONEachRow").map(SettingValue::string).toList(),
                Map.of(),
                SessionDefaults.CLICKHOUSE);
        KafkaClientConfig config = new KafkaClientConfig(new KafkaSection(new KafkaSection.Level(section, List.of()),
                KafkaSection.Level.EMPTY, KafkaSection.Level.EMPTY), settings);
        FormatSettings format = FormatSettings.defaults(ZoneOffset.UTC);
        BlockBuilder rows = new BlockBuilder(TestNode.SCHEMA, 1);
        InputFormats.decoder("JSONEachRow", TestNode.SCHEMA, format).decode(new byte[] {'{', '}'}, 0, 2, rows);
        Block row = rows.build();
        try (KafkaTableProducer producer = new KafkaTableProducer(settings, config, TestNode.SCHEMA, format, "test")) {
            table.start();
            await(() -> table.status().getFirst().stateReason().contains("refused"));
            assertThatThrownBy(() -> producer.deliver(row, () -> {})).isInstanceOf(UserException.class);
            for (Map.Entry<String, String> each : wrongToRight.entrySet()) {
                Files.write(directory.resolve(topic + each.getKey()),
                        Files.readAllBytes(directory.resolve(each.getValue())));
            }
            producer.deliver(row, () -> {});
            await(() -> store.rowCount() == 2);
        }
    }

    @Test
    void aRenewedCertificateIsReadWithoutAReload() throws Exception {
        renew(Map.of("security_protocol", "ssl", "ssl_ca_location", file("broker.crt"), "ssl_certificate_location",
                file(topic + "broker.crt"), "ssl_key_location", file(topic + "broker.key")),
                Map.of("broker.crt", "client.crt", "broker.key", "client.key"));
    }

    @Test
    void soAreAuthoritiesAndKeyStores() throws Exception {
        renew(Map.of("security_protocol", "ssl", "ssl_ca_location", file(topic + "client.crt"), "ssl_keystore_location",
                file(topic + "broker.p12"), "ssl_keystore_password", PASSWORD),
                Map.of("client.crt", "broker.crt", "broker.p12", "client.p12"));
    }
}
