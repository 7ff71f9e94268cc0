package io.millrace.values.column;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteTextTest {
    private static final long SEED = Long.getLong("seed", 1);
    /** Among them those of U+FFFD, of surrogates, and of U+10080, whose second char looks like a stray byte. */
    private static final byte[] BYTES = HexFormat.of().parseHex("003f61c3a9efbfbdedb280f0908280ff");

    @Test
    void anyBytesComeBack() {
        Random random = new Random(SEED);
        for (int round = 0; round < 20_000; round++) {
            int from = random.nextInt(BYTES.length);
            byte[] bytes = Arrays.copyOfRange(BYTES, from, random.nextInt(from, BYTES.length + 1));
            if (bytes.length > 0 && random.nextBoolean()) {
                bytes[random.nextInt(bytes.length)] = BYTES[random.nextInt(BYTES.length)];
            }
            String text = ByteText.decode(bytes);
            byte[] repaired = new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);

            assertThat(ByteText.encode(text)).as("seed %d", SEED).isEqualTo(bytes);
            assertThat(ByteText.isUtf8(text)).as("seed %d", SEED).isEqualTo(Arrays.equals(repaired, bytes));
        }
    }
}
