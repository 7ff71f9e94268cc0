package io.millrace.formats.capnproto.schema;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The values of defaults. */
final class CapnLiterals {
    private static final Pattern NATURAL = Pattern.compile("0x(\\p{XDigit}{1,32})|(0[0-7]{0,32})|[1-9]\\d{0,32}");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|([0-7]{1,3})|(.))");

    private CapnLiterals() {}

    static CapnField.Default of(List<CapnToken> literal, CapnType type) {
        if (literal.isEmpty()) {
            return CapnField.Default.NONE;
        }
        CapnToken last = literal.getLast();
        boolean isNegative = literal.getFirst().is("-");
        return switch (type.kind()) {
            case VOID -> bits(indexIn(List.of("void"), last));
            case BOOL -> bits(indexIn(List.of("false", "true"), last));
            case ENUM -> bits(indexIn(type.enumerants(), last));
            case SIGNED, UNSIGNED -> bits(integer(last, isNegative, type));
            case FLOAT -> bits(type.bitsOf(isNegative ? -floating(last) : floating(last)));
            case TEXT, DATA -> new CapnField.Default(0,
                    literal.stream().map(CapnLiterals::bytes).collect(Collectors.joining()), false);
            // Empty brackets mean the same as no default.
            case LIST, STRUCT, GROUP, OPAQUE ->
                new CapnField.Default(0, "", literal.size() != 2 || !last.is("]") && !last.is(")"));
        };
    }

    private static CapnField.Default bits(long value) {
        return new CapnField.Default(value, "", false);
    }

    private static int indexIn(List<String> words, CapnToken token) {
        if (!words.contains(token.text())) {
            throw token.expected("one of " + words);
        }
        return words.indexOf(token.text());
    }

    static BigInteger natural(CapnToken token) {
        Matcher match = NATURAL.matcher(token.text());
        if (!match.matches()) {
            throw token.expected("a number");
        }
        return match.group(1) != null ? new BigInteger(match.group(1), 16)
                : new BigInteger(token.text(), match.group(2) != null ? 8 : 10);
    }

    private static long integer(CapnToken token, boolean isNegative, CapnType type) {
        BigInteger value = isNegative ? natural(token).negate() : natural(token);
        boolean fits = type.kind() == CapnType.Kind.SIGNED ? value.bitLength() < type.widthBits()
                : value.signum() >= 0 && value.bitLength() <= type.widthBits();
        if (!fits) {
            throw token.error(value + " is out of range of " + type.name());
        }
        return value.longValue();
    }

    private static double floating(CapnToken token) {
        if (token.is("inf") || token.is("nan")) {
            return token.is("inf") ? Double.POSITIVE_INFINITY : Double.NaN;
        }
        return token.text().matches("\\d+(?=[.eE])(\\.\\d+)?([eE][-+]?\\d+)?") ? Double.parseDouble(token.text())
                : natural(token).doubleValue();
    }

    /** One char for each byte. */
    private static String bytes(CapnToken token) {
        String text = new String(token.unquoted().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        if (!token.text().startsWith("0x")) {
            return ESCAPE.matcher(text)
                    .replaceAll(escape -> Matcher.quoteReplacement(Character.toString(unescaped(escape, token))));
        }
        String digits = text.replaceAll("\\s", "");
        if (digits.length() % 2 != 0 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw token.expected("pairs of hexadecimal digits");
        }
        return new String(HexFormat.of().parseHex(digits), StandardCharsets.ISO_8859_1);
    }

    private static int unescaped(MatchResult escape, CapnToken token) {
        if (escape.group(3) == null) {
            return escape.group(1) != null ? Integer.parseInt(escape.group(1), 16)
                    : Integer.parseInt(escape.group(2), 8) & 0xFF;
        }
        int letter = "abfnrtv\\'\"?".indexOf(escape.group(3));
        if (letter < 0) {
            throw token.error("Unknown escape sequence " + escape.group());
        }
        return "\7\b\f\n\r\t\13\\'\"?".charAt(letter);
    }
}
