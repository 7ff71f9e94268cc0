package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.wire.NativeFrames;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Headers that go out while the statement runs. */
final class ProgressHeadersIT extends WithHttpServer {
    private static final String PROGRESS = "/?send_progress_in_http_headers=1&http_headers_progress_interval_ms=10";

    /** The statement runs until its client has got something, or for this long. */
    private void runUntilHeard(RawClient client, long readRows, Duration longest) {
        fixture.queries.behaviour = (request, text) -> {
            QueryContext context = QueryContext.builder(Principal.NODE).settings(request.settings()).build();
            context.addRead(readRows, 0);
            context.usage().expectRows(9);
            request.link().started(context);
            Deadline deadline = Deadline.after(Ticker.SYSTEM, longest);
            await("progress", () -> client.hasStatus() || deadline.isPassed());
            if (text.equals("BAD")) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Late");
            }
            return long100KiBBlocks(request.settings().texts(), Integer.parseInt(text));
        };
    }

    @Test
    void shortStreamedAndFailedAnswersFollowTheirProgressOnOneConnection() throws IOException {
        try (RawClient client = fixture.connect()) {
            runUntilHeard(client, 3, WAIT);
            for (int blocks : List.of(0, 15)) {
                RawClient.Answer answer = client.post(PROGRESS, Integer.toString(blocks));
                assertThat(answer.header("X-ClickHouse-Progress")).contains("\"read_rows\":\"3\"",
                        "\"total_rows_to_read\":\"9\"");
                assertThat(answer.body()).hasSize(blocks * 102_400);
            }
            RawClient.Answer failed = client.post(PROGRESS + "&compress=1", "BAD");
            assertThat(failed.status()).isEqualTo(200);
            assertThat(failed.header(AnswerHeaders.EXCEPTION_CODE)).isEqualTo("48");
            assertThat(NativeFrames.reader(new ByteArrayInputStream(failed.body()))).asString(StandardCharsets.UTF_8)
                    .startsWith("Code: 48");
            assertThat(client.get("/nothing").status()).isEqualTo(404);
        }
    }

    @Test
    void anErrorKeepsItsStatusWithoutTheSettingOrWithoutRowsRead() throws IOException {
        try (RawClient client = fixture.connect()) {
            runUntilHeard(client, 0, Duration.ofMillis(50));
            assertThat(client.post(PROGRESS, "BAD").status()).isEqualTo(501);
            runUntilHeard(client, 3, Duration.ofMillis(50));
            assertThat(client.post("/", "BAD").status()).isEqualTo(501);
        }
    }

    @Test
    void onlyShortIntervalsGrow() {
        assertThat(IntStream.of(0, 30, 31, 5000).mapToLong(count -> ProgressHeaders.pauseMs(100, count)))
                .containsExactly(100L, 100L, 150L, 30_000L);
        assertThat(ProgressHeaders.pauseMs(1000, 5000)).isEqualTo(1000);
    }
}
