package io.millrace.storage.table;

import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.hash.SipHash;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * ClickHouse's partition ids (MergeTreePartition::getID): {@code all} without PARTITION BY; whole numbers as they are and dates
 * as YYYYMMDD, joined by '-'; when any value is something else, the SipHash of all, in hexadecimal.
 */
public final class PartitionIds {
    /** The id of a table without PARTITION BY. */
    public static final String ALL = "all";

    private PartitionIds() {}

    /**
     * Gives each row its table partition.
     *
     * @param types   of the PARTITION BY expressions
     * @param columns their values
     * @throws UserException ILLEGAL_COLUMN for nullable and floating values at any depth, as ClickHouse's defaults have it
     */
    public static RowPartitions assign(List<DataType> types, List<Column> columns, int rowCount) {
        if (types.isEmpty()) {
            return RowPartitions.single(ALL);
        }
        if (rowCount > 1 && columns.stream().allMatch(c -> c instanceof ConstColumn)) {
            return assign(types, columns.stream().map(c -> c.slice(0, 1)).toList(), 1);
        }
        List<Column> keys = columns.stream().map(Columns::full).toList();
        long[][] codes = new long[keys.size()][];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = codes(types.get(i), keys.get(i));
        }
        Map<List<Long>, Integer> known = new HashMap<>();
        List<String> ids = new ArrayList<>();
        int[] partitions = new int[rowCount];
        for (int row = 0; row < rowCount; row++) {
            if (row > 0 && isSame(codes, row)) {
                partitions[row] = partitions[row - 1];
                continue;
            }
            List<Long> tuple = new ArrayList<>(codes.length);
            for (long[] column : codes) {
                tuple.add(column[row]);
            }
            Integer index = known.get(tuple);
            if (index == null) {
                index = ids.size();
                known.put(tuple, index);
                ids.add(id(types, keys, row));
            }
            partitions[row] = index;
        }
        return ids.size() == 1 ? RowPartitions.single(ids.getFirst()) : new RowPartitions(ids, partitions);
    }

    private static boolean isSame(long[][] codes, int row) {
        for (long[] column : codes) {
            if (column[row] != column[row - 1]) {
                return false;
            }
        }
        return true;
    }

    /** Equal for equal values within this block. */
    private static long[] codes(DataType type, Column column) {
        int count = column.rowCount();
        long[] out = new long[count];
        checkType(type);
        switch (column) {
            case ByteColumn c -> {
                for (int i = 0; i < count; i++) {
                    out[i] = c.valueAt(i);
                }
            }
            case ShortColumn c -> {
                for (int i = 0; i < count; i++) {
                    out[i] = c.valueAt(i);
                }
            }
            case IntColumn c -> {
                for (int i = 0; i < count; i++) {
                    out[i] = c.valueAt(i);
                }
            }
            case LongColumn c -> System.arraycopy(c.values(), c.offset(), out, 0, count);
            case DictionaryColumn c -> {
                for (int i = 0; i < count; i++) {
                    out[i] = c.codeAt(i);
                }
            }
            case StringColumn c -> {
                DictionaryColumnBuilder distinct = distinct(StringType.STRING);
                for (int i = 0; i < count; i++) {
                    out[i] = distinct.code(c.bytes(), c.startAt(i), c.lengthAt(i));
                }
            }
            case FixedBytesColumn c -> {
                DictionaryColumnBuilder distinct = distinct(new FixedStringType(c.width()));
                for (int i = 0; i < count; i++) {
                    out[i] = distinct.code(c.bytes(), c.startAt(i), c.width());
                }
            }
            default -> {
                DictionaryColumnBuilder distinct = distinct(StringType.STRING);
                DataType plain = TypeTraits.withoutLowCardinality(type);
                ByteWriter value = new ByteWriter(64);
                for (int i = 0; i < count; i++) {
                    value.reset();
                    field(plain, column, i, value);
                    out[i] = distinct.code(value.bytes(), 0, value.length());
                }
            }
        }
        return out;
    }

    /** @throws UserException ILLEGAL_COLUMN (44) if values of the type cannot name a partition */
    public static void checkType(DataType type) {
        if (TypeTraits.contains(type, t -> t.isNullable() || t.shape() instanceof Shape.OfFloat)) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN, "Partition key of type " + type.text()
                    + " is not supported: it must not hold NULL or floating-point numbers");
        }
    }

    private static DictionaryColumnBuilder distinct(DataType type) {
        return (DictionaryColumnBuilder) new LowCardinalityType(type).newBuilder(0);
    }

    private static String id(List<DataType> types, List<Column> columns, int row) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < types.size(); i++) {
            if (!isWhole(types.get(i))) {
                return hash(types, columns, row);
            }
            text.append(i == 0 ? "" : "-").append(wholeText(types.get(i), columns.get(i), row));
        }
        return text.toString();
    }

    /** Whether ClickHouse holds the value as a whole number. */
    private static boolean isWhole(DataType type) {
        return TypeTraits.isLongBacked(TypeTraits.withoutLowCardinality(type)) && !(type instanceof DecimalType)
                && !(type instanceof DateTime64Type) && !(type instanceof TimeOfDayType time && time.isWide());
    }

    private static String wholeText(DataType type, Column column, int row) {
        DataType plain = TypeTraits.withoutLowCardinality(type);
        long value = whole(plain, column, row);
        if (plain == DateType.DATE) {
            return LocalDate.ofEpochDay(value).format(DateTimeFormatter.BASIC_ISO_DATE);
        }
        return plain == NumberType.UINT64 ? Long.toUnsignedString(value) : Long.toString(value);
    }

    private static long whole(DataType type, Column column, int row) {
        boolean unsigned = !type.shape().isSigned();
        return switch (column) {
            case ByteColumn c -> unsigned ? c.unsignedAt(row) : c.valueAt(row);
            case ShortColumn c -> unsigned ? c.unsignedAt(row) : c.valueAt(row);
            case IntColumn c -> unsigned ? Integer.toUnsignedLong(c.valueAt(row)) : c.valueAt(row);
            case LongColumn c -> c.valueAt(row);
            case DictionaryColumn c -> whole(type, c.dictionary(), c.codeAt(row));
            default -> throw new IllegalStateException("not a whole number: " + type.text());
        };
    }

    /** FieldVisitorHash: the field's kind in one byte, then its bytes; of a string its length in eight bytes first. */
    private static String hash(List<DataType> types, List<Column> columns, int row) {
        ByteWriter out = new ByteWriter(64);
        for (int i = 0; i < types.size(); i++) {
            field(TypeTraits.withoutLowCardinality(types.get(i)), columns.get(i), row, out);
        }
        long[] hash = SipHash.hash128(out.bytes(), 0, out.length());
        return HexFormat.of().toHexDigits(Long.reverseBytes(hash[0]))
                + HexFormat.of().toHexDigits(Long.reverseBytes(hash[1]));
    }

    private static void field(DataType type, Column column, int row, ByteWriter out) {
        switch (column) {
            case DictionaryColumn c -> field(type, c.dictionary(), c.codeAt(row), out);
            case StringColumn c -> {
                out.u8(16);
                out.i64(c.lengthAt(row));
                out.raw(c.bytes(), c.startAt(row), c.lengthAt(row));
            }
            case FixedBytesColumn c -> {
                if (type.partitionTag() == 0) {
                    out.u8(16);
                    out.i64(c.width());
                } else {
                    out.u8(type.partitionTag());
                }
                out.raw(c.bytes(), c.startAt(row), c.width());
            }
            case IntColumn c when type.partitionTag() != 0 -> {
                out.u8(type.partitionTag());
                out.i32(c.valueAt(row));
            }
            case LongColumn c when type.partitionTag() != 0 -> {
                out.u8(type.partitionTag());
                out.i64(c.valueAt(row));
            }
            case ByteColumn _,ShortColumn _,IntColumn _,LongColumn _ -> wholeField(type, column, row, out);
            case TupleColumn c -> {
                out.u8(18);
                out.i64(c.elements().size());
                for (int i = 0; i < c.elements().size(); i++) {
                    field(type.innerTypes().get(i), c.elements().get(i), row, out);
                }
            }
            case ArrayColumn c -> {
                out.u8(type instanceof MapType ? 26 : 17);
                out.i64(c.lengthAt(row));
                DataType element = type.innerTypes().getFirst();
                for (int e = c.startAt(row); e < c.endAt(row); e++) {
                    field(element, c.elements(), e, out);
                }
            }
            case FloatColumn _,DoubleColumn _ -> throw new IllegalStateException("float in a partition key");
            default -> throw new IllegalStateException("no partition key: " + type.text());
        }
    }

    private static void wholeField(DataType type, Column column, int row, ByteWriter out) {
        out.u8(type.shape().isSigned() ? 2 : 1);
        out.i64(whole(type, column, row));
    }
}
