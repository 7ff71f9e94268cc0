package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.config.HttpLimits;
import io.millrace.server.http.ClientPace.Awaited;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClientPaceTest {
    private long nowNs;
    private final ClientPace pace = new ClientPace(HttpLimits.DEFAULT, () -> nowNs);

    /** @return the first reason within that time, of a client that sends so many bytes a second */
    private String after(int seconds, int bytesASecond) {
        for (int i = 0; i < seconds; i++) {
            nowNs += Duration.ofSeconds(1).toNanos();
            if (bytesASecond > 0) {
                pace.received(bytesASecond);
            }
            String overdue = pace.overdue();
            if (!overdue.isEmpty()) {
                return i + 1 + " s: " + overdue;
            }
        }
        return "";
    }

    @Test
    void aSilentConnectionEnds() {
        pace.await(Awaited.REQUEST);
        assertThat(after(60, 0)).isEqualTo("30 s: no request arrived for 30000 ms");
    }

    @Test
    void aHeadThatComesByteByByteEnds() {
        pace.await(Awaited.REQUEST);
        assertThat(after(20, 0)).isEmpty();
        assertThat(after(60, 1)).isEqualTo("31 s: the request headers were not complete within 30000 ms");
    }

    @Test
    void aSilentBodyEnds() {
        pace.await(Awaited.BODY);
        assertThat(after(60, 100)).isEmpty();
        assertThat(after(60, 0)).isEqualTo("30 s: nothing came for 30000 ms");
    }

    @Test
    void aBodyThatComesByteByByteEndsAndALineNowAndThenDoesNot() {
        pace.await(Awaited.BODY);
        assertThat(after(3600, 4)).isEmpty();
        assertThat(after(600, 1)).endsWith("only 300 bytes came in 300000 ms");
    }

    @Test
    void whoDoesNotTakeAnAnswerHasLongerThanWhoAsksNothing() {
        pace.await(Awaited.TAKING);
        assertThat(after(600, 0)).isEqualTo("300 s: the client did not read the end of the response for 300000 ms");
    }

    @Test
    void whoWaitsForAnAnswerHasAllTheTime() {
        pace.await(Awaited.REQUEST);
        pace.await(Awaited.NOTHING);
        assertThat(after(3600, 0)).isEmpty();
    }
}
