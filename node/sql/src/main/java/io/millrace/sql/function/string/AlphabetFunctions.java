package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Bytes in other alphabets: Base32, Base58, Base64 for URLs, binary digits, XML entities and MAC addresses. */
public final class AlphabetFunctions implements FunctionFamily {
    private static final String BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final String BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    private static final String BASE64_URL = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final String ESCAPED = "<>&\"'";
    private static final List<String> ENTITIES = List.of("&lt;", "&gt;", "&amp;", "&quot;", "&apos;");
    /** For each byte, its place in {@link #ESCAPED}, or -1. */
    private static final int[] ENTITY_NUMBERS = IntStream.range(0, 256).map(ESCAPED::indexOf).toArray();
    private static final Pattern ENTITY = Pattern
            .compile(String.join("|", ENTITIES) + "|&#(\\d{1,7});|&#[xX](\\p{XDigit}{1,6});");

    private interface Decoder {
        /** Returns whether the text is valid. */
        boolean decode(byte[] b, int from, int end, ByteSink out);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        codec(r, "32",
                (b, from, end, out) -> {
                    int start = out.length();
                    encodeBits(BASE32, b, from, end, out);
                    out.repeat("=", start - out.length() & 7);
                },
                (b, from, end, out) -> (end - from) % 8 == 0
                        && decodeBits(5, letter -> BASE32.indexOf(Character.toUpperCase(letter)), b, from, end, out));
        codec(r, "64URL", (b, from, end, out) -> encodeBits(BASE64_URL, b, from, end, out),
                (b, from, end, out) -> decodeBits(6,
                        letter -> BASE64_URL.indexOf(letter == '+' ? '-' : letter == '/' ? '_' : letter), b, from, end,
                        out));
        codec(r, "58",
                (b, from, end, out) -> rebase(end - from, i -> b[from + i] & 0xFF, 256, 58,
                        digit -> out.put(BASE58.charAt(digit))),
                (b, from, end, out) -> rebase(end - from, i -> BASE58.indexOf(b[from + i]), 58, 256, out::put));
        TextEditFunctions.map(r, "unbin", (b, from, end, out) -> {
            for (int i = from, bits = 0; i < end; i++) {
                bits = (bits << 1) | (b[i] == '0' ? 0 : 1);
                if ((end - i) % Byte.SIZE == 1) {
                    out.put(bits);
                }
            }
        }, Trait.ANY_CASE);
        TextEditFunctions.map(r, "encodeXMLComponent", (b, from, end, out) -> {
            int copied = from;
            for (int i = from; i < end; i++) {
                if (ENTITY_NUMBERS[b[i] & 0xFF] >= 0) {
                    out.put(b, copied, i - copied);
                    out.put(ENTITIES.get(ENTITY_NUMBERS[b[i] & 0xFF]));
                    copied = i + 1;
                }
            }
            out.put(b, copied, end - copied);
        });
        TextEditFunctions.map(r, "decodeXMLComponent",
                (b, from, end, out) -> SearchFunctions.put(out, ENTITY.matcher(SearchFunctions.latin1(b, from, end))
                        .replaceAll(entity -> Matcher.quoteReplacement(meaning(entity)))));
        r.add("MACNumToString", takes(NumberType.UINT64::equals),
                (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
                    LongInput in = Kernels.integers(columns, a, 0);
                    HexFormat format = HexFormat.ofDelimiter(":").withUpperCase();
                    byte[] bytes = new byte[Long.BYTES];
                    return Kernels.strings(n, (row, out) -> {
                        ByteBuffer.wrap(bytes).putLong(in.at(row));
                        out.put(format.formatHex(bytes, 2, Long.BYTES));
                    });
                }));
        mac(r, "MACStringToNum", 6);
        mac(r, "MACStringToOUI", 3);
    }

    private static void codec(FunctionRegistry.Registration r, String base, Kernels.StringToString encoder,
            Decoder decoder) {
        TextEditFunctions.map(r, "base" + base + "Encode", encoder);
        TextEditFunctions.map(r, "base" + base + "Decode", (b, from, end, out) -> {
            if (!decoder.decode(b, from, end, out)) {
                throw new UserException(ErrorCode.INCORRECT_DATA, "Function base" + base + "Decode cannot decode '"
                        + ParseFailure.shown(b, from, end, 100) + "'");
            }
        }, Trait.MAY_THROW);
        TextEditFunctions.map(r, "tryBase" + base + "Decode", (b, from, end, out) -> {
            int start = out.length();
            if (!decoder.decode(b, from, end, out)) {
                out.truncate(start);
            }
        });
    }

    private static void encodeBits(String alphabet, byte[] b, int from, int end, ByteSink out) {
        int mask = alphabet.length() - 1;
        int width = Integer.bitCount(mask);
        int bits = 0;
        int count = 0;
        for (int i = from; i < end; i++) {
            bits = (bits << Byte.SIZE) | (b[i] & 0xFF);
            for (count += Byte.SIZE; count >= width; count -= width) {
                out.put(alphabet.charAt((bits >> (count - width)) & mask));
            }
        }
        if (count > 0) {
            out.put(alphabet.charAt((bits << (width - count)) & mask));
        }
    }

    private static boolean decodeBits(int width, IntUnaryOperator digitOf, byte[] b, int from, int end, ByteSink out) {
        int padding = end;
        while (padding > from && b[padding - 1] == '=') {
            padding--;
        }
        int bits = 0;
        int count = 0;
        for (int i = from; i < padding; i++) {
            int digit = digitOf.applyAsInt(b[i]);
            if (digit < 0) {
                return false;
            }
            bits = (bits << width) | digit;
            count += width;
            if (count >= Byte.SIZE) {
                count -= Byte.SIZE;
                out.put(bits >> count);
            }
        }
        return count < width;
    }

    /** Writes a number in another base, with as many leading zeros. Returns false at a negative digit. */
    private static boolean rebase(int length, IntUnaryOperator digitAt, int fromBase, int toBase, IntConsumer out) {
        byte[] lowestFirst = new byte[Allowance.arrayLength(2L * length, 1)];
        int count = 0;
        for (int i = 0; i < length; i++) {
            int carry = digitAt.applyAsInt(i);
            if (carry < 0) {
                return false;
            }
            if (carry == 0 && count == 0) {
                out.accept(0);
            }
            if (i % 256 == 255) {
                Allowance.checkCurrent();
            }
            for (int j = 0; j < count || carry > 0; j++) {
                carry += (lowestFirst[j] & 0xFF) * fromBase;
                lowestFirst[j] = (byte) (carry % toBase);
                carry /= toBase;
                count = Math.max(count, j + 1);
            }
        }
        while (count > 0) {
            out.accept(lowestFirst[--count] & 0xFF);
        }
        return true;
    }

    private static String meaning(MatchResult entity) {
        int named = ENTITIES.indexOf(entity.group());
        if (named >= 0) {
            return ESCAPED.substring(named, named + 1);
        }
        int code = entity.group(1) != null ? Integer.parseInt(entity.group(1)) : Integer.parseInt(entity.group(2), 16);
        return Character.isValidCodePoint(code) ? SearchFunctions.latin1(Character.toString(code)) : entity.group();
    }

    /** Text that is no address gives 0. */
    private static void mac(FunctionRegistry.Registration r, String name, int byteCount) {
        int length = 3 * byteCount - 1;
        r.add(name, (a, c) -> Kernels.measureString(name, a, NumberType.UINT64, (b, from, end) -> {
            if (end - from < length || end - from > "00:00:00:00:00:00".length()) {
                return 0;
            }
            long value = 0;
            for (int i = 0; i < length; i++) {
                value = i % 3 == 2 ? value : (value << 4) | Character.digit(b[from + i], 16);
            }
            return Math.max(0, value);
        }));
    }
}
