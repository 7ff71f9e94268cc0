package io.millrace.database.table.dictionary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** What needs no server. {@code SmallTablesIT} has the requests. */
final class DownloadTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Download DOWNLOAD = new Download(AllowedHosts.NONE,
            new Download.Limits(MINUTE, MINUTE, MINUTE, 0, 1000), Ticker.SYSTEM);

    private static byte[] readPacked(int sizeBytes, Duration timeLeft) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(new byte[sizeBytes]);
        }
        try (InputStream in = DOWNLOAD.unpacked(new ByteArrayInputStream(packed.toByteArray()), packed.size(), "gzip",
                Deadline.after(Ticker.SYSTEM, timeLeft))) {
            return in.readAllBytes();
        }
    }

    @Test
    void theUnpackedBodyHasALimitOfSizeAndOfTime() throws IOException {
        assertThat(readPacked(1000, MINUTE)).hasSize(1000);
        assertThatThrownBy(() -> readPacked(1001, MINUTE)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_MANY_BYTES));
        assertThatThrownBy(() -> readPacked(1, Duration.ZERO)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT_EXCEEDED));
    }

    @Test
    void anEntryMatchesTheWholeHost() {
        AllowedHosts hosts = new AllowedHosts(Set.of("Any.test", "one.test:80"),
                List.of(Pattern.compile("m\\d\\.test")));
        assertThat(List.of(hosts.allows("ANY.test", 81), hosts.allows("one.test", 80), hosts.allows("m1.test", 1)))
                .containsOnly(true);
        assertThat(
                List.of(hosts.allows("one.test", 81), hosts.allows("many.test", 80), hosts.allows("m1.test.other", 1)))
                .containsOnly(false);
    }
}
