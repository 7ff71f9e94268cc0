package io.millrace.api.http;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The header in which a response carries a notice (not an error), one header for each notice. Its value is UTF-8, with {@code %XX} for
 * {@code %} and for every byte that is not printable ASCII, since a notice may quote any name.
 */
public final class NoticeHeader {
    public static final String NAME = "X-Millrace-Notice";
    /** Some clients and proxies take only a few KiB of headers. */
    static final int MAX_LENGTH = 600;
    private static final String ELLIPSIS = "...";
    private static final HexFormat HEX = HexFormat.of().withUpperCase().withPrefix("%");

    private NoticeHeader() {}

    /** Truncates a long notice. */
    public static String encode(String notice) {
        StringBuilder value = new StringBuilder();
        for (int c : notice.strip().codePoints().toArray()) {
            String text = Character.toString(c);
            String next = c >= ' ' && c <= '~' && c != '%' ? text
                    : HEX.formatHex(text.getBytes(StandardCharsets.UTF_8));
            if (value.length() + next.length() > MAX_LENGTH - ELLIPSIS.length()) {
                return value + ELLIPSIS;
            }
            value.append(next);
        }
        return value.toString();
    }

    /** Fit for a terminal: control characters become {@code ?}. */
    public static String decode(String value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int at = 0;
        while (at < value.length()) {
            boolean isEscape = value.charAt(at) == '%' && at + 2 < value.length()
                    && HexFormat.isHexDigit(value.charAt(at + 1)) && HexFormat.isHexDigit(value.charAt(at + 2));
            bytes.write(isEscape ? HexFormat.fromHexDigits(value, at + 1, at + 3) : value.charAt(at));
            at += isEscape ? 3 : 1;
        }
        return bytes.toString(StandardCharsets.UTF_8).replaceAll("\\p{Cc}", "?");
    }
}
