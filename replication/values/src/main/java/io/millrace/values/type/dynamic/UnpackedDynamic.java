package io.millrace.values.type.dynamic;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Dynamic values on their way from a split path to {@link DynamicGroups}, which saves packing them only to unpack them again. They are an
 * ordinary tuple, so filters and joins can pass them on. It has the code of the value's type (empty for NULL), the bits of an integer or a
 * Float64, and the bytes of a string. A value of any other type stands packed in the place of the string. Not durable.
 */
public final class UnpackedDynamic {
    public static final DataType TYPE = new TupleType(
            List.of(new LowCardinalityType(StringType.STRING), NumberType.INT64, StringType.STRING), List.of());
    /** Most paths leave two of the three elements empty. These are long enough for a granule. */
    private static final int[] ZERO_INTS = new int[8193];
    private static final long[] ZERO_LONGS = new long[ZERO_INTS.length];

    private UnpackedDynamic() {}

    static Column of(Column dynamic) {
        DynamicGroups groups = new DynamicGroups(dynamic);
        List<PathValues> byType = new ArrayList<>();
        for (int group = 0; group < groups.size(); group++) {
            if (!groups.isNull(group)) {
                byType.add(new PathValues(TypeCodes.of(groups.type(group)), groups.type(group), groups.copyRows(group),
                        groups.unpack(group)));
            }
        }
        return of(byType, dynamic.rowCount());
    }

    static Column of(List<PathValues> byType, int rowCount) {
        List<PathValues> numbers = new ArrayList<>();
        List<PathValues> strings = new ArrayList<>();
        for (PathValues some : byType) {
            if (isNumber(some.type())) {
                numbers.add(some.with(bits(some.values())));
            } else {
                strings.add(some.type() == StringType.STRING ? some : some.with(packed(some)));
            }
        }
        boolean hasZeros = rowCount < ZERO_INTS.length;
        return new TupleColumn(List.of(codes(byType, rowCount),
                numbers.isEmpty() && hasZeros ? new LongColumn(ZERO_LONGS, 0, rowCount)
                        : PathValues.spread(NumberType.INT64, numbers, rowCount),
                strings.isEmpty() && hasZeros ? new StringColumn(new byte[0], ZERO_INTS, 0, rowCount)
                        : PathValues.spread(StringType.STRING, strings, rowCount)),
                rowCount);
    }

    /** If all rows have one type, or all are NULL, the dictionary has only that entry. */
    private static Column codes(List<PathValues> byType, int rowCount) {
        int nullCount = byType.size() == 1 && byType.getFirst().rows().length == rowCount ? 0 : 1;
        StringColumn entries = Packing.column(nullCount + byType.size(), (out, entry) -> {
            if (entry >= nullCount) {
                out.put(byType.get(entry - nullCount).code());
            }
        });
        int[] codes = entries.rowCount() > 1 ? PathValues.sources(byType, rowCount)
                : rowCount < ZERO_INTS.length ? ZERO_INTS : new int[rowCount];
        return new DictionaryColumn(entries, false, codes, 0, rowCount);
    }

    private static boolean isNumber(DataType type) {
        return type.shape() instanceof Shape.OfInteger || type == NumberType.FLOAT64;
    }

    private static Column bits(Column numbers) {
        if (numbers instanceof LongColumn) {
            return numbers;
        }
        long[] bits = new long[numbers.rowCount()];
        for (int row = 0; row < bits.length; row++) {
            bits[row] = numbers instanceof DoubleColumn floats ? Double.doubleToRawLongBits(floats.valueAt(row))
                    : Cells.integer(numbers, row, true);
        }
        return new LongColumn(bits, 0, bits.length);
    }

    private static Column packed(PathValues some) {
        ValueWriter writer = Packing.carrier(some.type()).newWriter(Packing.SETTINGS);
        return Packing.column(some.rows().length, (out, row) -> writer.binary(some.values(), row, out));
    }

    static DictionaryColumn codesOf(TupleColumn column) {
        return (DictionaryColumn) column.elements().getFirst();
    }

    /** @param rows that have this type; null if all have */
    static Column values(TupleColumn column, DataType type, int @Nullable [] rows) {
        Column all = column.elements().get(isNumber(type) ? 1 : 2);
        Column some = rows == null ? all : all.gather(rows, rows.length);
        if (some instanceof LongColumn bits) {
            return numbers(bits, type);
        }
        return type == StringType.STRING ? some : unpacked((StringColumn) some, type);
    }

    private static Column numbers(LongColumn bits, DataType type) {
        int count = bits.rowCount();
        if (type == NumberType.FLOAT64) {
            double[] floats = new double[count];
            for (int row = 0; row < count; row++) {
                floats[row] = Double.longBitsToDouble(bits.valueAt(row));
            }
            return new DoubleColumn(floats, 0, count);
        }
        return type.shape().widthBytes() == Long.BYTES ? bits
                : ColumnShapes.ofLongs(type, Arrays.copyOfRange(bits.values(), bits.offset(), bits.offset() + count),
                        count);
    }

    private static Column unpacked(StringColumn packed, DataType type) {
        Unpacker out = new Unpacker(type, packed.rowCount());
        for (int row = 0; row < packed.rowCount(); row++) {
            out.append(packed.bytes(), packed.startAt(row), packed.endAt(row));
        }
        return out.values.build();
    }
}
