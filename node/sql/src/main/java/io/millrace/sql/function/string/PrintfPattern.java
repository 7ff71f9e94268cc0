package io.millrace.sql.function.string;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** C's printf, for one value per part. Immutable. */
record PrintfPattern(String text, List<Part> parts) {
    private static final Pattern PART = Pattern
            .compile("%([-+ #0]*)(\\d*)(?:\\.(\\d*))?(?:hh|h|ll|l|j|z|t|L)?([a-zA-Z%]?)");

    PrintfPattern {
        parts = List.copyOf(parts);
    }

    /** What a conversion takes. */
    enum Kind {
        INTEGER, FLOAT, STRING
    }

    /** @param conversion its letter; 0 for {@code flags} as plain text */
    record Part(String flags, int width, int precision, char conversion) {

        boolean isText() {
            return conversion == 0;
        }

        Kind kind() {
            return "diuoxXc".indexOf(conversion) >= 0 ? Kind.INTEGER : conversion == 's' ? Kind.STRING : Kind.FLOAT;
        }

        private boolean has(char flag) {
            return flags.indexOf(flag) >= 0;
        }

        String format(long value) {
            if (conversion == 'c') {
                return padded("", String.valueOf((char) (value & 0xFF)), false);
            }
            boolean signed = conversion == 'd' || conversion == 'i';
            String digits = switch (conversion) {
                case 'o' -> (has('#') ? "0" : "") + Long.toOctalString(value);
                case 'x' -> (has('#') && value != 0 ? "0x" : "") + Long.toHexString(value);
                case 'X' -> (has('#') && value != 0 ? "0X" : "") + Long.toHexString(value).toUpperCase(Locale.ROOT);
                default -> signed && value >= 0 ? Long.toString(value)
                        : signed ? Long.toString(value).substring(1) : Long.toUnsignedString(value);
            };
            digits = "0".repeat(Math.max(0, precision - digits.length())) + digits;
            return padded(signed ? sign(value < 0) : "", digits, precision < 0);
        }

        String format(double value) {
            String sign = sign(value < 0 || Double.doubleToRawLongBits(value) == Long.MIN_VALUE);
            double magnitude = Math.abs(value);
            if (Double.isNaN(value) || Double.isInfinite(value)) {
                String word = Double.isNaN(value) ? "nan" : "inf";
                return padded(sign, Character.isUpperCase(conversion) ? word.toUpperCase(Locale.ROOT) : word, false);
            }
            int digits = precision < 0 ? 6 : precision;
            String text = switch (Character.toLowerCase(conversion)) {
                case 'f' -> String.format(Locale.ROOT, "%." + digits + "f", magnitude);
                case 'e' -> String.format(Locale.ROOT, "%." + digits + "e", magnitude);
                case 'g' -> general(magnitude, Math.max(1, digits));
                default -> Double.toHexString(magnitude).replace(".0p", "p").replaceFirst("p(?!-)", "p+");
            };
            return padded(sign, Character.isUpperCase(conversion) ? text.toUpperCase(Locale.ROOT) : text, true);
        }

        /** The shorter of the other two, without zeros at its end. */
        private String general(double value, int digits) {
            String scientific = String.format(Locale.ROOT, "%." + (digits - 1) + "e", value);
            int e = scientific.indexOf('e');
            int exponent = value == 0 ? 0 : Integer.parseInt(scientific.substring(e + 1));
            boolean plain = exponent >= -4 && exponent < digits;
            String text = plain ? String.format(Locale.ROOT, "%." + (digits - 1 - exponent) + "f", value)
                    : scientific.substring(0, e);
            if (!has('#') && text.indexOf('.') >= 0) {
                text = text.replaceFirst("\\.?0+$", "");
            }
            return plain ? text : text + scientific.substring(e);
        }

        /** One char per byte. */
        String format(String value) {
            return padded("", precision >= 0 && precision < value.length() ? value.substring(0, precision) : value,
                    false);
        }

        private String sign(boolean negative) {
            return negative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
        }

        private String padded(String sign, String body, boolean zeros) {
            int missing = Math.max(0, width - sign.length() - body.length());
            if (has('-')) {
                return sign + body + " ".repeat(missing);
            }
            return zeros && has('0') ? sign + "0".repeat(missing) + body : " ".repeat(missing) + sign + body;
        }
    }

    /** @throws UserException BAD_ARGUMENTS (36) */
    static PrintfPattern of(String text) {
        List<Part> parts = new ArrayList<>();
        Matcher m = PART.matcher(text);
        int at = 0;
        while (m.find()) {
            literal(text.substring(at, m.start()), parts);
            at = m.end();
            String letter = m.group(4);
            if (letter.equals("%")) {
                literal("%", parts);
            } else if (letter.isEmpty() || "diuoxXceEfFgGaAs".indexOf(letter.charAt(0)) < 0) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Bad format " + m.group() + " in function printf, reason: invalid format string");
            } else {
                parts.add(new Part(m.group(1), number(m.group(2), 0, text), number(m.group(3), -1, text),
                        letter.charAt(0)));
            }
        }
        literal(text.substring(at), parts);
        return new PrintfPattern(text, parts);
    }

    private static void literal(String text, List<Part> parts) {
        if (!text.isEmpty()) {
            parts.add(new Part(text, 0, -1, (char) 0));
        }
    }

    private static int number(@org.jspecify.annotations.Nullable String digits, int missing, String text) {
        if (digits == null) {
            return missing;
        }
        if (digits.length() > 4) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A width of " + digits + " in format " + text + " of function printf is too large");
        }
        return digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    List<Part> conversions() {
        return parts.stream().filter(p -> !p.isText()).toList();
    }
}
