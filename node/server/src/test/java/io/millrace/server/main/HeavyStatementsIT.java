package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a small heap gets statements that are long, large, or abandoned; it answers each and runs on. */
final class HeavyStatementsIT {
    private static final int HEAP_MEGABYTES = 192;
    private static final int MEBIBYTE = 1 << 20;

    @TempDir
    private static Path dir;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        node = new NodeProcess(dir, HEAP_MEGABYTES, "");
        assertThat(node.ask("CREATE TABLE parted (p UInt8, n UInt64, s String) ENGINE = MergeTree PARTITION BY p "
                + "ORDER BY n")).isEmpty();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static void assertCode(HttpResponse<String> answer, int code) throws IOException, InterruptedException {
        assertThat(answer.headers().firstValue("X-ClickHouse-Exception-Code")).as(answer.body())
                .hasValue(Integer.toString(code));
        assertThat(node.ask("SELECT 1")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT length(range(100000000))",
        "SELECT number FROM numbers(10000000) ORDER BY cityHash64(number) "
                + "SETTINGS max_bytes_ratio_before_external_sort = 0",
        "INSERT INTO parted SELECT number % 100, number, repeat('x', 1000) FROM numbers(2000000) "
                + "SETTINGS min_insert_block_size_rows = 2000000, min_insert_block_size_bytes = 4000000000, "
                + "max_memory_usage = 30000000"})
    void whatHasNoRoomIsRefused(String statement) throws Exception {
        assertCode(node.send("", statement), 241);
    }

    @Test
    void rowsGoToAHundredPartitions() throws Exception {
        assertThat(node.ask("INSERT INTO parted SELECT number % 100, number, repeat('x', 100) FROM numbers(1000000)"))
                .isEmpty();
        assertThat(node.ask("SELECT count(), uniqExact(p) FROM parted")).isEqualTo("1000000\t100");
    }

    @Test
    void aSqlTextBeyondItsLimitIsRefused() throws Exception {
        assertCode(node.send("", "SELECT 1 IN (" + "1,".repeat(4 * MEBIBYTE) + "1)"), 62);
    }

    @Test
    void aValueThatIsLongerThanARowMayBeIsRefused() throws Exception {
        assertThat(node.ask("CREATE TABLE texts (s String) ENGINE = MergeTree ORDER BY tuple()")).isEmpty();
        byte[] piece = "x".repeat(MEBIBYTE).getBytes(StandardCharsets.US_ASCII);
        Iterable<byte[]> body = () -> IntStream.range(0, 102).mapToObj(i -> switch (i) {
            case 0 -> "INSERT INTO texts FORMAT JSONEachRow {\"s\":\"".getBytes(StandardCharsets.US_ASCII);
            case 101 -> "\"}".getBytes(StandardCharsets.US_ASCII);
            default -> piece;
        }).iterator();
        assertCode(node.send("", HttpRequest.newBuilder().POST(BodyPublishers.ofByteArrays(body))), 131);
    }

    @Test
    void aSumOfManyTermsAndAConditionOfMorePartsAreAnswered() throws Exception {
        assertThat(node.ask("SELECT " + String.join(" + ", Collections.nCopies(1000, "1")))).isEqualTo("1000");
        String conditions = IntStream.range(0, 5000)
                .mapToObj(i -> "number != " + i)
                .collect(Collectors.joining(" AND "));
        assertThat(node.ask("SELECT count() FROM numbers(5003) WHERE " + conditions)).isEqualTo("3");
    }

    @Test
    void valuesOfMoreThanABufferAreInsertedHoweverTheyCome() throws Exception {
        assertThat(node.ask("CREATE TABLE quotes (id UInt32, s String) ENGINE = Memory")).isEmpty();
        String values = IntStream.range(0, 90_000)
                .mapToObj(i -> "(" + i + ", 'it''s (" + "a\\'b,".repeat(10) + ")')")
                .collect(Collectors.joining(", "));
        assertThat(values.length()).isGreaterThan(5 * MEBIBYTE);
        String insert = "INSERT INTO quotes VALUES ";
        String inUrl = "query=" + URLEncoder.encode(insert, StandardCharsets.UTF_8);
        assertThat(node.ask(insert + values)).isEmpty();
        assertThat(node.send(inUrl, values).body()).isEmpty();
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(zipped)) {
            out.write(values.getBytes(StandardCharsets.UTF_8));
        }
        assertThat(node.send(inUrl, HttpRequest.newBuilder()
                .header("Content-Encoding", "gzip")
                .POST(BodyPublishers.ofByteArray(zipped.toByteArray()))).body()).isEmpty();
        assertThat(node.ask("SELECT count(), uniqExact(id, s), min(length(s)), max(length(s)) FROM quotes"))
                .isEqualTo("270000\t90000\t47\t47");
    }

    /** A session is locked while a statement of it runs. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT count() FROM system.numbers WHERE number < 0",
        "SELECT sum(length(arrayMap(x -> cityHash64(x), range(100000)))) FROM system.numbers SETTINGS max_block_size = 4",
        "SELECT count() FROM numbers(10000000) a CROSS JOIN numbers(10000000) b WHERE a.number + b.number < 0",
        "SELECT sleepEachRow(1) FROM system.numbers SETTINGS max_block_size = 1"})
    void aStatementEndsSoonAfterItsClientHasGone(String statement) throws Exception {
        String session = "session_id=s" + statement.hashCode();
        start(session, statement).close();
        long endNs = System.nanoTime() + Duration.ofSeconds(5).toNanos(); // one, on a machine that does nothing else
        while (isLocked(session)) {
            assertThat(System.nanoTime()).as("the statement runs on").isLessThan(endNs);
            Thread.sleep(20);
        }
    }

    /** Returns the client of the statement once that runs. Looking for it takes the session, too, and may come first: then again. */
    private static Socket start(String session, String statement) throws Exception {
        long endNs = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (true) {
            Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port());
            client.getOutputStream()
                    .write(("POST /?" + session + " HTTP/1.1\r\nHost: h\r\nContent-Length: " + statement.length()
                            + "\r\n\r\n" + statement).getBytes(StandardCharsets.US_ASCII));
            while (client.getInputStream().available() == 0) {
                if (isLocked(session)) {
                    return client;
                }
                assertThat(System.nanoTime()).as("the statement has not begun").isLessThan(endNs);
                Thread.sleep(20);
            }
            byte[] answer = client.getInputStream().readNBytes(client.getInputStream().available());
            client.close();
            assertThat(new String(answer, StandardCharsets.UTF_8)).contains("373");
        }
    }

    private static boolean isLocked(String session) throws Exception {
        return node.send(session, "SELECT 1").body().contains("Code: 373.");
    }
}
