package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.housepower.jdbc.ClickHouseDriver;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real clients of the native protocol against a node: housepower's JDBC driver, and clickhouse-client if it is installed. */
public final class NativeClientsIT {
    /** Types that both clients know, each with a value. */
    private static final String TYPES = """
            Int8 | -128
            Int16 | -32768
            Int32 | -2147483648
            Int64 | -9223372036854775807
            UInt8 | 255
            UInt16 | 65535
            UInt32 | 4294967295
            UInt64 | 9223372036854775807
            Float32 | 1.5
            Float64 | -2.25
            Decimal(9, 2) | 1234567.75
            Decimal(38, 3) | 1.125
            String | 'zwölf'
            FixedString(2) | 'ab'
            Date | '2024-02-29'
            DateTime('UTC') | '2024-02-29 01:02:03'
            UUID | '01234567-89ab-cdef-0123-456789abcdef'
            Enum8('a' = 1, 'b' = 2) | 'b'
            Enum16('c' = 1000) | 'c'
            Nullable(Int32) | NULL
            Nullable(Enum8('a' = 1)) | NULL
            LowCardinality(String) | 'low'
            Array(Nullable(String)) | ['a',NULL]
            Tuple(UInt8, String) | (1,'t')
            """;
    public static final String JDBC_TYPES = TYPES + """
            Date32 | '1950-01-01'
            DateTime64(3, 'UTC') | '2024-02-29 01:02:03.456'
            IPv4 | '1.2.3.4'
            Map(String, Int32) | {'k':1}
            """;

    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws IOException {
        node = TestNode.alone(dir.resolve("data"), "tcp_port: 0");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    public static String create(String table, String types) {
        List<String> lines = types.lines().toList();
        return IntStream.range(0, lines.size())
                .mapToObj(i -> "c" + i + " " + lines.get(i).replaceFirst(" \\|.*", ""))
                .collect(Collectors.joining(", ", "CREATE TABLE " + table + " (", ") ENGINE = MergeTree ORDER BY c0"));
    }

    public static String row(String types) {
        return types.lines().map(line -> line.replaceFirst(".*\\| ", "")).collect(Collectors.joining(",", "(", ")"));
    }

    private static Connection jdbc() throws SQLException {
        return new ClickHouseDriver().connect("jdbc:clickhouse://127.0.0.1:" + node.tcpPort()
                + "?max_block_size=1000&connect_timeout=60", new Properties());
    }

    public static List<String> column(ResultSet rows, String name) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next()) {
            values.add(String.valueOf(rows.getObject(name)));
        }
        return values;
    }

    @Test
    void jdbcReadsAllTypesAndWritesThemInABatch() throws SQLException {
        try (Connection connection = jdbc(); Statement statement = connection.createStatement()) {
            statement.execute(create("jdbc", JDBC_TYPES));
            statement.execute("INSERT INTO jdbc SELECT "
                    + row(JDBC_TYPES).replaceAll("^.|.$", "").replace("{'k':1}", "map('k', 1)"));
            ResultSet read = statement.executeQuery("SELECT * FROM jdbc");
            assertThat(read.next()).isTrue();
            List<Object> values = new ArrayList<>();
            for (int i = 1; i <= read.getMetaData().getColumnCount(); i++) {
                values.add(read.getObject(i));
            }
            assertThat(read.next()).isFalse();
            assertThat(values).contains((byte) -128, 4_294_967_295L, new BigDecimal("1234567.75"), "zwölf", "low");
            try (PreparedStatement insert = connection
                    .prepareStatement("INSERT INTO jdbc VALUES (?" + ", ?".repeat(values.size() - 1) + ")")) {
                for (int row = 0; row < 2500; row++) {
                    for (int i = 0; i < values.size(); i++) {
                        insert.setObject(i + 1, values.get(i));
                    }
                    insert.addBatch();
                }
                assertThat(insert.executeBatch()).hasSize(2500);
            }
            assertThat(column(statement.executeQuery("SELECT toString(tuple(*)) AS r FROM jdbc"), "r")).hasSize(2501)
                    .containsOnly(row(JDBC_TYPES));
        }
    }

    @Test
    void jdbcGetsErrorsAndMetadata() throws SQLException {
        try (Connection connection = jdbc(); Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.executeQuery("SELECT * FROM nowhere").next()).rootCause()
                    .isInstanceOfSatisfying(SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(60))
                    .hasMessageContaining("nowhere");
            assertThat(connection.isValid(60)).isTrue();
            statement.execute("CREATE TABLE listed (a UInt8, b String) ENGINE = Memory");
            assertThat(column(connection.getMetaData().getSchemas(), "TABLE_SCHEM")).contains("default");
            assertThat(column(connection.getMetaData().getTables(null, "default", "list%", null), "TABLE_NAME"))
                    .containsExactly("listed");
            assertThat(column(connection.getMetaData().getColumns(null, "default", "listed", null), "TYPE_NAME"))
                    .containsExactly("UInt8", "String");
        }
    }

    public static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    private static ProcessBuilder client(String... arguments) {
        assumeTrue(isInstalled("clickhouse-client"), "clickhouse-client is not installed");
        return new ProcessBuilder(Stream.concat(
                Stream.of("clickhouse-client", "--host=127.0.0.1", "--port=" + node.tcpPort(), "--query"),
                Stream.of(arguments)).toList()).redirectErrorStream(true);
    }

    private static String printed(String input, String... arguments) throws Exception {
        Path output = dir.resolve("output");
        awaitEnd(client(arguments).redirectInput(Files.writeString(dir.resolve("input"), input).toFile())
                .redirectOutput(output.toFile())
                .start());
        return Files.readString(output).strip();
    }

    private static void awaitEnd(Process process) throws InterruptedException {
        try {
            assertThat(process.waitFor(Duration.ofSeconds(60))).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void commandLineClientWritesAndReadsAllTypes() throws Exception {
        assertThat(printed("", create("cli", TYPES))).isEmpty();
        String rows = (row(TYPES) + ",").repeat(2499) + row(TYPES);
        assertThat(printed(rows, "INSERT INTO cli VALUES", "--max_insert_block_size=1000",
                "--network_compression_method=zstd")).isEmpty();
        for (String compression : List.of("--compression=0", "--compression=1", "--network_compression_method=zstd")) {
            assertThat(printed("", "SELECT * FROM cli FORMAT Values", compression)).isEqualTo(rows);
        }
        assertThat(printed("", "DESCRIBE cli")).startsWith("c0\tInt8");
    }

    @Test
    void commandLineClientHasDefaultsExternalTablesTotalsAndErrors() throws Exception {
        assertThat(printed("", "CREATE TABLE filled (a UInt8, e Enum8('x' = 1, 'y' = 2) DEFAULT 'y') ENGINE = Memory"))
                .isEmpty();
        assertThat(printed("{\"a\":1}{\"a\":2}{\"a\":3}", "INSERT INTO filled FORMAT JSONEachRow")).isEmpty();
        assertThat(printed("1\n3\n", "SELECT e, sum(a) FROM filled WHERE a IN ids GROUP BY e WITH TOTALS", "--external",
                "--file=-", "--name=ids", "--types=UInt8")).isEqualTo("y\t4\n\nx\t4");
        assertThat(printed("", "SELECT * FROM nowhere")).contains("Code: 60.", "nowhere");
    }

    @Test
    void commandLineClientCancelsOnCtrlC() throws Exception {
        Process process = client("SELECT sleep(0.01) FROM system.numbers", "--max_block_size=1").start();
        try {
            process.getOutputStream().close();
            assertThat(process.inputReader().readLine()).isEqualTo("0");
            awaitEnd(new ProcessBuilder("sh", "-c", "kill -INT " + process.pid()).start());
        } finally {
            awaitEnd(process);
        }
        assertThat(process.exitValue()).isZero();
    }
}
