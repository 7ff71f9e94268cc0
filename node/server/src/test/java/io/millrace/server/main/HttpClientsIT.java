package io.millrace.server.main;

import static io.millrace.server.main.NativeClientsIT.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.clickhouse.client.api.Client;
import com.clickhouse.client.api.ServerException;
import com.clickhouse.client.api.insert.InsertResponse;
import com.clickhouse.client.api.query.GenericRecord;
import com.clickhouse.client.api.query.QueryResponse;
import com.clickhouse.data.ClickHouseColumn;
import com.clickhouse.data.ClickHouseFormat;
import com.clickhouse.jdbc.Driver;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.it.access.SignOnCases;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ClickHouse's own HTTP clients against a node: client-v2, the JDBC driver, and the Node.js client if npm can install it. */
final class HttpClientsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NODE_CLIENT = "@clickhouse/client@1.23.1";
    private static final String TYPES = NativeClientsIT.JDBC_TYPES + """
            Bool | true
            Variant(Int64, String) | 'either'
            Point | (1.5,2)
            MultiPolygon | [[[(1,2),(3,4)]]]
            Int128 | -5
            UInt256 | 18446744073709551615
            IPv6 | '2001:db8::1'
            """;
    private static final String ROW = NativeClientsIT.row(TYPES);

    @TempDir
    private static Path dir;
    private static TestNode node;
    private static SignOnCases signOn;
    private static String url;
    private static Client admin;

    @BeforeAll
    static void start() throws IOException {
        signOn = new SignOnCases();
        node = TestNode.alone(dir.resolve("data"),
                signOn.keys() + "users: {default: {password: ''}, guest: {password: 'zwölf + 1'}}");
        url = "http://127.0.0.1:" + node.httpPort();
        admin = client().build();
        admin.queryAll(NativeClientsIT.create("model", TYPES));
        admin.queryAll("INSERT INTO model VALUES " + ROW);
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
        signOn.close();
    }

    @Test
    void clientsLogInWithATokenAndChooseRoles() throws Exception {
        signOn.clients(node, dir.resolve("token"));
    }

    private static Client.Builder client() {
        return new Client.Builder().addEndpoint(url).setUsername("default").setPassword("");
    }

    private static Connection jdbc() throws SQLException {
        return new Driver().connect("jdbc:clickhouse:" + url + "/default?user=default", new Properties());
    }

    private static void assertCopies(String table, int count) {
        assertThat(admin.queryAll("SELECT toString(tuple(*)) FROM " + table)).extracting(row -> row.getString(1))
                .hasSize(count)
                .containsOnly(ROW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientWritesAndReadsAllTypes(boolean usesHttpCompression) throws Exception {
        String table = "client_" + usesHttpCompression;
        try (Client client = client().compressClientRequest(true).useHttpCompression(usesHttpCompression).build()) {
            assertThat(client.ping()).isTrue();
            client.queryAll("CREATE TABLE " + table + " AS model");
            assertThat(client.getTableSchema(table).getColumns()).extracting(ClickHouseColumn::getOriginalTypeName)
                    .isEqualTo(TYPES.lines().map(line -> line.replaceFirst(" \\|.*", "")).toList());
            try (QueryResponse rows = client.query("SELECT model.* FROM model, numbers(500) AS n").get();
                    InsertResponse inserted = client
                            .insert(table, rows.getInputStream(), ClickHouseFormat.RowBinaryWithNamesAndTypes)
                            .get()) {
                assertThat(inserted.getWrittenRows()).isEqualTo(500);
            }
            assertCopies(table, 500);
            GenericRecord row = client
                    .queryAll("SELECT * FROM model WHERE c12 = {text:String}", Map.of("text", "zwölf"))
                    .getFirst();
            assertThat(row.getValues().values()).contains((byte) -128, new BigDecimal("1234567.75"), true,
                    BigInteger.valueOf(-5));
            assertThatThrownBy(() -> client.query("SELECT * FROM nowhere").get())
                    .isInstanceOfSatisfying(ServerException.class, e -> assertThat(e.getCode()).isEqualTo(60))
                    .hasMessageContaining("UNKNOWN_TABLE");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientLogsInWithAnyPassword(boolean isBasic) {
        try (Client right = client().useHTTPBasicAuth(isBasic).setUsername("guest").setPassword("zwölf + 1").build()) {
            assertThat(right.queryAll("SELECT currentUser()").getFirst().getString(1)).isEqualTo("guest");
        }
    }

    @Test
    void jdbcReadsAllTypesAndWritesABatch() throws SQLException {
        try (Connection connection = jdbc(); Statement statement = connection.createStatement()) {
            ResultSet read = statement.executeQuery("SELECT * FROM model");
            assertThat(read.next()).isTrue();
            List<Object> values = new ArrayList<>();
            for (int i = 1; i <= read.getMetaData().getColumnCount(); i++) {
                values.add(read.getObject(i));
            }
            assertThat(values).contains(4_294_967_295L, new BigDecimal("1234567.75"), "zwölf", Map.of("k", 1),
                    "either");
            statement.execute("CREATE TABLE batch (id Int32, text String, at DateTime64(3, 'UTC')) ORDER BY id");
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO batch VALUES (?, ?, ?)")) {
                for (int row = 0; row < 100; row++) {
                    insert.setInt(1, row);
                    insert.setString(2, "it's \\");
                    insert.setObject(3, Instant.parse("2024-02-29T01:02:03.456Z"));
                    insert.addBatch();
                }
                insert.executeBatch();
            }
            assertThat(statement.executeUpdate("INSERT INTO batch SELECT * FROM batch LIMIT 7")).isEqualTo(7);
            assertThat(column(statement.executeQuery("SELECT text || toString(at) AS r FROM batch"), "r")).hasSize(107)
                    .containsOnly("it's \\2024-02-29 01:02:03.456");
            assertThatThrownBy(() -> statement.executeQuery("SELECT * FROM nowhere"))
                    .isInstanceOfSatisfying(SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(60));
        }
    }

    @Test
    void jdbcGetsMetadata() throws SQLException {
        try (Connection connection = jdbc()) {
            assertThat(connection.isValid(60)).isTrue();
            DatabaseMetaData meta = connection.getMetaData();
            assertThat(meta.getDatabaseMajorVersion()).isEqualTo(26);
            assertThat(column(meta.getSchemas(), "TABLE_SCHEM")).contains("default");
            assertThat(column(meta.getTables(null, "default", "mod%", null), "TABLE_NAME")).containsExactly("model");
            assertThat(column(meta.getColumns(null, "default", "model", null), "TYPE_NAME")).startsWith("Int8")
                    .endsWith("IPv6");
            assertThat(column(meta.getPrimaryKeys(null, "default", "model"), "COLUMN_NAME")).containsExactly("c0");
            assertThat(column(meta.getTableTypes(), "TABLE_TYPE")).contains("TABLE", "VIEW");
            assertThat(column(meta.getTypeInfo(), "TYPE_NAME")).contains("UUID");
            assertThat(column(meta.getFunctions(null, null, "toDate%"), "FUNCTION_NAME")).contains("toDate32");
            assertThat(meta.getImportedKeys(null, "default", "model").next()).isFalse();
        }
    }

    @Test
    void aDatabaseMustExistBeforeARequestNamesIt() throws Exception {
        try (Client mistyped = client().setDefaultDatabase("shop").build()) {
            assertThatThrownBy(() -> mistyped.queryAll("SELECT 1")).hasStackTraceContaining("Code: 81");
        }
        assertThat(node.send("database=shop&session_id=s", "SELECT 1").statusCode()).isEqualTo(404);
        assertThat(node.ask("database=shop", "CREATE DATABASE shop")).startsWith("Code: 81");
        node.run("CREATE DATABASE shop");
        for (String name : List.of("shop", "system", "INFORMATION_SCHEMA")) {
            assertThat(node.ask("database=" + name, "SELECT currentDatabase()")).isEqualTo(name);
        }
        node.run("DROP DATABASE shop");
    }

    @Test
    void jdbcCancels() throws Exception {
        try (Connection connection = jdbc(); Statement statement = connection.createStatement()) {
            FutureTask<Boolean> endless = new FutureTask<>(
                    () -> statement.execute("SELECT sum(number) FROM system.numbers"));
            Thread.ofVirtual().start(endless);
            Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
            while (admin.queryAll("SELECT 1 FROM system.processes WHERE query LIKE 'SELECT sum%'").isEmpty()) {
                assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(20))).isTrue();
            }
            statement.cancel();
            assertThatThrownBy(() -> endless.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("Code: 394");
        }
    }

    @Test
    void nodeClientPassesItsScript() throws Exception {
        assumeTrue(NativeClientsIT.isInstalled("npm"), "Node.js is not installed");
        Path output = dir.resolve("output");
        boolean isInstalled = succeeds(output, "npm", "install", "--prefix=.", "--prefer-offline", "--ignore-scripts",
                "--no-audit",
                "--no-update-notifier", "--fetch-retries=0", NODE_CLIENT);
        assumeTrue(isInstalled, "npm cannot install " + NODE_CLIENT + ": " + Files.readString(output));
        Files.copy(Path.of(HttpClientsIT.class.getResource("client.mjs").toURI()), dir.resolve("client.mjs"));
        assertThat(succeeds(output, "node", "client.mjs", url)).as(Files.readString(output)).isTrue();
        assertCopies("js", 1000);
    }

    private static boolean succeeds(Path output, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            return process.waitFor(TIMEOUT) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }
}
