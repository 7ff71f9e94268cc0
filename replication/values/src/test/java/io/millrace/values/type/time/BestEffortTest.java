package io.millrace.values.type.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ByteText;
import io.millrace.values.text.ParseFailure;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class BestEffortTest {
    private static final long SEED = Long.getLong("seed", 1);

    private final Random random = new Random(SEED);
    private final BestEffort parser = BestEffort.in(ZoneId.of("Europe/Berlin"), false,
            InstantSource.fixed(Instant.EPOCH));

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String outcome(IntSupplier read) {
        try {
            return List
                    .of(read.getAsInt(), parser.epochSecond(), parser.nanos(), parser.hasWholeDate(), parser.hasTime(),
                            parser.hasRealTime(), parser.hasFraction())
                    .toString();
        } catch (ParseFailure e) {
            return e.getMessage() + e.position();
        }
    }

    @Test
    void theShortWayForIsoReadsWhatTheGeneralOneReads() {
        for (int round = 0; round < 20_000; round++) {
            byte[] text = ByteText.encode("7" + any("0000", "0001", "1969", "2021", "2021", "2024", "9999")
                    + any("-02-29", "-03-28", "-03-28", "-10-31", "-13-01", "-04-31", "-01-00") + any("T", " ")
                    + any("00:00:00", "02:30:15", "23:59:59", "23:59:60", "24:00:00")
                    + any("", ".", ".5", ".123", ".1234567890123456789012")
                    + any("", "Z", "+02:00", "-0530", "+1", "+", " pm")
                    + any("", "", "", "\"", "7", "Z"));
            if (random.nextInt(4) == 0) {
                text[random.nextInt(text.length)] = (byte) any("0", "9", "-", ":", "/", "T", "x").charAt(0);
            }
            int end = text.length - (random.nextInt(4) == 0 ? random.nextInt(4) : 0);

            assertThat(outcome(() -> parser.read(text, 1, end))).as("seed %d: %s", SEED, ByteText.decode(text, 1, end))
                    .isEqualTo(outcome(() -> parser.readAny(text, 1, end)));
        }
    }
}
