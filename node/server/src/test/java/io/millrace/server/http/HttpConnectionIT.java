package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.server.http.RawClient.Answer;
import io.millrace.server.wire.RequestBody;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What happens to connections: slow and vanishing clients, many at once, the end of the server. */
final class HttpConnectionIT extends WithHttpServer {
    @Test
    void metersThatTakeLongToReadHoldNobodyUp() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        fixture.meters.gauge("millrace_slow", "Of a disk that does not answer.", () -> {
            asked.countDown();
            try {
                return release.await(WAIT_SECONDS, TimeUnit.SECONDS) ? 1 : 0;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        try (RawClient monitoring = fixture.connect(); AutoCloseable _ = release::countDown) {
            monitoring.send("GET /metrics HTTP/1.1\r\nHost: h\r\n\r\n");
            assertThat(asked.await(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            for (int i = 0; i < 4; i++) { // more than there are event loops
                try (RawClient other = fixture.connect()) {
                    other.socket().setSoTimeout(10_000);
                    assertThat(other.get("/ping").status()).isEqualTo(200);
                }
            }
            release.countDown();
            assertThat(monitoring.read(true).text()).contains("millrace_slow 1\n");
            assertThat(monitoring.get("/ping").status()).isEqualTo(200);
        }
    }

    @Test
    void oneConnectionTakesManyRequestsAlsoPipelined() throws IOException {
        try (RawClient client = fixture.connect()) {
            String one = "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 8\r\n\r\nSELECT ";
            client.send(one + "1" + one + "2" + "GET /ping HTTP/1.1\r\nHost: h\r\n\r\n" + one + "3");
            assertThat(client.read(true).text()).isEqualTo("SELECT 1\n");
            assertThat(client.read(true).text()).isEqualTo("SELECT 2\n");
            assertThat(client.read(true).text()).isEqualTo("Ok.\n");
            assertThat(client.read(true).text()).isEqualTo("SELECT 3\n");
            for (int i = 0; i < 200; i++) {
                assertThat(client.post("/", "SELECT " + i).text()).isEqualTo("SELECT " + i + "\n");
            }
        }
    }

    @Test
    void keepsTheConnectionAfterAnErrorThatLeftTheBodyUnread() throws IOException {
        try (RawClient client = fixture.connect()) {
            byte[] body = new byte[5 << 20];
            Answer answer = client.post("/?nope=1", body, "");
            assertThat(answer.status()).isEqualTo(404);
            assertThat(client.get("/ping").status()).isEqualTo(200);
            assertThat(client.post("/nope", body, "").status()).isEqualTo(404);
            assertThat(client.get("/ping").status()).isEqualTo(200);
        }
    }

    @Test
    void speaksHttp10() throws IOException {
        fixture.queries.behaviour = (request, text) -> long100KiBBlocks(Map.of(), 20);
        try (RawClient client = fixture.connect()) {
            Answer answer = client.send("GET /?query=SELECT HTTP/1.0\r\n\r\n").read(true);
            assertThat(answer.headers()).doesNotContainKey("transfer-encoding");
            assertThat(answer.body()).hasSize(20 * 1024 * 100);
        }
    }

    @Test
    void aBigBodyIsReadNoFasterThanTheStatementTakesIt() throws Exception {
        Semaphore steps = new Semaphore(0);
        AtomicLong sent = new AtomicLong();
        fixture.queries.readText = false;
        fixture.queries.behaviour = (request, text) -> {
            steps.acquire();
            byte[] buffer = new byte[1 << 16];
            long total = 0;
            InputStream in = request.text();
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                total += n;
            }
            return FakeQueryService.done(total);
        };
        int size = 64 << 20;
        try (RawClient client = fixture.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: " + size + "\r\n\r\n");
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                byte[] chunk = new byte[1 << 16];
                try {
                    for (int i = 0; i < size; i += chunk.length) {
                        client.send(chunk);
                        sent.addAndGet(chunk.length);
                    }
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            await("body arrives", () -> sent.get() > RequestBody.HIGH_BYTES);
            long stuckAt;
            do {
                stuckAt = sent.get();
                Thread.sleep(200);
            } while (sent.get() != stuckAt);
            assertThat(stuckAt).as("bytes the server and the kernel took").isLessThan(size / 2);
            steps.release();
            writer.get(WAIT_SECONDS, TimeUnit.SECONDS);
            assertThat(client.read(true).header("X-ClickHouse-Summary")).contains("\"written_rows\":\"" + size + "\"");
        }
    }

    @Test
    void aBodyThatStallsFailsTheStatement() throws Exception {
        restart(HttpServerFixture.options(8, SHORT, Duration.ofSeconds(10)));
        try (RawClient client = fixture.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 10\r\n\r\nSELECT");
            Answer answer = client.read(true);
            assertThat(answer.text()).startsWith("Code: 209.");
            assertThat(client.isClosedByServer()).isTrue();
        }
        assertThat(fixture.queries.asked).isEmpty();
    }

    @Test
    void anIdleConnectionIsClosed() throws Exception {
        restart(HttpServerFixture.options(8, SHORT, Duration.ofSeconds(10)));
        try (RawClient client = fixture.connect()) {
            assertThat(client.get("/ping").header("Keep-Alive")).isEqualTo("timeout=2");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aBodyThatIsCutOffIsNoShorterBody() throws Exception {
        CompletableFuture<Throwable> seen = new CompletableFuture<>();
        fixture.queries.readText = false;
        fixture.queries.behaviour = (request, text) -> {
            try {
                request.text().readAllBytes();
                seen.complete(new AssertionError("the body looked whole"));
            } catch (UserException e) {
                seen.complete(e);
                throw e;
            }
            return FakeQueryService.done(0);
        };
        try (RawClient client = fixture.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n1,2\r\n");
        }
        assertThat(seen.get(WAIT_SECONDS, TimeUnit.SECONDS)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.NETWORK_ERROR));
    }

    @Test
    void theStatementOfAClientThatGoesIsKilled() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        CompletableFuture<FakeQueryService.FakeRows> rows = new CompletableFuture<>();
        fixture.queries.behaviour = (request, text) -> {
            FakeQueryService.FakeRows result = new FakeQueryService.FakeRows(Optional.empty(), Map.of(), () -> {
                running.countDown();
                release.await();
                return FakeQueryService.block("x");
            }, 1000);
            rows.complete(result);
            return result;
        };
        try (RawClient client = fixture.connect()) {
            client.send("POST /?query_id=victim HTTP/1.1\r\nHost: h\r\nContent-Length: 6\r\n\r\nSELECT");
            assertThat(running.await(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
        await("the statement is killed", () -> fixture.queries.killed.contains("victim"));
        release.countDown();
        await("the result is closed", () -> rows.join().closed);
    }

    @Test
    void aSessionIsLockedWhileItIsUsedAndFreeWhenTheAnswerEnds() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        fixture.queries.behaviour = (request, text) -> {
            if (text.equals("SLOW")) {
                running.countDown();
                release.await();
            }
            return FakeQueryService.done(0);
        };
        try (RawClient first = fixture.connect(); RawClient second = fixture.connect()) {
            first.send("POST /?session_id=s HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nSLOW");
            assertThat(running.await(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            Answer locked = second.post("/?session_id=s", "SELECT 1");
            assertThat(locked.status()).isEqualTo(500);
            assertThat(locked.text())
                    .startsWith("Code: 373. DB::Exception: Session s is locked by a concurrent client");
            release.countDown();
            assertThat(first.read(true).status()).isEqualTo(200);
            for (int i = 0; i < 50; i++) {
                assertThat(first.post("/?session_id=s", "SELECT 1").status()).isEqualTo(200);
                assertThat(second.post("/?session_id=s", "SELECT 1").status()).isEqualTo(200);
            }
        }
    }

    @Test
    void oneStatementTooManyIsRefusedAndHealthChecksStillPass() throws Exception {
        restart(HttpServerFixture.options(1, Duration.ofSeconds(10), Duration.ofSeconds(10)));
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        fixture.queries.behaviour = (request, text) -> {
            running.countDown();
            release.await();
            return FakeQueryService.done(0);
        };
        try (RawClient first = fixture.connect(); RawClient second = fixture.connect()) {
            first.send("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nSLOW");
            assertThat(running.await(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(second.post("/", "SELECT 1").text())
                    .startsWith("Code: 202. DB::Exception: Too many simultaneous queries. Maximum: 1");
            assertThat(second.get("/ping").status()).isEqualTo(200);
            release.countDown();
            assertThat(first.read(true).status()).isEqualTo(200);
        }
    }

    @Test
    void whoHasAnAnswerMayAskAgainWhereOneStatementMayRun() throws Exception {
        restart(HttpServerFixture.options(1, Duration.ofSeconds(10), Duration.ofSeconds(10)));
        fixture.queries.behaviour = (request, text) -> FakeQueryService.done(0);
        try (RawClient first = fixture.connect(); RawClient second = fixture.connect()) {
            for (int i = 0; i < 2_000; i++) {
                assertThat(first.post("/", "SELECT 1").status()).as("statement %d", 2 * i).isEqualTo(200);
                assertThat(second.post("/", "SELECT 1").status()).as("statement %d", 2 * i + 1).isEqualTo(200);
            }
        }
    }

    @Test
    void refusesWhatIsNoHttpAndHeadersWithoutEnd() throws Exception {
        try (RawClient client = fixture.connect()) {
            assertThat(client.send("\u0016\u0003\u0001 TLS?\r\n\r\n").read(true).status()).isEqualTo(400);
            assertThat(client.isClosedByServer()).isTrue();
        }
        try (RawClient client = fixture.connect()) {
            assertThat(client.send("GET / HTTP/1.1\r\nX: " + "y".repeat(1 << 18) + "\r\n\r\n").read(true).status())
                    .isEqualTo(431);
        }
        try (RawClient client = fixture.connect()) {
            assertThat(client.send("POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n")
                    .read(true)
                    .text()).startsWith("Code: 117.");
        }
    }

    @Test
    void aClientThatStillSendsWhenItIsRefusedReadsItsAnswer() throws Exception {
        Map<String, Integer> refusals = Map.of(
                "GET / HTTP/1.1\r\nX: " + "y".repeat(1 << 17), 431,
                "\u0016\u0003\u0001 TLS?\r\n\r\n", 400,
                "POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n", 400,
                "POST /?nope=1 HTTP/1.1\r\nHost: h\r\nConnection: close\r\nContent-Length: 999999999\r\n\r\n", 404);
        byte[] more = new byte[1 << 16];
        Arrays.fill(more, (byte) 'y');
        for (Map.Entry<String, Integer> refusal : refusals.entrySet()) {
            try (RawClient client = fixture.connect()) {
                client.send(refusal.getKey());
                InputStream answers = client.socket().getInputStream();
                await("the answer is there", () -> isReady(answers));
                for (int i = 0; i < 100; i++) {
                    client.send(more);
                }
                assertThat(client.read(true).status()).as(refusal.getKey()).isEqualTo(refusal.getValue());
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
    }

    private static boolean isReady(InputStream answers) {
        try {
            return answers.available() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void servesTheJdksClient() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + fixture.server.port() + "/");
            for (int i = 0; i < 20; i++) {
                HttpResponse<String> answer = http.send(
                        HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString("SELECT " + i)).build(),
                        BodyHandlers.ofString());
                assertThat(answer.body()).isEqualTo("SELECT " + i + "\n");
            }
            byte[] rows = new byte[3 << 20];
            Arrays.fill(rows, (byte) 'r');
            HttpResponse<String> big = http.send(HttpRequest.newBuilder(uri)
                    .expectContinue(true)
                    .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(rows)))
                    .build(), BodyHandlers.ofString());
            assertThat(big.body()).hasSize(rows.length + 1);
        }
    }

    @Test
    void whoGuessesPasswordsWaitsAndHoldsNobodyElseUp() throws Exception {
        restart(HttpServerFixture.options(1, Duration.ofSeconds(10), Duration.ofSeconds(10)));
        try (RawClient first = fixture.connect(); RawClient second = fixture.connect()) {
            for (int i = 0; i < 3; i++) {
                first.post("/?user=reader&password=" + i, "SELECT 1");
            }
            long startNs;
            boolean isEarly;
            int guessStatus;
            int tries = 0;
            Duration delay = Duration.ofMillis(800);
            do { // again if the second client took the only place before the guess could start
                startNs = System.nanoTime();
                first.send("GET /?user=reader&password=x&query=SELECT+1 HTTP/1.1\r\nHost: h\r\n\r\n");
                int status;
                do { // the guesser holds the only place for a statement while the password is compared, not while waiting
                    status = second.post("/?user=reader&password=s3cret", "SELECT 1").status();
                } while (status != 200 && System.nanoTime() - startNs < Duration.ofSeconds(10).toNanos());
                assertThat(status).isEqualTo(200);
                isEarly = first.socket().getInputStream().available() > 0
                        && System.nanoTime() - startNs < delay.toNanos();
                guessStatus = first.read(true).status();
            } while (guessStatus != 403 && ++tries < 20);
            assertThat(guessStatus).isEqualTo(403);
            assertThat(isEarly).as("answered before the delay").isFalse();
            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThanOrEqualTo(delay);
        }
    }

    @Test
    void aTakenPortIsASentenceThatNamesTheKey() {
        HttpServerOptions free = HttpServerFixture.options();
        HttpServerOptions taken = new HttpServerOptions(free.listenHost(), fixture.server.port(), "n", free.zone(),
                free.authentication(), free.limits(), 0, free.spillDirectory());
        assertThatThrownBy(() -> new HttpServerFixture(taken)).isInstanceOf(ConfigException.class)
                .hasMessage("Port " + fixture.server.port() + " of 127.0.0.1 is taken by another process. Set http_port"
                        + " in the configuration to a free port (0 takes any), or stop the other process");
        HttpServerOptions elsewhere = new HttpServerOptions("192.0.2.1", 0, "n", free.zone(), free.authentication(),
                free.limits(), 0, free.spillDirectory());
        assertThatThrownBy(() -> new HttpServerFixture(elsewhere)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("listen_host is '192.0.2.1', but no network interface");
    }

    @Test
    void closingLetsRunningStatementsEnd() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        fixture.queries.behaviour = (request, text) -> {
            running.countDown();
            release.await();
            return FakeQueryService.rows(request, "late");
        };
        try (RawClient client = fixture.connect(); RawClient idle = fixture.connect()) {
            // The kernel connects before the server takes a connection over: only an answered one is sure to be known to it.
            assertThat(idle.get("/ping").status()).isEqualTo(200);
            client.send("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nSLOW");
            assertThat(running.await(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            CompletableFuture<Void> closed = CompletableFuture
                    .runAsync(() -> fixture.server.close(WAIT));
            assertThat(idle.isClosedByServer()).isTrue();
            release.countDown();
            assertThat(client.read(true).text()).isEqualTo("late\n");
            assertThat(client.isClosedByServer()).isTrue();
            closed.get(WAIT_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Test
    void closingInterruptsWhatDoesNotEnd() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CompletableFuture<Throwable> seen = new CompletableFuture<>();
        fixture.queries.behaviour = (request, text) -> {
            running.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                seen.complete(e);
            }
            return FakeQueryService.done(0);
        };
        try (RawClient client = fixture.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nSLOW");
            assertThat(running.await(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            fixture.server.close(Duration.ofMillis(50));
            assertThat(seen).isCompleted();
        }
    }
}
