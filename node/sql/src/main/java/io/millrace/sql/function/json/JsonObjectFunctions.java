package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.tuple.SchemalessSubcolumns;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.JsonEntries;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.function.BiConsumer;

/** Functions on the paths of a JSON column. */
public final class JsonObjectFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        listing(r, "JSONAllPaths", true, List.of(JsonEntries::writePath));
        listing(r, "JSONAllValues", true, List.of(JsonEntries::writeText));
        listing(r, "JSONAllPathsWithTypes", true, List.of(JsonEntries::writePath, JsonEntries::writeTypeName));
        listing(r, "JSONDynamicPaths", false, List.of(JsonEntries::writePath));
        listing(r, "JSONDynamicPathsWithTypes", false, List.of(JsonEntries::writePath, JsonEntries::writeTypeName));
        r.overload("empty", JsonObjectFunctions::startsWithObject, (a, c) -> emptiness("empty", a, true));
        r.overload("notEmpty", JsonObjectFunctions::startsWithObject, (a, c) -> emptiness("notEmpty", a, false));
        r.overload("has", JsonObjectFunctions::startsWithObject, JsonObjectFunctions::has);
        r.overload("tupleElement", JsonObjectFunctions::startsWithObject,
                (a, c) -> SchemalessSubcolumns
                        .valueOrObject(object("tupleElement", a, 2), Signatures.constantString("tupleElement", a, 1))
                        .ofFirstArgument());
    }

    private static boolean startsWithObject(List<Argument> a) {
        return !a.isEmpty() && TypeTraits.plain(a.getFirst().type()) instanceof JsonType;
    }

    private static JsonType object(String name, List<Argument> a, int count) {
        Signatures.count(name, a, count);
        if (a.getFirst().type() instanceof JsonType json) {
            return json;
        }
        throw Signatures.illegal(name, a, 0);
    }

    /** One text for each path makes an array, and two make a map. */
    private static void listing(FunctionRegistry.Registration r, String name, boolean withTyped,
            List<BiConsumer<JsonEntries, ByteSink>> texts) {
        DataType type = texts.size() == 1 ? new ArrayType(StringType.STRING)
                : new MapType(StringType.STRING, StringType.STRING);
        r.add(name, (a, c) -> {
            JsonType json = object(name, a, 1);
            FormatSettings settings = FormatSettings.defaults(c.serverZone());
            return new Resolved(type, (columns, n) -> {
                Column objects = Columns.full(columns[0]);
                JsonEntries entries = new JsonEntries(json, settings);
                ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
                ByteSink scratch = new ByteSink(64);
                for (int row = 0; row < n; row++) {
                    for (entries.open(objects, row); entries.advance();) {
                        if (withTyped || !entries.isTyped()) {
                            append(entries, texts, scratch, out.elements());
                        }
                    }
                    out.endRow();
                }
                return out.build();
            });
        });
    }

    private static void append(JsonEntries entry, List<BiConsumer<JsonEntries, ByteSink>> texts, ByteSink scratch,
            ColumnBuilder out) {
        for (int i = 0; i < texts.size(); i++) {
            scratch.clear();
            texts.get(i).accept(entry, scratch);
            Append.bytes(out instanceof TupleColumnBuilder pair ? pair.elements().get(i) : out, scratch.array(), 0,
                    scratch.length());
        }
        if (out instanceof TupleColumnBuilder pair) {
            pair.endRow();
        }
    }

    private static Resolved emptiness(String name, List<Argument> a, boolean wanted) {
        boolean mayBeEmpty = object(name, a, 1).typedPaths().isEmpty();
        return new Resolved(NumberType.UINT8, (columns, n) -> {
            StringInput packed = StringInput.of(columns[0]);
            return Kernels.longs(NumberType.UINT8, n, row -> (mayBeEmpty && packed.length(row) == 0) == wanted ? 1 : 0);
        });
    }

    private static Resolved has(List<Argument> a, FunctionContext c) {
        JsonType json = object("has", a, 2);
        Signatures.string("has", a, 1);
        FormatSettings settings = FormatSettings.defaults(c.serverZone());
        return new Resolved(NumberType.UINT8, (columns, n) -> {
            Column objects = Columns.full(columns[0]);
            StringInput paths = StringInput.of(columns[1]);
            JsonEntries entries = new JsonEntries(json, settings);
            return Kernels.longs(NumberType.UINT8, n, row -> {
                for (entries.open(objects, row); entries.advance();) {
                    if (entries.isWithin(paths.bytes(), paths.start(row), paths.end(row))) {
                        return 1;
                    }
                }
                return 0;
            });
        });
    }
}
