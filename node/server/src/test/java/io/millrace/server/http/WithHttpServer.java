package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;

/** Gives each test a server of its own. */
abstract class WithHttpServer {
    static final String ROW = "x".repeat(99);
    static final long WAIT_SECONDS = 120;
    static final Duration WAIT = Duration.ofSeconds(WAIT_SECONDS);
    /** What a slow machine needs to send a request on a new connection, and no more: tests wait until it is over. */
    static final Duration SHORT = Duration.ofSeconds(2);
    HttpServerFixture fixture = new HttpServerFixture();

    @AfterEach
    void stop() {
        fixture.close();
    }

    void restart(HttpServerOptions options) {
        fixture.close();
        fixture = new HttpServerFixture(options);
    }

    static FakeQueryService.FakeRows long100KiBBlocks(Map<String, String> settings, int blocks) {
        String[] values = new String[1024];
        Arrays.fill(values, ROW);
        return new FakeQueryService.FakeRows(Optional.empty(), settings, () -> FakeQueryService.block(values), blocks);
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(what).isLessThan(end);
            Thread.sleep(5);
        }
    }
}
