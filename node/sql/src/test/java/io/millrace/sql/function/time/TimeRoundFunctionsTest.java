package io.millrace.sql.function.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class TimeRoundFunctionsTest {
    @Test
    void theRemainderWithoutADivisionIsExactAlsoNextToAMultiple() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            long unit = random.nextBoolean() ? 60L * (1 + random.nextInt(1440)) : 1 + random.nextInt(100);
            long near = (random.nextLong() >> 14 + random.nextInt(50)) / unit * unit;
            long value = near + (random.nextBoolean() ? random.nextInt(3) - 1 : random.nextLong(unit));

            assertThat(TimeRoundFunctions.remainder(value, unit, 1.0 / unit)).as("%d by %d", value, unit)
                    .isEqualTo(Math.floorMod(value, unit));
        }
    }
}
