package io.millrace.server.main;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.load.LoadCommand;
import io.millrace.client.sql.SqlClient;
import io.millrace.formats.input.StreamDecoder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace sql} sends files to a real node. */
final class ClientFilesIT {
    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws IOException {
        node = TestNode.alone(dir.resolve("data"), "");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Its output and errors. DIR stands for the test's directory. */
    private static String sql(String input, String... arguments) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
        int status = SqlClient.run(Stream.concat(Stream.of("clickhouse://default@127.0.0.1:" + node.httpPort()),
                Stream.of(arguments).map(argument -> argument.replace("DIR", dir.toString()))).toArray(String[]::new),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, out);
        return (status == 0 ? "" : "failed: ") + text.toString(StandardCharsets.UTF_8).strip();
    }

    /** As {@link #sql}, for {@code millrace load}. */
    private static String load(String input, String... arguments) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
        int status = LoadCommand.run(Stream.concat(Stream.of("--port", String.valueOf(node.httpPort())),
                Stream.of(arguments).map(argument -> argument.replace("DIR", dir.toString()))).toArray(String[]::new),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, out);
        return (status == 0 ? "" : "failed: ") + text.toString(StandardCharsets.UTF_8).strip();
    }

    @Test
    void loadsAFileIntoANewTableOnce() throws IOException {
        Files.writeString(dir.resolve("Sales 1.csv"), "Report\r\n\r\nDay;Größe `net`\r\n03.04.2026;1.234,5\r\n",
                StandardCharsets.UTF_16);
        assertThat(load("", "DIR/Sales 1.csv")).startsWith("failed: ")
                .contains("Line 4, column Day: '03.04.2026'", "--date-order", "Nothing of the file was loaded");
        assertThat(load("", "DIR/Sales 1.csv", "--date-order", "dmy", "--dry-run"))
                .contains("decimal comma", "CREATE TABLE sales_1", "ORDER BY `Day`", "2026-04-03  1234.5");
        assertThat(sql("", "EXISTS sales_1")).isEqualTo("0");
        assertThat(load("", "DIR/Sales 1.csv", "--date-order=dmy"))
                .endsWith("1 row loaded into the new table sales_1.");
        assertThat(load("", "DIR/Sales 1.csv", "--date-order=dmy")).contains("not loaded", "--again");
        assertThat(load("", "DIR/Sales 1.csv", "--date-order=dmy", "--again")).endsWith("1 row loaded into sales_1.");
        assertThat(sql("", "SELECT * FROM sales_1; TRUNCATE sales_1"))
                .isEqualTo("2026-04-03\t1234.5\n2026-04-03\t1234.5");
        assertThat(load("", "DIR/Sales 1.csv", "--date-order=dmy")).endsWith("1 row loaded into sales_1.");
    }

    @Test
    void loadsSeveralFilesAndTellsWhichHasFailed() throws IOException {
        assertThat(sql("", "CREATE TABLE stock (id UInt8, n UInt8 DEFAULT id + 10) ENGINE = MergeTree ORDER BY id"))
                .isEmpty();
        assertThat(sql("", "SELECT 2 AS ID INTO OUTFILE 'DIR/stock.parquet'")).isEmpty();
        Files.writeString(dir.resolve("bad.csv"), "id,n\n3,3\n4,\033[2J\n");
        assertThat(load("id\tn\n1\tn/a\n", "-", "DIR/stock.parquet", "DIR/bad.csv", "DIR/stock.parquet", "-t", "stock"))
                .startsWith("failed: ")
                .contains("Loaded: standard input, ", "bad.csv. Not begun: ", "Line 3, column n", "Nothing of the file")
                .doesNotContain("\033");
        assertThat(sql("", "SELECT * FROM stock ORDER BY id")).isEqualTo("1\t11\n2\t12");
        assertThat(load("", "DIR/stock.parquet", "-t", "typed")).contains("`ID` UInt8", "1 row loaded");
        assertThat(load("a\n1\n")).isEqualTo("failed: Standard input needs --table NAME");
    }

    @Test
    void loadsTwoFilesUnderOneToken() {
        for (String rows : List.of("n\n1\n", "n\n2\n", "n\n2\n")) {
            assertThat(load(rows, "-t", "tokens", "--insert_deduplication_token=t")).doesNotStartWith("failed");
        }
        assertThat(sql("", "SELECT n FROM tokens ORDER BY n")).isEqualTo("1\n2");
    }

    /** Each key counts towards the size of a block, so that the first one ends after 2097 rows. */
    @Test
    void loadsOnlyTheRestAfterAFailureAndAnAlter() {
        String file = IntStream.range(1, 2000).mapToObj(key -> "\"k" + key + "\":null,").collect(joining("", "{", ""))
                + IntStream.rangeClosed(1, 2100).mapToObj(n -> "\"n\":" + n + "}").collect(joining("\n{"));
        assertThat(sql("", "CREATE TABLE rest (n UInt16, CONSTRAINT c CHECK n < 2100) ENGINE = MergeTree ORDER BY n"))
                .isEmpty();
        assertThat(load(file, "-t", "rest", "--again")).contains("The first 2097 rows", "Remove them before");
        assertThat(sql("", "TRUNCATE rest")).isEmpty();
        assertThat(load(file, "-t", "rest")).contains("The first 2097 rows", "only the rest");
        assertThat(sql("", "ALTER TABLE rest DROP CONSTRAINT c; ALTER TABLE rest ADD COLUMN k1 UInt8")).isEmpty();
        assertThat(load(file, "-t", "rest")).endsWith("3 rows loaded into rest; 2,097 rows had been loaded before.");
        assertThat(sql("", "SELECT count(), uniqExact(n) FROM rest")).isEqualTo("2100\t2100");
    }

    /** Each name in the header counts towards the size of a block, so that the first one ends after 2097 rows. */
    @Test
    void refusesToResumeWithOtherRows() {
        String header = IntStream.range(1, 2000).mapToObj(key -> ",k" + key).collect(joining("", "n", "\n"));
        String file = header + "0,0\n" + header
                + IntStream.range(1, 2100).mapToObj(n -> n + ",0\n").collect(joining());
        Function<String, String> skipping = lines -> load(file, "-t", "resumed", "--separator=,", "--header=yes",
                "--short-rows=fill", "--last-row=keep", "--skip-lines", lines);
        assertThat(
                sql("", "CREATE TABLE resumed (n UInt16, CONSTRAINT c CHECK n < 2099) ENGINE = MergeTree ORDER BY n"))
                .isEmpty();
        assertThat(skipping.apply("0")).contains("The first 2097 rows");
        assertThat(sql("", "ALTER TABLE resumed DROP CONSTRAINT c")).isEmpty();
        assertThat(skipping.apply("2")).startsWith("failed")
                .contains("was loaded before with other rows", "has added 0 rows", "--again");
        assertThat(skipping.apply("0")).contains("3 rows loaded");
        assertThat(sql("", "SELECT count(), uniqExact(n) FROM resumed")).isEqualTo("2100\t2100");
    }

    @Test
    void doesNotTakeOtherRowsOfAFileForARepeat() {
        String file = "a\nb\nc\n";
        assertThat(sql("", "CREATE TABLE reread (a String) ENGINE = MergeTree ORDER BY a")).isEmpty();
        for (List<String> two : List.of(List.of("--header=yes", "--header=no"),
                List.of("--format=CSVWithNames", "--format=LineAsString"),
                List.of("--last-row=skip", "--last-row=keep"))) {
            assertThat(load(file, "-t", "reread", two.getFirst())).contains("loaded into reread");
            assertThat(load(file, "-t", "reread", two.getLast())).startsWith("failed").contains("with other rows");
            assertThat(sql("", "TRUNCATE reread")).isEmpty();
        }
    }

    @Test
    void anUploadCountsAsTemporaryData() {
        assertThat(load("n\n1\n2\n", "-t", "limited", "--max_temporary_data_on_disk_size_for_query=5"))
                .startsWith("failed")
                .contains("Code: 396", "max_temporary_data_on_disk_size_for_query");
    }

    @Test
    void readsBackTheFilesThatItWrote() {
        assertThat(sql("""
                CREATE TABLE infile (x UInt8) ENGINE = Memory;
                SELECT 1 AS x INTO OUTFILE 'DIR/a1.br' FORMAT CSVWithNames;
                SELECT 2 AS x INTO OUTFILE 'DIR/a2' FORMAT CSVWithNames;
                SELECT 4 AS x INTO OUTFILE 'DIR/b.native' COMPRESSION 'gzip';
                INSERT INTO infile FROM INFILE 'DIR/a*' FORMAT CSVWithNames /* two */; SELECT sum(x) FROM infile;
                INSERT INTO infile (x) FROM INFILE 'DIR/b.native' COMPRESSION 'gzip' SETTINGS max_threads = 1;
                INSERT INTO infile SELECT x FROM infile; SELECT sum(x) FROM infile
                """.replace("DIR", dir.toString()), "--compression")).isEqualTo("3\n14");
        assertThat(sql("", "INSERT INTO infile FROM INFILE 'DIR/none*'")).startsWith("failed: Code: 107");
        assertThat(sql("", "INSERT INTO infile FROM INFILE 'DIR/a2'")).startsWith("failed: Code: 73");
        assertThat(sql("", "INSERT INTO infile FROM INFILE 'DIR/a2' FORMAT CSV 1")).startsWith("failed: Code: 62");
        assertThat(sql("", "INSERT INTO infile FROM INFILE 'DIR/a2' FORMAT JSONEachRow")).startsWith("failed")
                .endsWith("a2");
        assertThat(sql("", "SET insert_deduplication_token = 't'; INSERT INTO infile FROM INFILE 'DIR/a*' FORMAT CSV"))
                .startsWith("failed: Code: 36");
    }

    @Test
    void readsXzAndBzip2ByTheirEndings() throws IOException {
        Files.write(dir.resolve("packed.csv.xz"), Base64.getDecoder()
                .decode("/Td6WFoAAATm1rRGAgAhAQwAAACPmEGcAQADMQoyCgBmlnAzxbqw4wABHARvLJzBH7bzfQEAAAAABFla"));
        Files.write(dir.resolve("packed.tsv.bz2"),
                Base64.getDecoder().decode("QlpoMTFBWSZTWaUUwcgAAADIAAAQBAAgACEAgrF3JFOFCQpRTByA"));
        assertThat(
                sql("", "CREATE TABLE packed (x UInt8) ENGINE = Memory; INSERT INTO packed FROM INFILE 'DIR/packed*';"
                        + " SELECT sum(x) FROM packed"))
                .isEqualTo("7");
        assertThat(sql("", "INSERT INTO packed FROM INFILE 'DIR/packed.csv.xz' COMPRESSION 'bz2'"))
                .startsWith("failed: Code: 271");
        Files.createFile(dir.resolve("other.csv.snappy"));
        assertThat(sql("", "INSERT INTO packed FROM INFILE 'DIR/other*'")).contains("'snappy' is not supported");
    }

    @Test
    void loadsAFileThatIsLargerThanTheHeapMayHold() {
        int rowCount = StreamDecoder.Limits.DEFAULT.rowSizeBytes() / 1_000_000 + 2;
        assertThat(sql("""
                CREATE TABLE large (n UInt64) ENGINE = Memory;
                SELECT number AS n, repeat(repeat('-', 1000), 1000) AS s FROM numbers(ROWS) INTO OUTFILE 'DIR/large.arrow.zst'
                SETTINGS output_format_arrow_compression_method = 'none', max_block_size = 1;
                INSERT INTO large FROM INFILE 'DIR/large.arrow.zst'; SELECT uniqExact(n) FROM large
                """.replace("DIR", dir.toString()).replace("ROWS", "" + rowCount))).isEqualTo("" + rowCount);
        assertThat(dir.resolve("data").resolve("tmp")).isEmptyDirectory();
    }

    @Test
    void everyStatementGetsTheExternalTables() throws IOException {
        Files.writeString(dir.resolve("names"), "1,a\r\n2,ö\r\n");
        assertThat(sql("2\n", "SELECT s, 'ä' FROM n WHERE k IN _data; SELECT _1 FROM _data", "--external", "--file=-",
                "--types=UInt8",
                "--external", "--file=DIR/names", "--name=n", "--structure=k UInt8, s String", "--format=CSV",
                "--format=TSV")).isEqualTo("ö\tä\n2");
    }

    @Test
    void anErrorAfterProgressHeadersIsAFailure() {
        assertThat(sql("", "SELECT throwIf(number + sleep(0.03) = 1) FROM numbers(2)", "--max_block_size=1",
                "--send_progress_in_http_headers=1",
                "--http_headers_progress_interval_ms=10")).startsWith("failed: Code: 395");
    }
}
