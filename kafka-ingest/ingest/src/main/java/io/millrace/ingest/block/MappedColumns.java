package io.millrace.ingest.block;

import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The positions of a table's columns that give the parts of a message which is written, or {@link #NONE}.
 *
 * @param payload those in the message's value
 */
public record MappedColumns(int key, int timestamp, int headerNames, int headerValues, int tombstone,
        List<Integer> payload) {
    public static final int NONE = -1;

    public MappedColumns {
        payload = List.copyOf(payload);
    }

    /** @param isMapped {@code kafka_map_virtual_columns_on_write} */
    public static MappedColumns of(Schema schema, boolean isMapped) {
        int key = find(schema, "_key", StringType.STRING::equals);
        int timestamp = find(schema, "_timestamp", DateTimeType.class::isInstance);
        if (!isMapped) {
            return new MappedColumns(key, timestamp, NONE, NONE, NONE, allBut(schema, List.of()));
        }
        Predicate<DataType> isStrings = new ArrayType(StringType.STRING)::equals;
        int values = find(schema, "_headers.value", isStrings);
        int names = values == NONE ? NONE : find(schema, "_headers.name", isStrings);
        values = names == NONE ? NONE : values;
        int tombstone = find(schema, "_tombstone", type -> type == NumberType.UINT8 || type == BoolType.BOOL);
        return new MappedColumns(key, timestamp, names, values, tombstone,
                allBut(schema, List.of(key, timestamp, names, values, tombstone)));
    }

    private static int find(Schema schema, String name, Predicate<DataType> fits) {
        int position = schema.indexOf(name);
        return position >= 0 && fits.test(schema.field(position).type()) ? position : NONE;
    }

    private static List<Integer> allBut(Schema schema, List<Integer> mapped) {
        return IntStream.range(0, schema.size()).boxed().filter(i -> !mapped.contains(i)).toList();
    }
}
