package io.millrace.formats.debezium;

import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonScan;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;

/** Reads the ISO texts that Debezium sends for instants. Pure. */
final class IsoTimes {
    private static final byte[] USUAL = "0000-00-00T00:00:00".getBytes(StandardCharsets.US_ASCII);
    /** Added to a byte's difference from the usual one, it passes 127 if that is more than 9 for a digit, or more than 0. */
    private static final byte[] ROOM = USUAL.clone();
    private static final long DAY_SECONDS = 86_400;

    static {
        for (int i = 0; i < ROOM.length; i++) {
            ROOM[i] = (byte) (USUAL[i] == '0' ? 127 - 9 : 127);
        }
    }

    private IsoTimes() {}

    /**
     * Ticks of 10^-scale seconds since 1970. Infinity, and what 64 bits cannot hold, give the nearest number.
     *
     * @throws DateTimeException it is no such text
     */
    static long ticks(byte[] b, int from, int end, int scale) {
        if (isUsual(b, from, end)) {
            long seconds = LocalDate.of(number(b, from, 4), number(b, from + 5, 2), number(b, from + 8, 2)).toEpochDay()
                    * DAY_SECONDS
                    + LocalTime.of(number(b, from + 11, 2), number(b, from + 14, 2), number(b, from + 17, 2))
                            .toSecondOfDay();
            int digits = Math.clamp(end - from - USUAL.length - 2L, 0, scale);
            return ticks(seconds, number(b, from + USUAL.length + 1, digits) * Integers.powerOfTen(scale - digits),
                    scale);
        }
        String text = new String(b, from, end - from, StandardCharsets.ISO_8859_1);
        if (text.matches("[+-]?infinity")) {
            return text.startsWith("-") ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        OffsetDateTime time = OffsetDateTime.parse(text);
        return ticks(time.toEpochSecond(), time.getNano() / Integers.powerOfTen(9 - scale), scale);
    }

    private static long ticks(long seconds, long fraction, int scale) {
        long perSecond = Integers.powerOfTen(scale);
        long most = Long.MAX_VALUE / perSecond - 1;
        return seconds > most ? Long.MAX_VALUE : seconds < -most ? Long.MIN_VALUE : seconds * perSecond + fraction;
    }

    /** In UTC, with a year of four digits, and with or without a fraction. */
    private static boolean isUsual(byte[] b, int from, int end) {
        if (end - from <= USUAL.length || b[end - 1] != 'Z') {
            return false;
        }
        boolean isUsual = bytesAre(b, from, 0) && bytesAre(b, from, Long.BYTES)
                && bytesAre(b, from, USUAL.length - Long.BYTES)
                && (end - from == USUAL.length + 1 || b[from + USUAL.length] == '.');
        for (int p = from + USUAL.length + 1; p < end - 1; p++) {
            isUsual &= JsonScan.isDigit(b[p]);
        }
        return isUsual;
    }

    /** Whether eight bytes have digits where {@link #USUAL} has, and its other signs. */
    private static boolean bytesAre(byte[] b, int from, int at) {
        long usual = (long) JsonScan.LONGS.get(USUAL, at);
        long differences = (long) JsonScan.LONGS.get(b, from + at) ^ usual;
        return (((differences + (long) JsonScan.LONGS.get(ROOM, at)) | differences) & 0x8080808080808080L) == 0;
    }

    private static int number(byte[] b, int from, int digits) {
        int value = 0;
        for (int p = from; p < from + digits; p++) {
            value = value * 10 + b[p] - '0';
        }
        return value;
    }
}
