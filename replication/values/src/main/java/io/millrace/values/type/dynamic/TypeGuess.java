package io.millrace.values.type.dynamic;

import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Infers the types of values on a tape. So that nothing is allocated, a guess is an int: a bit for each kind of value found at the
 * bottom, plus {@link #ARRAY} for each array around them. Owned by one thread.
 */
final class TypeGuess {
    static final int NULL = 1;
    static final int BOOL = 1 << 1;
    static final int NATURAL = 1 << 2;
    static final int NEGATIVE = 1 << 3;
    /** Above the range of Int64. */
    static final int HUGE = 1 << 4;
    static final int FLOAT = 1 << 5;
    static final int DATE = 1 << 6;
    /** Outside the range of DateTime. */
    static final int FAR_DATE = 1 << 7;
    static final int TIME = 1 << 8;
    static final int PRECISE_TIME = 1 << 9;
    static final int STRING = 1 << 10;
    static final int OBJECT = 1 << 11;
    static final int MIXED = 1 << 12;
    static final int ARRAY = 1 << 16;

    private static final int KINDS = ARRAY - 1 - NULL;
    private static final int TIMES = DATE | FAR_DATE | TIME | PRECISE_TIME;
    private static final Pattern QUOTED_NUMBER = Pattern.compile("[-+]?\\d{1,300}(\\.\\d*)?");
    private static final byte[] MAX_UNSIGNED = Long.toUnsignedString(-1).getBytes(StandardCharsets.US_ASCII);

    /** The types at the bottom, each with the kinds that it holds. The first that fits is taken. */
    @SuppressWarnings("ImmutableEnumChecker") // nobody writes to a code
    enum Bottom {
        BOOLEAN(BOOL, BoolType.BOOL),
        INT64(BOOL | NATURAL | NEGATIVE, NumberType.INT64),
        UINT64(BOOL | NATURAL | HUGE, NumberType.UINT64),
        FLOAT64(BOOL | NATURAL | NEGATIVE | HUGE | FLOAT, NumberType.FLOAT64),
        DAY(DATE | FAR_DATE, DateType.DATE),
        SECOND(DATE | TIME, new DateTimeType(null)),
        NANOSECOND(TIMES, new DateTime64Type(9, null)),
        TEXT(BOOL | TIMES | STRING, StringType.STRING),
        JSON(OBJECT, JsonType.JSON),
        DYNAMIC(KINDS, DynamicType.DYNAMIC);

        private static final Bottom[] ALL = values();

        private final int kinds;
        final byte[] code;

        Bottom(int kinds, DataType type) {
            this.kinds = kinds;
            this.code = TypeCodes.of(type);
        }

        static Bottom of(int guess) {
            int found = guess & KINDS;
            if (found == 0 || found == STRING) {
                return TEXT;
            }
            int i = 0;
            while ((found & ~ALL[i].kinds) != 0) {
                i++;
            }
            // Integers alone never become floats: they would lose digits.
            return ALL[i] == FLOAT64 && (found & FLOAT) == 0 ? DYNAMIC : ALL[i];
        }
    }

    private final JsonTape tape;
    final TimeGuess time;
    /** The last integer or Bool that was looked at. */
    long integer;
    private boolean readsQuotedNumbers;

    TypeGuess(JsonTape tape, ReadContext context) {
        this.tape = tape;
        this.time = new TimeGuess(context);
        this.readsQuotedNumbers = context.settings.isOn(FormatSetting.INPUT_FORMAT_JSON_TRY_INFER_NUMBERS_FROM_STRINGS);
    }

    /** A string or a Bool is left loaded on the tape. */
    int of(int node) {
        return switch (tape.kind(node)) {
            case NULL -> NULL;
            case OBJECT -> OBJECT;
            case ARRAY -> readsQuotedNumbers ? arrayWithQuotedNumbers(node) : array(node);
            case NUMBER -> number(node);
            case BOOLEAN -> {
                tape.load(node);
                integer = tape.text[tape.textFrom] == 't' ? 1 : 0;
                yield BOOL;
            }
            case STRING -> {
                tape.load(node);
                int number = readsQuotedNumbers ? quotedNumber() : STRING;
                yield number == STRING ? time.read(tape.text, tape.textFrom, tape.textEnd) : number;
            }
        };
    }

    /** The kind of number that the loaded string spells, or else {@link #STRING}. */
    private int quotedNumber() {
        String text = new String(tape.text, tape.textFrom, tape.textEnd - tape.textFrom, StandardCharsets.ISO_8859_1);
        if (!QUOTED_NUMBER.matcher(text).matches()) {
            return STRING;
        }
        if (text.contains(".")) {
            return FLOAT;
        }
        BigInteger whole = new BigInteger(text);
        integer = whole.longValue();
        if (whole.bitLength() < Long.SIZE) {
            return integer < 0 ? NEGATIVE : NATURAL;
        }
        return whole.signum() > 0 && whole.bitLength() == Long.SIZE ? HUGE : FLOAT;
    }

    /** Quoted numbers beside other strings stay strings. */
    private int arrayWithQuotedNumbers(int node) {
        int guess = array(node);
        if ((guess & MIXED) == 0) {
            return guess;
        }
        readsQuotedNumbers = false;
        try {
            int asStrings = array(node);
            return (asStrings & MIXED) == 0 ? asStrings : guess;
        } finally {
            readsQuotedNumbers = true;
        }
    }

    private int number(int node) {
        byte[] b = tape.bytes;
        boolean isNegative = b[tape.from(node)] == '-';
        int from = tape.from(node) + (isNegative ? 1 : 0);
        int end = tape.end(node);
        long magnitude = 0;
        for (int p = from; p < end; p++) {
            if (!JsonScan.isDigit(b[p])) {
                return FLOAT;
            }
            magnitude = magnitude * 10 + (b[p] - '0');
        }
        integer = isNegative ? -magnitude : magnitude;
        int most = MAX_UNSIGNED.length;
        if (end - from > most || end - from == most && Arrays.compare(b, from, end, MAX_UNSIGNED, 0, most) > 0
                || isNegative && integer > 0) {
            throw tape.refuse(node, "does not fit in 64 bits");
        }
        return integer >= 0 ? NATURAL : isNegative ? NEGATIVE : HUGE;
    }

    private int array(int node) {
        int common = 0;
        for (int child = node + 1; child < tape.next(node); child = tape.next(child)) {
            int guess = of(child);
            if (guess / ARRAY == common / ARRAY) {
                common |= guess;
            } else if ((Math.min(guess, common) & KINDS) == 0) {
                common = Math.max(guess, common); // null and [] fit into any deeper array
            } else {
                return ARRAY | MIXED;
            }
        }
        return (common & MIXED) == 0 && Bottom.of(common) == Bottom.DYNAMIC ? ARRAY | MIXED : common + ARRAY;
    }
}
