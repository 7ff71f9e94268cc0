package io.millrace.formats.debezium;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.ValueText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each shortcut gives what the plain way gives. */
final class DecoderShortcutsTest {
    private static final FormatSettings SETTINGS = DebeziumDecoder.strict(FormatSettings.defaults(ZoneOffset.UTC));

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void digitsAreReadAsTheJdkReadsThem() {
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = new byte[random.nextInt(1, 30)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) (random.nextInt(20) == 0 ? random.nextInt(256) : '0' + random.nextInt(10));
            }
            int from = random.nextInt(bytes.length);
            int end = random.nextInt(from, bytes.length + 1);
            String text = new String(bytes, from, end - from, ISO_8859_1);
            assertThat(DecimalDigits.valueOf(bytes, from, end)).as(text)
                    .isEqualTo(text.matches("[0-9]{1,18}") ? Long.parseLong(text) : DecimalDigits.NONE);
        }
    }

    /** Long runs of like objects let it make a pattern, which the changed ones then meet. */
    @Test
    void anObjectLikeAnEarlierOneHasTheMembersThatANewReaderFinds() {
        String usual = "{'v1':'3.7','ts': 1790000000000,'s':'[\\'20\\',\\u0031]','n':-1.5e3,'o':{'k2':[7]},'x':null}"
                .replace('\'', '"');
        JsonMembers used = new JsonMembers();
        for (int round = 0; round < 3_000; round++) {
            byte[] bytes = (" ".repeat(round % 3) + usual).getBytes(ISO_8859_1);
            for (int i = 0; i < JsonMembers.MISSES_PER_PATTERN; i++) {
                var _ = used.read(bytes, round % 3, bytes.length);
            }
            byte[] changed = usual.getBytes(ISO_8859_1);
            changed[random.nextInt(changed.length)] = (byte) "0123456789/:,\"\\}e\u00b1".charAt(random.nextInt(18));
            int end = changed.length - random.nextInt(10) / 9;
            assertThat(members(used, changed, 0, end)).as(new String(changed, ISO_8859_1))
                    .isEqualTo(members(new JsonMembers(), changed, 0, end));
            assertThat(members(used, bytes, round % 3, bytes.length))
                    .isEqualTo(members(new JsonMembers(), bytes, round % 3, bytes.length));
        }
    }

    private static String members(JsonMembers reader, byte[] bytes, int from, int end) {
        try {
            int after = reader.read(bytes, from, end);
            return after + " " + reader.names()
                    + IntStream.range(0, reader.names().size()).mapToObj(reader::json).toList();
        } catch (ParseFailure _) {
            return "broken";
        }
    }

    @Test
    void aWholeNumberIsStoredOnlyIfItFits() {
        for (int round = 0; round < 5_000; round++) {
            int bits = Byte.SIZE << random.nextInt(4);
            boolean isSigned = random.nextBoolean();
            BigInteger number = nearPowerOf(2, 66);
            boolean fits = isSigned ? number.bitLength() < bits : number.signum() >= 0 && number.bitLength() <= bits;
            assertThat(stored("Nullable(" + (isSigned ? "Int" : "UInt") + bits + ")", number.toString()))
                    .isEqualTo(fits ? number.toString() : "refused");
        }
    }

    @Test
    void aDecimalIsStoredOnlyIfItFits() {
        for (int round = 0; round < 5_000; round++) {
            int precision = random.nextInt(2, 19);
            BigDecimal number = new BigDecimal(random.nextBoolean() ? nearPowerOf(10, 19) : nearPowerOf(2, 66), 2);
            String base64 = Base64.getEncoder().encodeToString(number.unscaledValue().toByteArray());
            assertThat(stored("Decimal(" + precision + ", 2)", '"' + base64 + '"')).as(base64)
                    .isEqualTo(
                            number.precision() <= precision ? number.stripTrailingZeros().toPlainString() : "refused");
        }
        for (String broken : List.of("A===", "A=AA", "AA!A", "====", "AAAAAA=A")) {
            assertThat(stored("Decimal(18, 2)", '"' + broken + '"')).as(broken).isEqualTo("refused");
        }
    }

    private BigInteger nearPowerOf(int base, int exponentBound) {
        BigInteger near = BigInteger.valueOf(base)
                .pow(random.nextInt(exponentBound))
                .add(BigInteger.valueOf(random.nextInt(-2, 3)));
        return random.nextInt(3) == 0 ? near.negate() : near;
    }

    private static String stored(String typeName, String json) {
        DataType type = DataTypes.parse(typeName);
        ColumnBuilder column = type.newBuilder(1);
        try {
            new ValueInput(ConnectType.impliedBy(type), new Field("x", type), SETTINGS, column)
                    .put((json + ",        ").getBytes(ISO_8859_1), 0, json.length());
        } catch (UserException _) {
            return "refused";
        }
        ByteSink text = new ByteSink(32);
        new ValueText(type, SETTINGS).writeLiteral(column.build(), 0, text);
        return text.copyString();
    }
}
