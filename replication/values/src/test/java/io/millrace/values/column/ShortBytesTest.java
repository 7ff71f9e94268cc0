package io.millrace.values.column;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShortBytesTest {
    @Test
    void comparesAndHashesEveryByteOfARangeAndNoOther() {
        Random random = new Random(1);
        for (int length = 0; length < 70; length++) {
            for (int room : new int[] {0, 3, 40}) {
                byte[] a = new byte[length + room];
                byte[] b = new byte[5 + length + 40 - room];
                random.nextBytes(a);
                random.nextBytes(b);
                System.arraycopy(a, 0, b, 5, length);
                int hash = ShortBytes.hash(a, 0, length);

                assertThat(ShortBytes.equal(a, 0, b, 5, length)).isTrue();
                assertThat(ShortBytes.hash(b, 5, length)).isEqualTo(hash);
                for (int i = 0; i < length; i++) {
                    byte[] other = b.clone();
                    other[5 + i] ^= (byte) (1 << random.nextInt(8));

                    assertThat(ShortBytes.equal(a, 0, other, 5, length)).as("byte %d of %d", i, length).isFalse();
                    assertThat(ShortBytes.hash(other, 5, length)).as("byte %d of %d", i, length).isNotEqualTo(hash);
                }
            }
        }
    }

    /** Tables take the low bits of a hash for the slot. */
    @ParameterizedTest
    @ValueSource(strings = {"%d", "user-%d", "%d, and a long text that is always the same", "a/long/path/of/%08d"})
    void hashesSimilarTextsToDifferentSlots(String pattern) {
        long slotCount = IntStream.range(0, 4096)
                .mapToObj(i -> pattern.formatted(i).getBytes(StandardCharsets.UTF_8))
                .map(text -> ShortBytes.hash(text, 0, text.length) & 16_383)
                .distinct()
                .count();

        assertThat(slotCount).as("random slots give 3,624").isGreaterThan(3400);
    }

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
