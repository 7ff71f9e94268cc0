package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.sql.json.JsonSpan;
import io.millrace.sql.json.MemberSearch;
import io.millrace.sql.json.MemberTree;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One pass over JSON texts for many calls. It gives a tuple with the {@link JsonSpan} of each path, and each call then reads only its own value.
 * The elements are named after their paths, so the tuple's type tells which calls it can serve.
 *
 * <p>Only the planner makes the functions here. They have no names in SQL, because a span is trusted. Immutable.
 */
public final class JsonSpans {
    private final MemberTree tree;
    private final DataType type;

    /** @param paths of names of members; at least one, and none twice */
    public JsonSpans(List<List<String>> paths) {
        this.tree = new MemberTree(paths);
        this.type = new TupleType(Collections.nCopies(paths.size(), NumberType.UINT64),
                paths.stream().map(JsonSpans::spelled).toList());
    }

    /** Such as {@code $.context.os}. Different paths have different spellings. */
    public static String spelled(List<String> path) {
        StringBuilder text = new StringBuilder("$");
        path.forEach(
                name -> text.append('.').append(name.replace("\\", "\\\\").replace(".", "\\.").replace(",", "\\,")));
        return text.toString();
    }

    /** Whether spans of this {@link #type} have all these paths. */
    public static boolean covers(DataType spans, List<List<String>> paths) {
        return Set.copyOf(((TupleType) spans).names()).containsAll(paths.stream().map(JsonSpans::spelled).toList());
    }

    /** Whether calls of the function can use spans. */
    public static boolean serves(FunctionDefinition function) {
        return function.function() instanceof JsonFunction;
    }

    /** The names of members with which a call begins to look for its value. The function must be one that this {@link #serves}. */
    public static List<String> pathOf(FunctionDefinition function, List<Argument> arguments) {
        return ((JsonFunction) function.function()).names().apply(arguments);
    }

    /** Of the result of {@link #find}. */
    public DataType type() {
        return type;
    }

    /** {@link #find} as a function of its first argument. */
    public FunctionDefinition finding() {
        return new FunctionDefinition("jsonSpans", Set.of(Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY),
                (_, _) -> new Resolved(type, (columns, _) -> find(columns[0])));
    }

    /** @param texts strings or fixed strings, perhaps Nullable or LowCardinality */
    public Column find(Column texts) {
        int rowCount = texts.rowCount();
        StringInput in = StringInput.of(ColumnShapes.withoutNulls(ColumnShapes.withoutDictionary(texts)));
        Allowance.ask((long) Long.BYTES * rowCount * tree.pathCount());
        long[][] spans = new long[tree.pathCount()][rowCount];
        MemberSearch search = new MemberSearch(tree);
        for (int row = 0; row < rowCount; row++) {
            search.search(in.bytes(), in.start(row), in.end(row));
            for (int path = 0; path < spans.length; path++) {
                spans[path][row] = search.span(path);
            }
        }
        return new TupleColumn(Stream.of(spans).map(each -> new LongColumn(each, 0, rowCount)).toList(), rowCount);
    }

    /**
     * The same function with two more arguments: the result of {@link #find} for the text, and a constant that tells such calls apart.
     *
     * @param path      the whole way to the value, which the spans must cover
     * @param enclosing the paths of the calls of JSONExtractRaw that stood between the text and the function, innermost call first
     */
    public static FunctionDefinition reading(FunctionDefinition function, List<String> path,
            List<List<String>> enclosing) {
        return new FunctionDefinition(function.name() + "AtSpan", function.traits(), (arguments, context) -> {
            int ownCount = arguments.size() - 2;
            int place = ((TupleType) arguments.get(ownCount).type()).names().indexOf(spelled(path));
            Resolved plain = function.function().resolve(arguments.subList(0, ownCount), context);
            return new Resolved(plain.type(), (columns, rowCount) -> {
                LongColumn spans = (LongColumn) ((TupleColumn) Columns.full(columns[ownCount])).elements().get(place);
                Column[] own = Arrays.copyOf(columns, ownCount);
                own[0] = !enclosing.isEmpty() && hasBrokenEscape(spans) ? extracted(own[0], enclosing)
                        : JsonLocator.located(Columns.full(own[0]), spans);
                return plain.kernel().apply(own, rowCount);
            });
        });
    }

    private static boolean hasBrokenEscape(LongColumn spans) {
        long all = 0;
        for (int row = 0; row < spans.rowCount(); row++) {
            all |= spans.valueAt(row);
        }
        return JsonSpan.hasBrokenEscape(all);
    }

    /** JSONExtractRaw changes what stands behind a broken escape, and so what it means. Then the calls are made one by one, as written. */
    private static Column extracted(Column texts, List<List<String>> paths) {
        Column result = texts;
        for (List<String> path : paths) {
            JsonLocator locator = new JsonLocator(result, path);
            result = Kernels.joinedStrings(texts.rowCount(), (row, out) -> {
                if (locator.find(row)) {
                    locator.cursor().raw(out);
                }
            });
        }
        return result;
    }
}
