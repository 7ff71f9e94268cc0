package io.millrace.ingest.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of client hangs up on a port that is no broker's, instead of waiting for the hundreds of megabytes that it seems to send. */
final class WrongPortIT {
    private static final String TLS_ALERT = "15030300020250";
    private static final String HTTP = "485454502f312e3120343030";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Map<String, Object> properties = new HashMap<>(
            Map.of("bootstrap.servers", "127.0.0.1:" + server.getLocalPort(), "request.timeout.ms", 600_000));

    WrongPortIT() throws IOException {}

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    /** Ends when the client has hung up. */
    private CompletableFuture<Void> answer(String hex) {
        return CompletableFuture.runAsync(() -> {
            try (Socket client = server.accept()) {
                client.setSoTimeout((int) TIMEOUT.toMillis());
                assertThat(client.getInputStream().read()).isNotNegative();
                client.getOutputStream().write(HexFormat.of().parseHex(hex), 0, Integer.BYTES);
                assertThat(client.getInputStream().readAllBytes()).isNotEmpty();
            } catch (IOException e) {
                throw new AssertionError("the client did not hang up", e);
            }
        }, task -> Thread.ofPlatform().daemon().start(task));
    }

    private void askShared() {
        try (PooledLink link = new PooledLink(new AdminClientConfig(properties))) {
            assertThatThrownBy(() -> link.ask(new Node(1, "127.0.0.1", server.getLocalPort()), Lane.QUESTIONS, "test",
                    MetadataRequest.Builder.allTopics(), TIMEOUT)).isInstanceOf(KafkaException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SASL_PLAINTEXT"})
    void sharedConnectionsToATlsPortNameTheSetting(String protocol) throws Exception {
        properties.putAll(Map.of("security.protocol", protocol, "sasl.mechanism", "PLAIN", "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"u\" password=\"p\";"));
        CompletableFuture<Void> hungUp = answer(TLS_ALERT);
        askShared();
        hungUp.get(60, TimeUnit.SECONDS);

        assertThat(RefusedAnswers.about(properties).orElseThrow())
                .contains(":" + server.getLocalPort() + " answers with TLS", "security_protocol");
        properties.put("security.protocol", "SSL");
        assertThat(RefusedAnswers.about(properties)).as("a table with the right setting").isEmpty();
    }

    @Test
    void theSettingLowersTheLimit() throws Exception {
        properties.put(AnswerLimit.SETTING, "2000");
        CompletableFuture<Void> hungUp = answer("000007d1");
        askShared();
        hungUp.get(60, TimeUnit.SECONDS);

        assertThat(RefusedAnswers.about(properties).orElseThrow()).contains("2001 bytes", "receive_message_max_bytes");
    }

    @Test
    void kafkasAdminClient() throws Exception {
        CompletableFuture<Void> hungUp = answer(HTTP);
        Admin admin = Admin.create(properties);
        try {
            assertWrongPort(hungUp);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    @Test
    void kafkasProducer() throws Exception {
        CompletableFuture<Void> hungUp = answer(HTTP);
        var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            assertWrongPort(hungUp);
        } finally {
            server.close();
            producer.close(Duration.ZERO);
        }
    }

    @Test
    void kafkasConsumer() throws Exception {
        properties.putAll(Map.of("group.protocol", "consumer", "group.id", "g"));
        CompletableFuture<Void> hungUp = answer(HTTP);
        var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            assertWrongPort(hungUp);
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void assertWrongPort(CompletableFuture<Void> hungUp) throws Exception {
        hungUp.get(60, TimeUnit.SECONDS);
        assertThat(RefusedAnswers.about(properties).orElseThrow())
                .contains(":" + server.getLocalPort() + " is the wrong port", "'HTTP'");
    }
}
