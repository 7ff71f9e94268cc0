package io.millrace.formats.infer;

import io.millrace.formats.infer.Guess.Kind;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.TimeGuess;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Recognizes numbers, dates and times in text. Owned by one thread. */
final class ScalarGuesser {
    private static final int SAFE_DIGITS = 18;
    private static final int MAX_DIGITS = 20;

    private final ReadContext context;
    private final TimeGuess times;
    private final boolean findsIntegers;
    private final boolean takesExponents;
    private final Map<DataType, Trial> trials = new HashMap<>();

    private record Trial(ValueReader reader, ColumnBuilder values) {}

    ScalarGuesser(FormatSettings settings, boolean isJson) {
        // Not the context of the sampler: the text may lie in its scratch space.
        this.context = new ReadContext(settings);
        this.times = new TimeGuess(context);
        this.findsIntegers = settings.isOn(FormatSetting.INPUT_FORMAT_TRY_INFER_INTEGERS);
        this.takesExponents = isJson || settings.isOn(FormatSetting.INPUT_FORMAT_TRY_INFER_EXPONENT_FLOATS);
    }

    /** A date, a time or text. */
    Guess string(byte[] b, int from, int end) {
        DataType type = times.typeOf(b, from, end);
        if (type == StringType.STRING || !isReadable(type, b, from, end)) {
            return Guess.Plain.TEXT;
        }
        return new Guess.Plain(
                type instanceof DateTime64Type ? Kind.PRECISE_TIME
                        : type instanceof DateTimeType ? Kind.TIME : Kind.DATE,
                false);
    }

    /** The reader of a column knows fewer spellings than the guess, above all with date_time_input_format = 'basic'. */
    private boolean isReadable(DataType type, byte[] b, int from, int end) {
        Trial trial = trials.computeIfAbsent(type, _ -> {
            ColumnBuilder values = type.newBuilder(1);
            return new Trial(type.newReader(context, values), values);
        });
        trial.values().truncate(0);
        try {
            return trial.reader().raw(b, from, end) == end;
        } catch (ParseFailure e) {
            return false;
        }
    }

    /** The end of the number at {@code p}, or {@code p} if there is none. */
    int afterNumber(byte[] b, int p, int end) {
        int start = afterSign(b, p, end);
        for (String word : List.of("infinity", "inf", "nan")) {
            int after = FieldText.afterWord(word, b, start, end);
            if (after >= 0) {
                return after;
            }
        }
        int q = Integers.afterDigits(b, start, end);
        boolean hasPoint = q < end && b[q] == '.';
        q = hasPoint ? Integers.afterDigits(b, q + 1, end) : q;
        if (q - start == (hasPoint ? 1 : 0)) {
            return p;
        }
        if (takesExponents && q < end && (b[q] == 'e' || b[q] == 'E')) {
            int exponent = afterSign(b, q + 1, end);
            int after = Integers.afterDigits(b, exponent, end);
            return after > exponent ? after : q;
        }
        return q;
    }

    /** Null unless all of the text is a number. */
    @Nullable
    Kind number(byte[] b, int from, int end) {
        if (from == end || afterNumber(b, from, end) != end) {
            return null;
        }
        int start = afterSign(b, from, end);
        if (!findsIntegers || Integers.afterDigits(b, start, end) != end) {
            return Kind.FLOAT;
        }
        while (start < end - 1 && b[start] == '0') {
            start++;
        }
        boolean isNegative = b[from] == '-';
        if (end - start <= SAFE_DIGITS) {
            return isNegative ? Kind.NEGATIVE : Kind.NATURAL;
        }
        if (end - start > MAX_DIGITS) {
            return Kind.FLOAT;
        }
        BigInteger magnitude = new BigInteger(new String(b, start, end - start, StandardCharsets.US_ASCII));
        if (isNegative) {
            return magnitude.negate().bitLength() < Long.SIZE ? Kind.NEGATIVE : Kind.FLOAT;
        }
        return magnitude.bitLength() < Long.SIZE ? Kind.NATURAL
                : magnitude.bitLength() == Long.SIZE ? Kind.HUGE : Kind.FLOAT;
    }

    private static int afterSign(byte[] b, int p, int end) {
        return p < end && (b[p] == '-' || b[p] == '+') ? p + 1 : p;
    }
}
