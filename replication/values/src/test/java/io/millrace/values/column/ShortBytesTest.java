package io.millrace.values.column;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShortBytesTest {
    @Test
    void copiesAnyRangeAndKeepsWhatIsBeforeIt() {
        Random random = new Random(1);
        for (int round = 0; round < 3000; round++) {
            int length = random.nextInt(50);
            int from = random.nextInt(10);
            int at = random.nextInt(10);
            byte[] source = new byte[from + length + random.nextInt(40)];
            byte[] target = new byte[at + length + random.nextInt(40)];
            random.nextBytes(source);
            random.nextBytes(target);
            byte[] expected = Arrays.copyOf(target, at + length);
            System.arraycopy(source, from, expected, at, length);

            ShortBytes.copy(source, from, target, at, length);

            assertThat(Arrays.copyOf(target, at + length)).as("round %d", round).isEqualTo(expected);
        }
    }
}
