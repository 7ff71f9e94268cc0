package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.ResponseCompression;
import io.millrace.server.http.RawClient.Answer;
import io.millrace.server.wire.NativeFrames;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Answers that are streamed: late failures and slow readers. */
final class LongAnswersIT extends WithHttpServer {
    @Test
    void aLongAnswerIsStreamedWhole() throws IOException {
        fixture.queries.behaviour = (request, text) -> long100KiBBlocks(Map.of(), 300);
        try (RawClient client = fixture.connect()) {
            for (int i = 0; i < 2; i++) {
                Answer answer = client.post("/", "SELECT");
                assertThat(answer.header("Transfer-Encoding")).isEqualTo("chunked");
                assertThat(answer.header("X-ClickHouse-Exception-Tag")).matches("[a-z]{16}");
                assertThat(answer.whole()).isTrue();
                assertThat(answer.body()).hasSize(300 * 1024 * 100);
            }
        }
    }

    @Test
    void aShortAnswerHasAnExceptionTagToo() throws IOException {
        fixture.queries.behaviour = (request, text) -> long100KiBBlocks(Map.of(), 1);
        try (RawClient client = fixture.connect()) {
            Answer answer = client.post("/", "SELECT");
            assertThat(answer.header("Content-Length")).isEqualTo("102400");
            assertThat(answer.header("X-ClickHouse-Exception-Tag")).matches("[a-z]{16}");
        }
    }

    /** Of answers of so many sizes one is longer than what the system keeps, by less than what the server keeps. */
    @Test
    void whoTakesTheEndOfAnAnswerLateGetsItWhole() throws Exception {
        int answers = 24;
        Duration keepAlive = Duration.ofSeconds(1);
        restart(HttpServerFixture.options(answers, keepAlive, WAIT));
        fixture.queries.behaviour = (request, text) -> long100KiBBlocks(Map.of(), 3 * Integer.parseInt(text.strip()));
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 1; i <= answers; i++) {
                RawClient client = fixture.connect();
                clients.add(client);
                client.socket().setReceiveBufferSize(1 << 16);
                client.send("GET /?query=" + i + " HTTP/1.1\r\nHost: h\r\n\r\n");
            }
            Thread.sleep(keepAlive.multipliedBy(3));
            for (int i = 1; i <= answers; i++) {
                assertThat(clients.get(i - 1).read(true).body()).hasSize(3 * i * 1024 * 100);
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    @Test
    void aFailureInTheFirstMegabyteIsARealError() throws IOException {
        fixture.queries.behaviour = (request, text) -> failingAfter(9, ROW, Map.of());
        try (RawClient client = fixture.connect()) {
            Answer answer = client.post("/", "SELECT");
            assertThat(answer.status()).isEqualTo(500);
            assertThat(answer.text()).startsWith("Code: 241.");
            assertThat(client.get("/ping").status()).isEqualTo(200);
        }
    }

    @Test
    void aLaterFailureIsTaggedAndTheStreamHasNoEnd() throws IOException {
        fixture.queries.behaviour = (request, text) -> failingAfter(20, ROW, Map.of());
        try (RawClient client = fixture.connect()) {
            Answer answer = client.post("/", "SELECT");
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.whole()).isFalse();
            String tag = answer.header("X-ClickHouse-Exception-Tag");
            String text = answer.text();
            int start = text.indexOf("\r\n__exception__\r\n" + tag + "\r\nCode: 241. DB::Exception: too much");
            assertThat(start).isEqualTo(20 * 1024 * 100);
            String message = text.substring(text.indexOf("Code: 241", start), text.lastIndexOf('\n',
                    text.lastIndexOf(tag)) + 1);
            assertThat(text).endsWith(message + message.length() + " " + tag + "\r\n__exception__\r\n");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aLaterFailureOfAFramedAnswerIsInsideTheFrames() throws IOException {
        fixture.queries.behaviour = (request, text) -> failingAfter(20, incompressible(), Map.of());
        try (RawClient client = fixture.connect()) {
            Answer answer = client.post("/?compress=1&buffer_size=1", "SELECT");
            String text = new String(NativeFrames.reader(new ByteArrayInputStream(answer.body())).readAllBytes(),
                    StandardCharsets.UTF_8);
            assertThat(text).contains("Code: 241. DB::Exception: too much").endsWith("__exception__\r\n");
        }
    }

    @Test
    void aClientThatWaitsForTheEndGetsARealErrorHoweverLate() throws IOException {
        fixture.queries.behaviour = (request, text) -> failingAfter(50, ROW, request.settings().texts());
        try (RawClient client = fixture.connect()) {
            assertThat(client.post("/?wait_end_of_query=1", "SELECT").status()).isEqualTo(500);
            fixture.queries.behaviour = (request, text) -> long100KiBBlocks(request.settings().texts(), 50);
            Answer answer = client.post("/?wait_end_of_query=1", "SELECT");
            assertThat(answer.header("Content-Length")).isEqualTo(Integer.toString(50 * 1024 * 100));
            assertThat(answer.header("X-ClickHouse-Summary")).contains("\"result_rows\":\"51200\"");
            assertThat(answer.body()).hasSize(50 * 1024 * 100).doesNotContain(0);
        }
        try (var spilled = Files.list(Path.of("target", "http-spill"))) {
            assertThat(spilled).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFailureBehindACompressorLeavesTheConnectionUsable(ResponseCompression compression) throws IOException {
        fixture.queries.behaviour = (_, _) -> failingAfter(1, ROW, Map.of());
        try (RawClient client = fixture.connect()) {
            assertThat(client.post("/", new byte[] {'x'}, "Accept-Encoding: " + compression.token() + "\r\n").text())
                    .startsWith("Code: ");
            assertThat(client.get("/ping").text()).isEqualTo("Ok.\n");
        }
    }

    private static FakeQueryService.FakeRows failingAfter(int blocks, String row, Map<String, String> settings) {
        AtomicInteger count = new AtomicInteger();
        String[] values = new String[Math.max(1, 1024 * 100 / (row.length() + 1))];
        Arrays.fill(values, row);
        return new FakeQueryService.FakeRows(Optional.empty(), settings, () -> {
            if (count.getAndIncrement() == blocks) {
                throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "too much");
            }
            return FakeQueryService.block(values);
        }, blocks + 1);
    }

    /** Longer than LZ4's window, and of random letters. */
    private static String incompressible() {
        return new Random(1).ints(100_000, 'a', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint,
                        StringBuilder::append)
                .toString();
    }

    @Test
    void aClientThatDoesNotReadHoldsTheStatementAndThenLosesIt() throws Exception {
        restart(HttpServerFixture.options(8, Duration.ofSeconds(10), Duration.ofMillis(500)));
        AtomicInteger pulled = new AtomicInteger();
        CompletableFuture<FakeQueryService.FakeRows> rows = new CompletableFuture<>();
        String[] values = new String[1024];
        Arrays.fill(values, ROW);
        fixture.queries.behaviour = (request, text) -> {
            FakeQueryService.FakeRows result = new FakeQueryService.FakeRows(Optional.empty(), Map.of(), () -> {
                pulled.incrementAndGet();
                return FakeQueryService.block(values);
            }, 100_000);
            rows.complete(result);
            return result;
        };
        try (RawClient client = fixture.connect()) {
            client.send("GET /?query=SELECT HTTP/1.1\r\nHost: h\r\n\r\n");
            await("the slow client loses its statement", () -> rows.isDone() && rows.join().closed);
        }
        assertThat(pulled).hasValueLessThan(1000);
    }
}
