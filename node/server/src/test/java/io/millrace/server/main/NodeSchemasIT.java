package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.tls.TlsFiles;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.mock.MockRegistry;
import io.millrace.server.config.ConfigFiles;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.NodeConfigParser;
import io.millrace.server.schema.NodeSchemas;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.ExternalSchemas.Registry;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeSchemasIT {
    @TempDir
    private Path dir;

    private MockRegistry mock;

    @BeforeEach
    void start() throws IOException {
        mock = new MockRegistry();
        mock.add("a", "AVRO", "text a");
    }

    @AfterEach
    void stop() {
        mock.close();
    }

    private NodeConfig config(String yaml) throws IOException {
        return NodeConfigParser
                .parse(ConfigFiles.load(Files.writeString(dir.resolve("config.yaml"), "path: " + dir + "\n" + yaml)));
    }

    private ExternalSchemas node(String yaml) throws IOException {
        NodeConfig config = config(yaml);
        return new NodeSchemas(() -> config);
    }

    private static FormatSettings at(String url) {
        return FormatSettings.defaults(ZoneOffset.UTC)
                .with("format_avro_schema_registry_url", url)
                .with("format_avro_schema_registry_connection_timeout", "30")
                .with("format_avro_schema_registry_max_retries", "1")
                .with("format_avro_schema_registry_retry_initial_backoff_ms", "1");
    }

    @Test
    void asksOnceForASchemaAndItsReferences() throws IOException {
        mock.add("dir/b c", "AVRO", "text b", "a");
        int id = mock.add("c", "PROTOBUF", "text c", "dir/b c", "a");
        ExternalSchemas node = node("");
        for (String url : List.of(mock.url(), mock.url().replace("/et+", "%2Fet%2B") + "/")) {
            RegisteredSchema schema = node.registry(at(url)).fetch(id);
            assertThat(schema.type()).isEqualTo("PROTOBUF");
            assertThat(schema.references().values()).containsExactly("text a", "text b");
            assertThat(node.registry(at(url)).register("d", "AVRO", "text d")).isEqualTo(id + 1);
        }
        assertThat(mock.requests()).hasSize(4);
        assertThatThrownBy(() -> node.registry(at(mock.url().replace("s3cr", "other"))).fetch(id))
                .hasMessageContaining("HTTP 401");
    }

    @Test
    void onlyAnUnknownIdIsTheFaultOfAMessage() throws IOException {
        Registry registry = node("").registry(at(mock.url()));
        mock.failWith(503);
        assertThatThrownBy(() -> registry.fetch(1)).hasMessageContaining("HTTP 503: Not now");
        assertThat(mock.requests()).hasSize(2);
        for (int status : List.of(200, 302, 401, 403, 404, 429, 500, MockRegistry.HANG_UP)) {
            mock.failWith(status);
            assertThatThrownBy(() -> registry.fetch(1)).isInstanceOf(DecoderUnavailableException.class)
                    .hasMessageNotContaining("s3cr");
        }
        mock.failWith(0);
        assertThat(registry.fetch(1).text()).isEqualTo("text a");
        assertThatThrownBy(() -> registry.fetch(2)).isInstanceOf(UserException.class)
                .hasMessageContaining("Schema not found");
    }

    @Test
    @Timeout(20)
    void consumersShareOneRequestAndDoNotWaitForIt() throws IOException {
        Registry registry = node("").withoutWaiting().registry(at(mock.url()));
        mock.failWith(MockRegistry.SILENCE);
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> registry.fetch(1)).isInstanceOf(DecoderUnavailableException.class);
        }
        assertThat(mock.requests()).hasSizeLessThan(2);
    }

    @Test
    void followsTheUrlOfTheDefaultProfile() throws IOException {
        NodeConfig good = config("profiles: {default: {format_avro_schema_registry_url: '" + mock.url() + "'}}");
        assertThat(good.toString()).contains("//key:[HIDDEN]@localhost");
        AtomicReference<NodeConfig> inForce = new AtomicReference<>(good);
        Registry registry = new NodeSchemas(inForce::get).registry(at(""));
        inForce.set(config(""));
        assertThatThrownBy(() -> registry.fetch(1)).isInstanceOf(DecoderUnavailableException.class);
        inForce.set(good);
        assertThat(registry.fetch(1).text()).isEqualTo("text a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "u:hush@r:8081", "file:///hush", "http://u:hush%@r", "http://u:hush",
        "http://r/a hush"})
    void refusesABadUrlWithoutRepeatingIt(String url) {
        assertThatThrownBy(() -> node("").registry(at(url))).isInstanceOf(UserException.class)
                .hasMessageNotContaining("hush");
    }

    @Test
    void checksTheCertificate() throws Exception {
        TestAuthority authority = new TestAuthority(dir, "ours");
        authority.issue("registry", Duration.ofDays(60));
        NodeConfig server = config("openSSL: {server: {certificateFile: " + authority.file("registry.crt")
                + ", privateKeyFile: " + authority.file("registry.key") + "}}");
        try (MockRegistry secure = MockRegistry
                .withTls(TlsFiles.load(server.tls().server(), InstantSource.system()).context())) {
            secure.add("a", "AVRO", "secure");
            String other = new TestAuthority(dir.resolve("other"), "other").file("authority.crt");
            assertThatThrownBy(
                    () -> node("openSSL: {client: {caConfig: " + other + "}}").registry(at(secure.url())).fetch(1))
                    .isInstanceOf(DecoderUnavailableException.class)
                    .hasMessageContaining("certif");
            assertThat(node("openSSL: {client: {caConfig: " + authority.file("authority.crt") + "}}")
                    .registry(at(secure.url()))
                    .fetch(1)
                    .text()).isEqualTo("secure");
        }
    }

    @Test
    void readsFilesOnlyInItsDirectory() throws IOException {
        Files.writeString(Files.createDirectories(dir.resolve("format_schemas")).resolve("a.proto"), "text");
        ExternalSchemas node = node("");
        assertThat(node.readFile("a.proto")).isEqualTo("text");
        assertThatThrownBy(() -> node.readFile("b.proto")).hasMessageContaining("does not exist");
        for (String path : List.of("../config.yaml", dir + "/config.yaml")) {
            assertThatThrownBy(() -> node.readFile(path)).hasMessageContaining("is outside");
        }
        assertThat(node("format_schema_path: " + dir).readFile("format_schemas/a.proto")).isEqualTo("text");
    }
}
