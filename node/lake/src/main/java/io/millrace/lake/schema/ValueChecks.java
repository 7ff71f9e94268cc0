package io.millrace.lake.schema;

import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Utf8;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Finds the values that their Iceberg type cannot hold. Owned by one thread. */
public final class ValueChecks {
    private static final long FIRST_SECOND = CivilDate.epochDay(1, 1, 1) * 86_400;
    private static final long END_SECOND = CivilDate.epochDay(10_000, 1, 1) * 86_400;
    private static final int SHOWN_BYTES = 100;
    private static final int FEW_KEYS = 32;

    private interface Check {
        void run(Column column, int row);
    }

    private interface Question {
        boolean fits(Column column, int row);
    }

    private final String name;
    private final ByteSink scratch = new ByteSink(64);
    private final @Nullable Check check;
    private final boolean hasOnlyStrings;
    private final String remedyForBytes;
    private int[] keyEnds = new int[FEW_KEYS + 1];

    /** @param isOfKeyedTable whether the table has a key, and so can have binary columns */
    public ValueChecks(Field column, boolean isOfKeyedTable) {
        this.name = column.name();
        this.hasOnlyStrings = hasOnlyStrings(column.type());
        this.remedyForBytes = isOfKeyedTable && hasOnlyStrings
                ? "If the column holds bytes, add it to this setting of the Iceberg table, with ALTER TABLE … MODIFY SETTING: iceberg_binary_columns = "
                        + SqlText.string(SqlText.identifier(name))
                : "Repair it with toValidUTF8, or keep its bytes with base64Encode";
        this.check = checkOf(column.type());
    }

    /** @throws UserException for the first value that does not fit */
    public void check(Column column) {
        if (check != null && !(hasOnlyStrings && isSurelyUtf8(column))) {
            for (int row = 0; row < column.rowCount(); row++) {
                check.run(column, row);
            }
        }
    }

    /** Looks at all bytes at once, also at those that no row uses. */
    private static boolean isSurelyUtf8(Column column) {
        int last = column.rowCount() - 1;
        return last < 0 || switch (column) {
            case ArrayColumn array -> isSurelyUtf8(array.elements().slice(array.startAt(0), array.endAt(last)));
            case DictionaryColumn coded when coded.dictionary().rowCount() > 2L * coded.rowCount() -> false;
            case StringColumn strings -> {
                int end = strings.endAt(last);
                boolean isSplit = false;
                for (int row = 0; row <= last; row++) {
                    isSplit |= strings.startAt(row) < end && (strings.bytes()[strings.startAt(row)] & 0xC0) == 0x80;
                }
                yield !isSplit && Utf8.isWellFormed(strings.bytes(), strings.startAt(0), end);
            }
            default -> isSurelyUtf8(Cells.plain(column));
        };
    }

    static boolean hasOnlyStrings(DataType type) {
        DataType plain = TypeTraits.plain(type);
        return plain instanceof ArrayType array ? hasOnlyStrings(array.element()) : plain instanceof StringType;
    }

    /** Null if every value fits. */
    private @Nullable Check checkOf(DataType type) {
        Check plain = plainCheckOf(TypeTraits.plain(type));
        return plain == null ? null : (column, row) -> {
            if (!column.isNull(row)) {
                plain.run(Cells.plain(column), Cells.plainRow(column, row));
            }
        };
    }

    private @Nullable Check plainCheckOf(DataType type) {
        return switch (type) {
            case ArrayType array -> elements(checkOf(array.element()));
            case MapType map -> map(map);
            case TupleType tuple -> members(tuple.elements());
            case StringType _ -> require(type, (column, row) -> {
                StringColumn strings = (StringColumn) column;
                return Utf8.isWellFormed(strings.bytes(), strings.startAt(row), strings.endAt(row));
            }, "is not UTF-8, which Iceberg's strings must be. " + remedyForBytes);
            case EnumType names when names.entries().stream().allMatch(entry -> ByteText.isUtf8(entry.name())) -> null;
            case JsonType _,EnumType _ -> {
                ScalarBytes text = LakeValues.writer(type, Types.StringType.get());
                yield require(type, (column, row) -> {
                    scratch.clear();
                    text.put(column, row, scratch);
                    return Utf8.isWellFormed(scratch.array(), 0, scratch.length());
                }, "is not UTF-8, which Iceberg's strings must be. Repair it with toValidUTF8");
            }
            case DecimalType decimal -> require(type, digits(decimal.precision()),
                    "has more digits than " + type.text() + " allows. Give the column a greater precision");
            case DateTime64Type time -> require(type, seconds(time, FIRST_SECOND, END_SECOND),
                    "is not in the years 1 to 9999, which readers of Iceberg expect");
            case TimeOfDayType time -> require(type, seconds(time, 0, 86_400),
                    "is not a time of day, which Iceberg's times must be. Store durations as numbers");
            default -> null;
        };
    }

    private static Question seconds(DataType time, long first, long endExclusive) {
        long ticksPerSecond = Math.powExact(10L, LakeValues.digitsOf(time));
        return (column, row) -> {
            long ticks = Cells.integer(column, row, true);
            return ticks >= first * ticksPerSecond && ticks < endExclusive * ticksPerSecond;
        };
    }

    private static Question digits(int precision) {
        BigInteger limit = BigInteger.TEN.pow(precision);
        long limitLow = limit.longValue();
        long limitHigh = limit.shiftRight(Long.SIZE).longValue();
        return (column, row) -> {
            long low = column instanceof FixedBytesColumn wide ? wide.wordAt(row, 0) : Cells.integer(column, row, true);
            long high = column instanceof FixedBytesColumn wide ? wide.wordAt(row, 1) : low >> 63;
            long sizeLow = high < 0 ? -low : low;
            long sizeHigh = high < 0 ? ~high + (low == 0 ? 1 : 0) : high;
            return (sizeHigh == limitHigh ? Long.compareUnsigned(sizeLow, limitLow)
                    : Long.compareUnsigned(sizeHigh, limitHigh)) < 0;
        };
    }

    private Check require(DataType type, Question question, String otherwise) {
        return (column, row) -> {
            if (!question.fits(column, row)) {
                throw unfit(type, column, row, otherwise);
            }
        };
    }

    private static @Nullable Check elements(@Nullable Check element) {
        return element == null ? null : (column, row) -> {
            ArrayColumn array = (ArrayColumn) column;
            for (int at = array.startAt(row); at < array.endAt(row); at++) {
                element.run(array.elements(), at);
            }
        };
    }

    private @Nullable Check members(List<DataType> types) {
        Check all = null;
        for (int i = 0; i < types.size(); i++) {
            int position = i;
            Check member = checkOf(types.get(i));
            if (member != null) {
                all = both(all, (column, row) -> member.run(((TupleColumn) column).elements().get(position), row));
            }
        }
        return all;
    }

    private static Check both(@Nullable Check first, Check second) {
        return first == null ? second : (column, row) -> {
            first.run(column, row);
            second.run(column, row);
        };
    }

    /** Of a key that occurs twice, some readers keep one value and others fail. */
    private Check map(MapType map) {
        DataType key = TypeTraits.plain(map.key());
        ScalarBytes keyBytes = LakeValues.writer(key, LakeTypes.primitiveOf(key, name));
        return both(elements(members(List.of(map.key(), map.value()))), require(map,
                (column, row) -> hasDistinctKeys((ArrayColumn) column, row, keyBytes),
                "has a key twice, which Iceberg's maps must not. Use an Array of Tuples"));
    }

    private boolean hasDistinctKeys(ArrayColumn maps, int row, ScalarBytes keyBytes) {
        int count = maps.lengthAt(row);
        Column keys = ((TupleColumn) maps.elements()).elements().getFirst();
        if (keyEnds.length <= count) {
            keyEnds = new int[2 * count];
        }
        scratch.clear();
        for (int i = 0; i < count; i++) {
            keyBytes.put(Cells.plain(keys), Cells.plainRow(keys, maps.startAt(row) + i), scratch);
            keyEnds[i + 1] = scratch.length();
        }
        byte[] b = scratch.array();
        if (count > FEW_KEYS) {
            return IntStream.range(0, count)
                    .mapToObj(i -> ByteBuffer.wrap(b, keyEnds[i], keyEnds[i + 1] - keyEnds[i]))
                    .distinct()
                    .count() == count;
        }
        for (int i = 1; i < count; i++) {
            for (int j = 0; j < i; j++) {
                if (Arrays.equals(b, keyEnds[i], keyEnds[i + 1], b, keyEnds[j], keyEnds[j + 1])) {
                    return false;
                }
            }
        }
        return true;
    }

    private UserException unfit(DataType type, Column column, int row, String why) {
        ByteSink literal = new ByteSink(64);
        if (type instanceof DateTime64Type) {
            literal.putLong(Cells.integer(column, row, true)); // its text would show the nearest year that has one
        } else {
            new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC)).writeLiteral(column, row, literal);
        }
        ByteSink shown = new ByteSink(SHOWN_BYTES);
        Utf8.repair(literal.array(), 0, Math.min(literal.length(), SHOWN_BYTES), shown);
        return new UserException(ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE, "The value " + shown.copyString()
                + (literal.length() > SHOWN_BYTES ? "..." : "") + " of column " + name + " " + why);
    }
}
