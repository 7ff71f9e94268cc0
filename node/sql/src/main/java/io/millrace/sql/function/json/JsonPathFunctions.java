package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.json.JsonCursor;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.function.BiPredicate;

/** JSON_VALUE, JSON_QUERY and JSON_EXISTS. */
public final class JsonPathFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration registration) {
        JsonFunctions.Plain r = new JsonFunctions.Plain(registration);
        r.add("JSON_VALUE", JsonPathFunctions::value, JsonPathFunctions::firstNames);
        r.add("JSON_QUERY", (a, c) -> texts("JSON_QUERY", a, JsonPathFunctions::addToArray),
                JsonPathFunctions::firstNames);
        r.add("JSON_EXISTS", (a, c) -> {
            Resolved found = texts("JSON_EXISTS", a, (cursor, out) -> { out.put('1'); return true; });
            return new Resolved(NumberType.UINT8, (columns, n) -> Kernels.longs(NumberType.UINT8, n,
                    StringInput.of(found.kernel().apply(columns, n))::length));
        }, JsonPathFunctions::firstNames);
    }

    /** The call has been resolved, so its path is a valid one. */
    private static List<String> firstNames(List<Argument> a) {
        return new JsonPath("JSON_VALUE", a.get(1).string()).firstNames();
    }

    private static Resolved value(List<Argument> a, FunctionContext c) {
        boolean takesAll = c.settings().get(QuerySettings.FUNCTION_JSON_VALUE_RETURN_TYPE_ALLOW_COMPLEX);
        BiPredicate<JsonCursor, ByteSink> put = (cursor, out) -> putValue(cursor, takesAll, out);
        if (!c.settings().get(QuerySettings.FUNCTION_JSON_VALUE_RETURN_TYPE_ALLOW_NULLABLE)) {
            return texts("JSON_VALUE", a, put);
        }
        JsonPath path = path("JSON_VALUE", a);
        return new Resolved(new NullableType(StringType.STRING), (columns, n) -> {
            JsonLocator locator = new JsonLocator(columns[0], path.firstNames());
            byte[] nulls = new byte[n];
            Column values = Kernels.strings(n,
                    (row, out) -> nulls[row] = (byte) (locator.find(row) && path.visit(locator.cursor(), put, out) ? 0
                            : 1));
            return ColumnShapes.withMask(values, nulls);
        });
    }

    private static boolean putValue(JsonCursor cursor, boolean takesAll, ByteSink out) {
        if (!takesAll && (cursor.kind() == '{' || cursor.kind() == '[')) {
            return false;
        }
        if (cursor.kind() == '"') {
            cursor.string(out);
        } else {
            cursor.minified(out);
        }
        return true;
    }

    private static boolean addToArray(JsonCursor cursor, ByteSink out) {
        if (out.length() == 0) {
            out.put('[');
        } else {
            out.truncate(out.length() - 1);
            out.put(", ");
        }
        cursor.minified(out);
        out.put(']');
        return false;
    }

    private static JsonPath path(String name, List<Argument> a) {
        Signatures.count(name, a, 2);
        Signatures.string(name, a, 0);
        return new JsonPath(name, Signatures.constantString(name, a, 1));
    }

    private static Resolved texts(String name, List<Argument> a, BiPredicate<JsonCursor, ByteSink> isEnough) {
        JsonPath path = path(name, a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            JsonLocator locator = new JsonLocator(columns[0], path.firstNames());
            return Kernels.strings(n, (row, out) -> {
                if (locator.find(row)) {
                    path.visit(locator.cursor(), isEnough, out);
                }
            });
        });
    }
}
