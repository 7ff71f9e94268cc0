package io.millrace.values.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ip.IpAddress;
import io.millrace.values.type.ip.IpType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The short ways in which casts read a whole text give what the general readers, or the JDK, give. */
class WholeTextTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = 2000;
    private static final String NO_VALUE = "no value";

    private final Random random = new Random(SEED);

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String damaged(String text) {
        int at = random.nextInt(text.length());
        return random.nextInt(3) > 0 ? text
                : text.substring(0, at) + any("", "0", "9", "-", "+", ".", ":", "g", "é")
                        + text.substring(at + random.nextInt(2));
    }

    private static String shown(ValueText values, ColumnBuilder read) {
        ByteSink out = new ByteSink(0);
        values.write(read.build(), 0, out);
        return out.copyString();
    }

    /** The text stands between digits, which must not be read. */
    private static String cast(ValueText values, String text) {
        byte[] bytes = ByteText.encode("1" + text + "1");
        ColumnBuilder tried = values.type().newBuilder(1);
        if (!values.tryParse(bytes, 1, bytes.length - 1, tried)) {
            assertThat(tried.rowCount()).isZero();
            assertThatThrownBy(() -> values.parse(bytes, 1, bytes.length - 1, tried)).isInstanceOf(UserException.class);
            return NO_VALUE;
        }
        ColumnBuilder parsed = values.type().newBuilder(1);
        values.parse(bytes, 1, bytes.length - 1, parsed);
        assertThat(shown(values, parsed)).isEqualTo(shown(values, tried));
        return shown(values, tried);
    }

    private static ValueText values(String type, boolean isExact) {
        return new ValueText(DataTypes.parse(type), FormatSettings.defaults(ZoneOffset.UTC), isExact);
    }

    private static void assertReadsAsInAField(ValueText values, String text) {
        byte[] bytes = ByteText.encode(text);
        ColumnBuilder out = values.type().newBuilder(1);
        boolean isValue = values.tryParseStart(bytes, 0, bytes.length, out);
        assertThat(cast(values, text)).as("seed %d: %s as %s", SEED, text, values.type().text())
                .isEqualTo(isValue ? shown(values, out) : NO_VALUE);
    }

    @Test
    void integers() {
        for (String type : List.of("Int8", "UInt8", "Int32", "UInt32", "Int64", "UInt64")) {
            for (ValueText values : List.of(values(type, true), values(type, false))) {
                for (int round = 0; round < ROUNDS / 5; round++) {
                    long edge = random.nextBoolean() ? 1L << random.nextInt(Long.SIZE)
                            : 1L << 8 * random.nextInt(1, 5) - random.nextInt(2);
                    String text = any("", "", "-", "+") + any("", "", "000")
                            + Long.toUnsignedString(edge + random.nextInt(-1, 2));
                    assertReadsAsInAField(values, text);
                    assertThat(cast(values, text + any(".5", "x", "-", " "))).isEqualTo(NO_VALUE);
                }
            }
        }
    }

    @Test
    void floats() {
        ValueText values = values("Float64", true);
        for (int round = 0; round < ROUNDS / 5; round++) {
            String text = any("", "-", "+")
                    + any("0", "1.5", ".5", "7.", "1e3", "inf", "Infinity", "NaN", "N/A", "e", "");
            assertReadsAsInAField(values, text);
            assertThat(cast(values, text + "x")).isEqualTo(NO_VALUE);
        }
    }

    @Test
    void dates() {
        for (ValueText values : List.of(values("Date", true), values("Date32", true))) {
            for (int round = 0; round < ROUNDS; round++) {
                assertReadsAsInAField(values,
                        any("0000", "1899", "1970", "2024", "2100", "2149", "2300", "20x4") + any("-", "-", "/")
                                + any("00", "02", "06", "12", "13") + any("-", "-", ".")
                                + any("00", "01", "07", "29", "31", "32"));
            }
        }
    }

    @Test
    void uuids() {
        ValueText values = values("UUID", true);
        for (int round = 0; round < ROUNDS; round++) {
            String id = new UUID(random.nextLong(), random.nextLong()).toString();
            String text = damaged(any(id, id.toUpperCase(Locale.ROOT), id.replace("-", "")));
            String dashed = text.replaceFirst("^(\\w{8})(\\w{4})(\\w{4})(\\w{4})(\\w{12})$", "$1-$2-$3-$4-$5");

            assertThat(cast(values, text)).as("seed %d: %s", SEED, text)
                    .isEqualTo(dashed.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}")
                            ? dashed.toLowerCase(Locale.ROOT)
                            : NO_VALUE);
        }
    }

    @Test
    void addressesOfVersion4() {
        ValueText values = values("IPv4", true);
        for (int round = 0; round < ROUNDS; round++) {
            String text = damaged(Stream.generate(() -> any("0", "7", "10", "99", "007", "0255", "200", "255"))
                    .limit(4)
                    .collect(Collectors.joining(".")));
            boolean isAddress = text.matches("\\d{1,4}(\\.\\d{1,4}){3}")
                    && Stream.of(text.split("\\.")).allMatch(octet -> Integer.parseInt(octet) < 256);

            assertThat(cast(values, text)).as("seed %d: %s", SEED, text)
                    .isEqualTo(isAddress ? text.replaceAll("\\b0+(?=\\d)", "") : NO_VALUE);
        }
    }

    @Test
    void addressesOfVersion6() {
        IpAddress address = new IpAddress();
        for (int round = 0; round < ROUNDS; round++) {
            List<String> groups = Stream.generate(() -> any("0", "1", "ab", "FfFe", "0db8")).limit(8).toList();
            int gap = random.nextInt(6);
            String text = any(String.join(":", groups), String.join(":", groups.subList(0, 6)) + ":1.22.0.255",
                    String.join(":", groups.subList(0, gap)) + "::"
                            + String.join(":", groups.subList(random.nextInt(gap + 1, 9), 8)));
            ByteBuffer expected = ByteBuffer.wrap(InetAddress.ofLiteral(text).getAddress());

            assertThat(address.parse(IpType.IPV6, ByteText.encode(text), 0, text.length())).isEqualTo(text.length());
            assertThat(List.of(address.highBits(), address.lowBits())).as("seed %d: %s", SEED, text)
                    .containsExactly(expected.getLong(), expected.getLong());
        }
    }

    @Test
    void wideDecimals() {
        for (int round = 0; round < ROUNDS / 10; round++) {
            int scale = random.nextInt(20);
            ValueText values = values(any("Decimal128(", "Decimal256(") + scale + ")", true);
            for (int i = 0; i < 10; i++) {
                BigDecimal number = new BigDecimal(new BigInteger(random.nextInt(1, 60), random), random.nextInt(22))
                        .add(BigDecimal.valueOf(random.nextInt(-999, 999)));

                assertThat(cast(values, number.toPlainString())).as("seed %d: %s at scale %d", SEED, number, scale)
                        .isEqualTo(number.setScale(scale, RoundingMode.DOWN).stripTrailingZeros().toPlainString());
            }
        }
    }
}
