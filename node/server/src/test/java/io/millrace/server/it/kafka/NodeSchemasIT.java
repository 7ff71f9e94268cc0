package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.mock.MockRegistry;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.NodeConfigParser;
import io.millrace.server.config.RegistryLogin;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.server.main.TestAuthority;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.ExternalSchemas.Registry;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import io.millrace.values.text.UnknownSchemaException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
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
            RegisteredSchema schema = node.registry(at(url)).fetch(id(id));
            assertThat(schema.type()).isEqualTo("PROTOBUF");
            assertThat(schema.references().values()).containsExactly("text a", "text b");
            assertThat(node.registry(at(url)).register("d", "AVRO", "text d")).isEqualTo(id + 1);
        }
        assertThat(mock.requests()).hasSize(4);
        assertThatThrownBy(() -> node.registry(at(mock.url().replace("s3cr", "other"))).fetch(id(id)))
                .hasMessageContaining("HTTP 401");
    }

    @Test
    void onlyAnUnknownIdIsTheFaultOfAMessage() throws IOException {
        Registry registry = node("").registry(at(mock.url()));
        mock.failWith(503);
        assertThatThrownBy(() -> registry.fetch(id(1))).hasMessageContaining("HTTP 503: Not now");
        assertThat(mock.requests()).hasSize(2);
        for (int status : List.of(200, 302, 401, 403, 404, 429, 500, MockRegistry.HANG_UP)) {
            mock.failWith(status);
            assertThatThrownBy(() -> registry.fetch(id(1))).isInstanceOf(DecoderUnavailableException.class)
                    .hasMessageNotContaining("s3cr");
        }
        mock.failWith(0);
        assertThat(registry.fetch(id(1)).text()).isEqualTo("text a");
        assertThatThrownBy(() -> registry.fetch(id(2))).isInstanceOf(UserException.class)
                .hasMessageContaining("Schema not found");
    }

    @Test
    @Timeout(20)
    void consumersShareOneRequestAndDoNotWaitForIt() throws IOException {
        Registry registry = node("").withoutWaiting().registry(at(mock.url()));
        mock.failWith(MockRegistry.SILENCE);
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> registry.fetch(id(1))).isInstanceOf(DecoderUnavailableException.class);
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
        assertThatThrownBy(() -> registry.fetch(id(1))).isInstanceOf(DecoderUnavailableException.class);
        inForce.set(good);
        assertThat(registry.fetch(id(1)).text()).isEqualTo("text a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "u:hush@r:8081", "file:///hush", "http://u:hush%@r", "http://u:hush",
        "http://r/a hush"})
    void refusesABadUrlWithoutRepeatingIt(String url) {
        assertThatThrownBy(() -> node("").registry(at(url))).isInstanceOf(UserException.class)
                .hasMessageNotContaining("hush");
    }

    @Test
    void checksTheCertificateWithTheFilesAsTheyAreNow() throws Exception {
        TestAuthority authority = new TestAuthority(dir, "ours");
        authority.issue("registry", Duration.ofDays(60));
        NodeConfig server = config("openSSL: {server: {certificateFile: " + authority.file("registry.crt")
                + ", privateKeyFile: " + authority.file("registry.key") + "}}");
        try (MockRegistry secure = MockRegistry
                .withTls(TlsFiles.load(server.tls().server(), InstantSource.system()).context())) {
            secure.add("a", "AVRO", "secure");
            Path trusted = Path.of(new TestAuthority(dir.resolve("other"), "other").file("authority.crt"));
            Registry registry = node("openSSL: {client: {caConfig: " + trusted + "}}").registry(at(secure.url()));
            assertThatThrownBy(() -> registry.fetch(id(1))).isInstanceOf(DecoderUnavailableException.class)
                    .hasMessageContaining("certif");
            Files.write(trusted, Files.readAllBytes(Path.of(authority.file("authority.crt"))));
            assertThat(registry.fetch(id(1)).text()).isEqualTo("secure");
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

    private static SchemaId id(int number) {
        return new SchemaId.Numbered(number, "");
    }

    private static Map<String, ?> referring(String subject, String to) {
        return Map.of("subject", subject, "schema", "text", "references",
                List.of(Map.of("name", "n", "subject", to, "version", 1)));
    }

    @Test
    void oneDenialIsNotBelievedAndManyMessagesDoNotRepeatTheQuestion() throws IOException {
        Registry registry = node("").registry(at(mock.url()));
        mock.deny(2);
        assertThat(registry.fetch(id(1)).text()).isEqualTo("text a");
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> registry.fetch(id(2))).hasCauseInstanceOf(UnknownSchemaException.class);
        }
        assertThat(mock.requests()).hasSizeBetween(6, 60);
    }

    @Test
    void aReferenceThatIsMissingIsNotTheFaultOfAMessage() throws IOException {
        int id = mock.add("b", "AVRO", "text b", "late");
        Registry registry = node("").registry(at(mock.url()));
        assertThatThrownBy(() -> registry.fetch(id(id))).isInstanceOf(DecoderUnavailableException.class)
                .hasMessageContaining("/subjects/late");
        mock.add("late", "AVRO", "text late");
        assertThat(registry.fetch(id(id)).references()).containsEntry("late", "text late");
    }

    @Test
    void theTopicFindsTheContextOfAnIdAndOfItsReferences() throws IOException {
        mock.put("/schemas/ids/1?subject=linked-value", referring(":.far:linked-value", "a"));
        mock.put("/schemas/ids/1?subject=closed-value", 403);
        mock.add(":.far:a", "AVRO", "far a");
        Registry registry = node("").registry(at(mock.url()));
        assertThat(registry.fetch(new SchemaId.Numbered(1, "own")).text()).isEqualTo("text a");
        assertThat(registry.fetch(new SchemaId.Numbered(1, "linked")).references()).containsEntry("n", "far a");
        assertThat(registry.fetch(new SchemaId.Numbered(1, "closed")).text()).isEqualTo("text a");
        mock.deny(2); // as a registry that finds an id only under its own subject
        assertThat(registry.fetch(new SchemaId.Numbered(1, "strict")).text()).isEqualTo("text a");
    }

    @Test
    void findsAGuidAndDoesNotWaitForARegistryThatHasNone() throws IOException {
        UUID guid = new UUID(1, 2);
        mock.put("/schemas/guids/" + guid, referring("", "a"));
        mock.put("/schemas/guids/" + guid + "/ids", List.of(Map.of("context", ".far", "id", 7)));
        mock.add(":.far:a", "AVRO", "far a");
        Registry registry = node("").registry(at(mock.url()));
        assertThat(registry.fetch(new SchemaId.Guid(guid)).references()).containsEntry("n", "far a");
        mock.put("/schemas/guids/" + new UUID(1, 3), 404);
        assertThatThrownBy(() -> registry.fetch(new SchemaId.Guid(new UUID(1, 3))))
                .hasCauseInstanceOf(UnknownSchemaException.class)
                .hasMessageContaining("no schema GUIDs");
        mock.failWith(404); // a proxy, or a wrong path
        assertThatThrownBy(() -> registry.fetch(new SchemaId.Guid(new UUID(1, 4))))
                .isInstanceOf(DecoderUnavailableException.class);
    }

    @Test
    void whatARegistrySendsHasLimits() throws IOException {
        mock.put("/schemas/ids/3", Map.of("schema", "x", "more", Collections.nCopies(200_000, Map.of())));
        mock.put("/schemas/ids/4", referring("", "x".repeat(3000)));
        mock.add("large", "AVRO", "x".repeat(3 << 20));
        mock.put("/schemas/ids/5", Map.of("schema", "x", "references",
                Stream.of("m", "n").map(name -> Map.of("name", name, "subject", "large", "version", 1)).toList()));
        mock.put("/schemas/ids/2", Map.of("schema", "x".repeat(5 << 20)));
        Registry registry = node("").registry(at(mock.url()));
        Map.of(2, "4194304", 3, "too much", 4, "2048 characters", 5, "4 MiB")
                .forEach((id, why) -> assertThatThrownBy(() -> registry.fetch(id(id)))
                        .isInstanceOf(DecoderUnavailableException.class)
                        .hasMessageContaining(why));
    }

    private String urlWithoutPassword() {
        return mock.url().replaceFirst("//.*@", "//");
    }

    private String login(String keys) {
        return "schema_registries: {ours: {url: '" + urlWithoutPassword() + "/', " + keys + "}}";
    }

    @Test
    void aBearerTokenGoesOnlyToItsRegistryAndIsNeverShown() throws IOException {
        String yaml = login("bearer_token: hush, logical_cluster: lsrc-1");
        assertThat(config(yaml).registryLogins().toString()).doesNotContain("hush");
        Registry registry = node(yaml).registry(at(urlWithoutPassword()));
        assertThatThrownBy(() -> registry.fetch(id(1))).hasMessageContaining("HTTP 401")
                .hasMessageNotContaining("hush");
        mock.acceptToken("hush");
        assertThat(registry.fetch(id(1)).text()).isEqualTo("text a");
        assertThat(mock.lastHeader("target-sr-cluster")).containsExactly("lsrc-1");
        assertThatThrownBy(() -> node(yaml).registry(at(urlWithoutPassword() + "0")).fetch(id(1)))
                .hasMessageContaining("HTTP 401");
        assertThat(mock.lastHeader("Authorization")).isNull();
        RegistryLogin login = config(yaml).registryLogins().getFirst();
        assertThat(login.covers(login.url() + "/contexts/.ours")).isTrue();
        assertThat(List.of("/..", "/a/../../b", "/%2E%2e/b", "/..;/b", ".example", "@example"))
                .noneMatch(rest -> login.covers(login.url() + rest));
        for (String wrong : List.of("bearer_token: 'Bearer hush'", "logical_cluster: a",
                "oauth: {client_secret: hush}")) {
            assertThatThrownBy(() -> config(login(wrong))).hasMessageContaining("schema_registries.ours.")
                    .hasMessageNotContaining("hush");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aTokenFileIsReadForEachRequest(String charset) throws IOException {
        Path file = dir.resolve("token");
        Registry registry = node(login("bearer_token_file: " + file)).registry(at(urlWithoutPassword()));
        assertThatThrownBy(() -> registry.fetch(id(1))).hasMessageContaining("cannot be read");
        Files.writeString(file, "hush\nhush");
        assertThatThrownBy(() -> registry.fetch(id(1))).hasMessageContaining("token alone")
                .hasMessageNotContaining("hush");
        Files.writeString(file, "\uFEFFhush\r\n", Charset.forName(charset));
        mock.acceptToken("hush");
        assertThat(registry.fetch(id(1)).text()).isEqualTo("text a");
    }

    @Test
    void anOAuthTokenIsKeptUntilItIsRefused() throws IOException {
        List<String> grants = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/token", exchange -> {
            try (exchange) {
                grants.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                        + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write(("{\"access_token\":\"t" + grants.size() + "\",\"expires_in\":3600}")
                                .getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        try {
            Registry registry = node(login("oauth: {token_url: 'http://localhost:" + server.getAddress().getPort()
                    + "/token', client_id: me, client_secret: hush, scope: a b}")).registry(at(urlWithoutPassword()));
            mock.acceptToken("t1");
            assertThat(registry.fetch(id(mock.add("b", "AVRO", "text b", "a"))).text()).isEqualTo("text b");
            assertThat(grants).containsExactly("Basic bWU6aHVzaA== grant_type=client_credentials&scope=a+b");
            mock.acceptToken("t2");
            assertThat(registry.fetch(id(1)).text()).isEqualTo("text a");
        } finally {
            server.stop(0);
        }
    }
}
