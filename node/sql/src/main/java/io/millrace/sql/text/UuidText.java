package io.millrace.sql.text;

/** UUIDs: two little-endian longs, high first, as {@code xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx}. */
public final class UuidText {
    private static final String HEX = "0123456789abcdef";

    private UuidText() {}

    public static void print(TextBuffer out, byte[] bytes, int from) {
        for (int i = 0; i < 16; i++) {
            if (i == 4 || i == 6 || i == 8 || i == 10) {
                out.put('-');
            }
            int b = bytes[from + (i < 8 ? 7 - i : 23 - i)] & 0xFF;
            out.put(HEX.charAt(b >> 4));
            out.put(HEX.charAt(b & 15));
        }
    }
}
