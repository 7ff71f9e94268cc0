package io.millrace.sql.function.time;

import io.millrace.sql.time.TimeNames;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.column.ByteText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Integers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes times by a pattern such as {@code %Y-%m-%d %H:%i}. All but the fields of the time of day is the same for a whole day, and is
 * kept for the next row. Owned by one thread.
 */
final class PercentFormat {
    private static final long DAY_SECONDS = 86_400;
    private static final String CLOCK_LETTERS = "HkIhlisSfpz";
    private static final Map<Character, String> ABBREVIATIONS = Map.of('F', "%Y-%m-%d", 'D', "%m/%d/%y", 'T',
            "%H:%i:%S", 'R', "%H:%i",
            'r', "%I:%i %p");

    /** A text, and the letter of the field that follows it. The last piece has the letter {@code %} and no field. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Piece(byte[] text, char letter, boolean isOfClock) {}

    private final String pattern;
    private final int fractionDigits;
    private final Piece[] pieces;
    private final char[] clockLetters;
    /** The text of {@link #day} without the fields of the clock, and where in it each of those belongs. */
    private final ByteSink dayText = new ByteSink(64);
    private final int[] clockPlaces;
    private long day = Long.MIN_VALUE;

    /** @param pattern does not end with a single {@code %} */
    PercentFormat(String pattern, int fractionDigits) {
        this.pattern = pattern;
        this.fractionDigits = fractionDigits;
        List<Piece> parsed = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        parse(pattern, text, parsed);
        parsed.add(new Piece(ByteText.encode(text.toString()), '%', false));
        this.pieces = parsed.toArray(Piece[]::new);
        this.clockLetters = parsed.stream()
                .filter(Piece::isOfClock)
                .map(piece -> String.valueOf(piece.letter()))
                .collect(Collectors.joining())
                .toCharArray();
        this.clockPlaces = new int[clockLetters.length];
    }

    private static void parse(String pattern, StringBuilder text, List<Piece> pieces) {
        int at = 0;
        while (at < pattern.length()) {
            boolean isField = pattern.charAt(at) == '%';
            char letter = pattern.charAt(isField ? at + 1 : at);
            String fields = ABBREVIATIONS.get(letter);
            at += isField ? 2 : 1;
            if (!isField || letter == '%') {
                text.append(letter);
            } else if (fields != null) {
                parse(fields, text, pieces);
            } else {
                pieces.add(new Piece(ByteText.encode(text.toString()), letter, CLOCK_LETTERS.indexOf(letter) >= 0));
                text.setLength(0);
            }
        }
    }

    /** @throws UserException BAD_ARGUMENTS (36) for an unknown letter */
    void write(long localSeconds, long fraction, int offsetSeconds, ByteSink out) {
        long localDay = Math.floorDiv(localSeconds, DAY_SECONDS);
        if (localDay != day) {
            changeDay(localDay);
        }
        int second = (int) (localSeconds - localDay * DAY_SECONDS);
        int copied = 0;
        for (int i = 0; i < clockLetters.length; i++) {
            out.put(dayText.array(), copied, clockPlaces[i] - copied);
            copied = clockPlaces[i];
            putClockField(clockLetters[i], second, fraction, offsetSeconds, out);
        }
        out.put(dayText.array(), copied, dayText.length() - copied);
    }

    private void changeDay(long newDay) {
        day = newDay;
        dayText.clear();
        CivilDate date = CivilDate.of(day);
        int clockCount = 0;
        for (Piece piece : pieces) {
            dayText.put(piece.text());
            if (piece.isOfClock()) {
                clockPlaces[clockCount++] = dayText.length();
            } else if (piece.letter() != '%') {
                putDayField(piece.letter(), date, dayText);
            }
        }
    }

    private void putDayField(char letter, CivilDate date, ByteSink out) {
        switch (letter) {
            case 'Y' -> out.putPadded(date.year(), 4);
            case 'y' -> out.putPadded(date.year() % 100, 2);
            case 'C' -> out.putPadded(date.year() / 100, 2);
            case 'm', 'c' -> out.putPadded(date.month(), 2);
            case 'd' -> out.putPadded(date.day(), 2);
            case 'e' -> out.putLong(date.day());
            case 'M' -> out.put(TimeNames.MONTHS.get(date.month() - 1));
            case 'b' -> out.put(TimeNames.MONTHS.get(date.month() - 1).substring(0, 3));
            case 'W' -> out.put(TimeNames.DAYS.get(CivilDate.dayOfWeek(day) - 1));
            case 'a' -> out.put(TimeNames.DAYS.get(CivilDate.dayOfWeek(day) - 1).substring(0, 3));
            case 'j' -> out.putPadded(date.dayOfYear(), 3);
            case 'u' -> out.putLong(CivilDate.dayOfWeek(day));
            case 'w' -> out.putLong(CivilDate.dayOfWeek(day) % 7);
            case 'V' -> out.putPadded(TimeFunctions.isoWeek(day), 2);
            case 'G' -> out.putPadded(TimeFunctions.isoYear(day), 4);
            case 'g' -> out.putPadded(TimeFunctions.isoYear(day) % 100, 2);
            case 'Q' -> out.putLong((date.month() + 2) / 3);
            case 'n' -> out.put('\n');
            case 't' -> out.put('\t');
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Wrong syntax '" + pattern + "', unexpected symbol '" + letter + "' for function formatDateTime");
        }
    }

    private void putClockField(char letter, int second, long fraction, int offsetSeconds, ByteSink out) {
        int hour = second / 3600;
        switch (letter) {
            case 'H', 'k' -> out.putPadded(hour, 2);
            case 'I', 'h', 'l' -> out.putPadded((hour + 11) % 12 + 1L, 2);
            case 'i' -> out.putPadded(second / 60 % 60, 2);
            case 's', 'S' -> out.putPadded(second % 60, 2);
            case 'f' -> out.putPadded(fractionDigits <= 6 ? fraction * Integers.powerOfTen(6 - fractionDigits)
                    : fraction / Integers.powerOfTen(fractionDigits - 6), 6);
            case 'p' -> out.put(hour < 12 ? "AM" : "PM");
            case 'z' -> {
                out.put(offsetSeconds < 0 ? '-' : '+');
                out.putPadded(Math.abs(offsetSeconds) / 3600, 2);
                out.putPadded(Math.abs(offsetSeconds) / 60 % 60, 2);
            }
            default -> throw new IllegalArgumentException("letter=" + letter);
        }
    }
}
