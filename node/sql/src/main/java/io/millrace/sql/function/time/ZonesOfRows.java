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
import io.millrace.values.type.DataType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Lets some functions take their zone from a column. They run once for each zone of a block. A type has one zone, so a result has the
 * type that it has without that argument. Other functions need a constant, as in ClickHouse.
 */
public final class ZonesOfRows implements FunctionFamily {
    /** The zone is the last of so many arguments. */
    private static final Map<String, Integer> ARGUMENT_COUNTS = Map.of("toString", 2, "formatDateTime", 3,
            "fromUnixTimestamp", 3, "formatDateTimeInJodaSyntax", 3, "fromUnixTimestampInJodaSyntax", 3);

    @Override
    public void register(FunctionRegistry.Registration r) {
        ARGUMENT_COUNTS.forEach((name, count) -> overload(r, name, count));
        // ClickHouse refuses a column in these, but tables and views of level 6 may have one.
        overload(r, "dateName", 3);
        overload(r, "toTime", 2);
        for (String part : List.of("Second", "Millisecond", "Microsecond", "Nanosecond")) {
            overload(r, "toStartOf" + part, 2);
        }
        for (TimeUnit unit : TimeUnit.values()) {
            overload(r, "add" + unit.title() + "s", 3);
            overload(r, "subtract" + unit.title() + "s", 3);
        }
    }

    private static void overload(FunctionRegistry.Registration r, String name, int count) {
        r.overload(name, a -> a.size() == count && !a.getLast().isConstant(), (a, c) -> resolve(name, a, c),
                Trait.MAY_THROW);
    }

    private static Resolved resolve(String name, List<Argument> a, FunctionContext c) {
        Signatures.string(name, a, a.size() - 1);
        inZone(name, a, "UTC", c); // wrong arguments are refused without any row, too
        DataType type = FunctionBinder.bind(name, a.subList(0, a.size() - 1), c).type();
        return new Resolved(type, (columns, n) -> {
            List<Column> results = new ArrayList<>();
            int[] places = new int[n];
            int place = 0;
            for (Map.Entry<String, IntStream.Builder> zone : rowsByZone(columns[a.size() - 1], n).entrySet()) {
                int[] rows = zone.getValue().build().toArray();
                Column[] some = Arrays.stream(columns)
                        .map(each -> each.gather(rows, rows.length))
                        .toArray(Column[]::new);
                results.add(Columns.full(inZone(name, a, zone.getKey(), c).kernel().apply(some, rows.length)));
                for (int row : rows) {
                    places[row] = place++;
                }
            }
            return n == 0 ? type.newBuilder(0).build()
                    : Columns.concat(type, results).gather(places, n);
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
