package io.millrace.database.system;

import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ByteColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.DoubleColumnBuilder;
import io.millrace.values.column.FixedBytesColumnBuilder;
import io.millrace.values.column.FloatColumnBuilder;
import io.millrace.values.column.IntColumnBuilder;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.ShortColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.text.Integers;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.time.DateTime64Type;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes rows as Java values and keeps the wanted columns. For tables of a few thousand rows; values are boxed. Numbers are
 * {@link Number}, texts {@link String} or bytes, times {@link Instant}, arrays, tuples and maps {@link List}, yes and no {@link Boolean}.
 */
public final class RowSink {
    /** Stands for the default value of any type. */
    static final Object WITHHELD = new Object();

    private final List<DataType> types;
    private final int[] wanted;
    private final Predicate<@Nullable Object[]> screen;
    private final List<ColumnBuilder> builders = new ArrayList<>();
    private int rowCount;

    /**
     * @param types of all columns of the table
     * @param wanted positions of the columns to keep, in the order of the result
     * @param screen tells whether a row is kept, and may replace its values
     */
    RowSink(List<DataType> types, int[] wanted, Predicate<@Nullable Object[]> screen) {
        this.screen = screen;
        this.types = types;
        this.wanted = wanted;
        for (int position : wanted) {
            builders.add(types.get(position).newBuilder(16));
        }
    }

    /** Returns rows of such values as a block, for the result of a statement. */
    public static Block blockOf(Schema columns, List<List<Object>> rows) {
        RowSink sink = new RowSink(columns.fields().stream().map(Field::type).toList(),
                IntStream.range(0, columns.size()).toArray(), _ -> true);
        rows.forEach(row -> sink.row(row.toArray()));
        return new Block(columns, sink.build(), rows.size());
    }

    /** One value for each column of the table. */
    public void row(@Nullable Object... values) {
        if (values.length != types.size()) {
            throw new IllegalArgumentException("values=" + values.length + " columns=" + types.size());
        }
        if (!screen.test(values)) {
            return;
        }
        for (int i = 0; i < wanted.length; i++) {
            append(types.get(wanted[i]), builders.get(i), values[wanted[i]]);
        }
        rowCount++;
    }

    int rowCount() {
        return rowCount;
    }

    List<Column> build() {
        return builders.stream().map(ColumnBuilder::build).map(Column.class::cast).toList();
    }

    /** A value that is computed only if its column is wanted. An empty {@link Optional} is NULL. */
    public static Object lazy(Supplier<Object> value) {
        return new Lazy(value);
    }

    private record Lazy(Supplier<Object> value) {}

    private static void append(DataType type, ColumnBuilder builder, @Nullable Object value) {
        if (WITHHELD.equals(value)) {
            builder.appendDefault();
            return;
        }
        if (value instanceof Lazy lazy) {
            Object computed = lazy.value().get();
            append(type, builder, computed instanceof Optional<?> optional ? optional.orElse(null) : computed);
            return;
        }
        if (value == null) {
            if (!(builder instanceof NullableColumnBuilder nullable)) {
                throw new IllegalArgumentException("no value for " + type.text());
            }
            nullable.appendNull();
            return;
        }
        switch (builder) {
            case NullableColumnBuilder b -> {
                append(type instanceof NullableType n ? n.inner() : type, b.values(), value);
                b.endValue();
            }
            case ArrayColumnBuilder b -> {
                DataType element = type.innerTypes().getFirst();
                ((List<?>) value).forEach(item -> append(element, b.elements(), item));
                b.endRow();
            }
            case TupleColumnBuilder b -> {
                for (int i = 0; i < b.elements().size(); i++) {
                    append(type.innerTypes().get(i), b.elements().get(i), ((List<?>) value).get(i));
                }
                b.endRow();
            }
            case StringColumnBuilder b when value instanceof byte[] bytes -> b.append(bytes);
            case StringColumnBuilder b -> b.append(value.toString());
            case DictionaryColumnBuilder b -> {
                byte[] bytes = value.toString().getBytes(StandardCharsets.UTF_8);
                b.append(bytes, 0, bytes.length);
            }
            case FixedBytesColumnBuilder b when value instanceof InetAddress address -> {
                byte[] own = address.getAddress();
                b.append(own.length == 16 ? own : ByteBuffer.allocate(16).putLong(0).putInt(0xffff).put(own).array(), 0,
                        16);
            }
            case FixedBytesColumnBuilder b -> {
                UUID uuid = (UUID) value;
                byte[] bytes = ByteBuffer.allocate(16)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(uuid.getMostSignificantBits())
                        .putLong(uuid.getLeastSignificantBits())
                        .array();
                b.append(bytes, 0, bytes.length);
            }
            case DoubleColumnBuilder b -> b.append(((Number) value).doubleValue());
            case FloatColumnBuilder b -> b.append(((Number) value).floatValue());
            case ByteColumnBuilder _,ShortColumnBuilder _,IntColumnBuilder _,LongColumnBuilder _ ->
                Append.bits(builder, whole(type, value));
        }
    }

    private static long whole(DataType type, Object value) {
        return switch (value) {
            case Boolean b -> b ? 1 : 0;
            case Instant t when type instanceof DateTime64Type d -> ticks(t, d.precision());
            case Instant t -> Math.max(0, t.getEpochSecond());
            case String s when type instanceof EnumType e -> {
                EnumType.Entry entry = e.entryOf(s);
                if (entry == null) {
                    throw new IllegalArgumentException("'" + s + "' is none of " + type.text());
                }
                yield entry.value();
            }
            default -> ((Number) value).longValue();
        };
    }

    private static long ticks(Instant t, int precision) {
        long perSecond = Integers.powerOfTen(precision);
        return t.getEpochSecond() * perSecond + t.getNano() / (1_000_000_000 / perSecond);
    }
}
