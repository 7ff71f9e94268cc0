package io.millrace.values.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.ShortBytes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What is read and written a word at a time is what the JDK reads and writes. */
class DigitsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = 10_000;

    private final Random random = new Random(SEED);

    private static String written(Consumer<ByteSink> write) {
        ByteSink out = new ByteSink(0);
        write.accept(out);
        return out.copyString();
    }

    private long number() {
        return switch (random.nextInt(4)) {
            case 0 -> Integers.powerOfTen(random.nextInt(19)) * random.nextInt(-1, 2) - random.nextInt(2);
            case 1 -> Long.MAX_VALUE + random.nextInt(2);
            default -> random.nextLong() >> random.nextInt(Long.SIZE);
        };
    }

    @Test
    void writesNumbers() {
        for (int round = 0; round < ROUNDS; round++) {
            long value = number();
            int scale = random.nextInt(19);
            BigDecimal decimal = BigDecimal.valueOf(value, scale);

            assertThat(written(out -> out.putLong(value))).isEqualTo(Long.toString(value));
            assertThat(written(out -> out.putUnsigned(value))).isEqualTo(Long.toUnsignedString(value));
            assertThat(written(out -> out.putPadded(value >>> 1, scale)))
                    .isEqualTo(String.format(Locale.ROOT, "%019d", value >>> 1).substring(19 - scale));
            assertThat(written(out -> out.putDecimal(value, scale, true))).isEqualTo(decimal.toPlainString());
            assertThat(written(out -> out.putDecimal(value, scale, false)))
                    .isEqualTo(decimal.stripTrailingZeros().toPlainString());
            assertThat(written(out -> out.putWord(Digits.hexWord((int) value, 'a'), 8)))
                    .isEqualTo(HexFormat.of().toHexDigits((int) value));
        }
    }

    @Test
    void writesTheShortestDigitsOfFloats() {
        for (int round = 0; round < ROUNDS; round++) {
            double value = number() / Math.pow(10, random.nextInt(9));
            if (Math.abs(value) >= 1e-6) {
                assertThat(written(out -> FloatText.write(value, out)))
                        .isEqualTo(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
            }
        }
    }

    @Test
    void readsOnlyDigitsAndOnlyInTheRange() {
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = ByteText
                    .encode(random.nextBoolean() ? Long.toString(number()) : Long.toHexString(number()) + "AF");
            if (random.nextInt(3) == 0) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            int from = random.nextInt(bytes.length);
            int end = random.nextInt(from, bytes.length + 1);
            String text = new String(bytes, from, end - from, StandardCharsets.ISO_8859_1);

            assertThat(Digits.parse(bytes, from, end)).as("seed %d: %s", SEED, text)
                    .isEqualTo(text.matches("[0-9]{1,16}") ? Long.parseLong(text) : -1);
            assertThat(Digits.hexValue(ShortBytes.wordAt(bytes, from, end))).as("seed %d: %s", SEED, text)
                    .isEqualTo(text.matches("(?s)\\p{XDigit}{8}.*") ? Long.parseLong(text, 0, 8, 16) : -1);
        }
    }

    @Test
    void escapesEachByteOfJsonAsItWouldAlone() {
        for (int round = 0; round < ROUNDS / 10; round++) {
            byte[] bytes = new byte[random.nextInt(30)];
            StringBuilder expected = new StringBuilder();
            for (int i = 0; i < bytes.length; i++) {
                char c = (char) (random.nextInt(4) == 0 ? random.nextInt(0x80) : 'a');
                bytes[i] = (byte) c;
                int named = "\b\f\n\r\t\"\\/".indexOf(c);
                expected.append(named >= 0 ? "\\" + "bfnrt\"\\/".charAt(named)
                        : c < ' ' ? String.format(Locale.ROOT, "\\u%04X", (int) c) : c);
            }

            assertThat(written(out -> TextEscapes.json(bytes, 0, bytes.length, true, true, out)))
                    .isEqualTo("\"" + expected + "\"");
        }
    }
}
