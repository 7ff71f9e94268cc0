package io.millrace.values.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

final class SkipBalancedTest {
    private static final byte[] BYTES = "{}}[]]\"\"\"\\|z!#aaaaaaaaaaaa\u00fb\u00a2"
            .getBytes(StandardCharsets.ISO_8859_1);

    private static String outcome(IntSupplier skip) {
        try {
            return Integer.toString(skip.getAsInt());
        } catch (ParseFailure e) {
            return e.code() + e.getMessage();
        }
    }

    @Test
    void wordsGiveWhatBytesGive() {
        Random random = new Random(90);
        for (int round = 0; round < 50_000; round++) {
            byte[] text = new byte[1 + random.nextInt(70)];
            for (int i = 0; i < text.length; i++) {
                text[i] = BYTES[random.nextInt(BYTES.length)];
            }
            char open = random.nextBoolean() ? '{' : '[';
            char close = (char) (open + 2);
            int from = random.nextInt(Math.min(4, text.length));
            int end = random.nextInt(from, text.length) + 1;
            text[from] = (byte) open;
            assertThat(outcome(() -> JsonScan.skipBalanced(open, close, text, from, end)))
                    .isEqualTo(outcome(() -> JsonScan.skipBalancedByBytes(open, close, text, from, end)));
        }
    }
}
