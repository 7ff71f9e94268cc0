package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.time.TimePattern;
import io.millrace.values.calendar.ZoneClock;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JodaPatternsTest {
    /** Java means the same by these letters. */
    private static final List<String> DATES = List.of("yyyy-MM-dd", "d MMM yyyy", "EEEE, MMMM d, yyyy", "yyyyMMdd",
            "dMMMyyyy", "yyyy/D", "EEE M.d.y");
    private static final List<String> TIMES = List.of("HH:mm:ss.SSS", "h:m:s.SSSa", "Hmmss,SSS", "kk'h'mm''ssSSS",
            "K:mm:ss.SSSSSSSSS a");

    @Test
    void readsWhatJavaWritesAndNoPartOfIt() {
        long seed = 20_210_507;
        Random random = new Random(seed);
        ZoneClock unused = new ZoneClock(ZoneId.of("Asia/Baku"));
        for (int i = 0; i < 500; i++) {
            String pattern = DATES.get(random.nextInt(DATES.size())) + "'T'" + TIMES.get(random.nextInt(TIMES.size()))
                    + "Z";
            ZonedDateTime time = Instant.ofEpochMilli(random.nextLong(-60_000_000_000_000L, 250_000_000_000_000L))
                    .atZone(ZoneOffset.ofTotalSeconds(random.nextInt(-48, 57) * 900));
            String text = DateTimeFormatter.ofPattern(pattern, Locale.US).format(time);
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            String where = "seed " + seed + ": " + text + " by " + pattern;

            TimePattern parser = TimePattern.ofJoda("test", pattern);
            assertThat(parser.parse(bytes, 0, random.nextInt(bytes.length), 0, 9999)).as(where).isFalse();
            assertThat(parser.parse(bytes, 0, bytes.length, 0, 9999)).as(where).isTrue();
            assertThat(Instant.ofEpochSecond(parser.epochSecond(unused), parser.nanos())).as(where)
                    .isEqualTo(time.toInstant());
        }
    }
}
