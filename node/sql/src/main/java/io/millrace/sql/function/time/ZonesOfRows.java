package io.millrace.sql.function.time;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Lets the functions that write a time as text take their zone from a column. They run once for each zone of a block. Other functions
 * need a constant, as in ClickHouse.
 */
public final class ZonesOfRows implements FunctionFamily {
    /** The zone is the last of so many arguments. */
    private static final Map<String, Integer> ARGUMENT_COUNTS = Map.of("toString", 2, "formatDateTime", 3,
            "fromUnixTimestamp", 3, "formatDateTimeInJodaSyntax", 3, "fromUnixTimestampInJodaSyntax", 3);

    @Override
    public void register(FunctionRegistry.Registration r) {
        ARGUMENT_COUNTS.forEach((name, count) -> r.overload(name, a -> a.size() == count && !a.getLast().isConstant(),
                (a, c) -> resolve(name, a, c), Trait.MAY_THROW));
    }

    private static Resolved resolve(String name, List<Argument> a, FunctionContext c) {
        Signatures.string(name, a, a.size() - 1);
        inZone(name, a, "UTC", c); // wrong arguments are refused without any row, too
        return new Resolved(StringType.STRING, (columns, n) -> {
            List<Column> texts = new ArrayList<>();
            int[] places = new int[n];
            int place = 0;
            for (Map.Entry<String, IntStream.Builder> zone : rowsByZone(columns[a.size() - 1], n).entrySet()) {
                int[] rows = zone.getValue().build().toArray();
                Column[] some = Arrays.stream(columns)
                        .map(each -> each.gather(rows, rows.length))
                        .toArray(Column[]::new);
                texts.add(Columns.full(inZone(name, a, zone.getKey(), c).kernel().apply(some, rows.length)));
                for (int row : rows) {
                    places[row] = place++;
                }
            }
            return n == 0 ? StringType.STRING.newBuilder(0).build()
                    : Columns.concat(StringType.STRING, texts).gather(places, n);
        });
    }

    private static Map<String, IntStream.Builder> rowsByZone(Column column, int rowCount) {
        StringInput zones = StringInput.of(column);
        Map<String, IntStream.Builder> rows = new LinkedHashMap<>();
        for (int row = 0; row < rowCount; row++) {
            rows.computeIfAbsent(zones.string(row), _ -> IntStream.builder()).add(row);
        }
        return rows;
    }

    private static Resolved inZone(String name, List<Argument> a, String zone, FunctionContext c) {
        List<Argument> arguments = new ArrayList<>(a.subList(0, a.size() - 1));
        arguments.add(new Argument(StringType.STRING, ColumnShapes.string(zone)));
        return FunctionBinder.bind(name, arguments, c);
    }
}
