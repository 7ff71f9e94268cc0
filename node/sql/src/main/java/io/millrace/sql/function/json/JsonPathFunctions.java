package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.json.JsonCursor;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.function.BiPredicate;

/** JSON_VALUE, JSON_QUERY and JSON_EXISTS. */
public final class JsonPathFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration registration) {
        JsonFunctions.Plain r = new JsonFunctions.Plain(registration);
        r.add("JSON_VALUE", (a, c) -> texts("JSON_VALUE", a, JsonPathFunctions::putScalar));
        r.add("JSON_QUERY", (a, c) -> texts("JSON_QUERY", a, JsonPathFunctions::addToArray));
        r.add("JSON_EXISTS", (a, c) -> {
            Resolved found = texts("JSON_EXISTS", a, (cursor, out) -> { out.put('1'); return true; });
            return new Resolved(NumberType.UINT8, (columns, n) -> Kernels.longs(NumberType.UINT8, n,
                    StringInput.of(found.kernel().apply(columns, n))::length));
        });
    }

    private static boolean putScalar(JsonCursor cursor, ByteSink out) {
        if (cursor.kind() == '{' || cursor.kind() == '[') {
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

    private static Resolved texts(String name, List<Argument> a, BiPredicate<JsonCursor, ByteSink> isEnough) {
        Signatures.count(name, a, 2);
        Signatures.string(name, a, 0);
        JsonPath path = new JsonPath(name, Signatures.constantString(name, a, 1));
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput json = StringInput.of(columns[0]);
            JsonCursor cursor = new JsonCursor();
            return Kernels.strings(n, (row, out) -> {
                if (cursor.open(json.bytes(), json.start(row), json.end(row))) {
                    path.visit(cursor, isEnough, out);
                }
            });
        });
    }
}
