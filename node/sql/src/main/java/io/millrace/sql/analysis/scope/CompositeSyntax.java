package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.builtin.ConvertedArguments;
import io.millrace.sql.function.builtin.LongerForms;
import io.millrace.sql.function.geo.GeoFunctions;
import io.millrace.sql.function.hash.HashFunctions;
import io.millrace.sql.function.json.JsonPath;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Uses of tuples, subcolumns and arguments that name no function or type of their own, so that only analysis can find them. */
public enum CompositeSyntax {
    NESTED("a Nested column as one array", 3),
    SUBCOLUMN("a subcolumn", 3),
    TUPLE_OPERATION("arithmetic or reverse of a tuple", 3),
    ROW_SUBQUERY("a scalar subquery with several columns", 3),
    LONGER_FORM("an optional argument of arrayUniq, arrayEnumerateUniq, countSubstrings, port or toStartOfInterval", 5),
    MULTI_POLYGON("pointInPolygon with several polygons", 6),
    LATER_RESULT("an expression of type Variant", 6),
    UNFOLDED_LAMBDA("arrayJoin of a function with a lambda", 6),
    INTERVAL_TUPLE("a tuple of intervals", 6),
    HASH_CHAIN("several values in sipHash128, murmurHash3_128 or halfMD5", 6),
    QUOTED_INTERVAL("an interval with a quoted number", 6),
    CONVERTED_ARGUMENT("a search in an Enum, or a time moved by a float", 6),
    JSON_RANGE("a JSON path with a wildcard, a range or a name in brackets", 5);

    private static final ScopedValue<Set<CompositeSyntax>> USED = ScopedValue.newInstance();
    private static final Set<String> TUPLE_OPERATIONS = Set.of("plus", "minus", "multiply", "divide", "modulo",
            "intDiv",
            "intDivOrZero", "negate", "reverse");
    private static final Set<String> PATH_FUNCTIONS = Set.of("JSON_VALUE", "JSON_QUERY", "JSON_EXISTS");

    private final String text;
    private final int formatLevel;

    CompositeSyntax(String text, int formatLevel) {
        this.text = text;
        this.formatLevel = formatLevel;
    }

    /** The least level of a stored definition that uses it. */
    public int formatLevel() {
        return formatLevel;
    }

    /** As a message names it. */
    public String text() {
        return text;
    }

    /** Runs {@code work}, and returns what the queries and expressions use that it analyzes on this thread. */
    public static Set<CompositeSyntax> usedDuring(Runnable work) {
        Set<CompositeSyntax> used = EnumSet.noneOf(CompositeSyntax.class);
        ScopedValue.where(USED, used).run(work);
        return used;
    }

    public void note() {
        if (USED.isBound()) {
            USED.get().add(this);
        }
    }

    /** An old function can give a new type. */
    public static void noteResult(DataType type) {
        if (USED.isBound() && TypeTraits.contains(type, each -> each instanceof VariantType)) {
            LATER_RESULT.note();
        }
    }

    public static void noteCall(String function, List<Bound> arguments) {
        if (function.equals("getSubcolumn")) {
            SUBCOLUMN.note();
        } else if (function.equals("nested")) {
            NESTED.note();
        } else if (function.equals("pointInPolygon")
                && GeoFunctions.hasMultiPolygon(arguments.stream().map(Bound::type).toList())) {
            MULTI_POLYGON.note();
        } else if (TUPLE_OPERATIONS.contains(function)
                && arguments.stream().anyMatch(a -> TypeTraits.plain(a.type()) instanceof TupleType)) {
            TUPLE_OPERATION.note();
        } else if (USED.isBound() && LongerForms.has(function, arguments.stream().map(Bound::type).toList())) {
            LONGER_FORM.note();
        } else if (USED.isBound() && HashFunctions.isChain(function, arguments.stream().map(Bound::type).toList())) {
            HASH_CHAIN.note();
        } else if (USED.isBound() && ConvertedArguments.has(function, arguments.stream().map(Bound::type).toList())) {
            CONVERTED_ARGUMENT.note();
        } else if (USED.isBound() && PATH_FUNCTIONS.contains(function) && arguments.size() == 2
                && hasRanges(function, arguments.getLast())) {
            JSON_RANGE.note();
        }
    }

    private static boolean hasRanges(String function, Bound path) {
        return path instanceof Bound.Constant text && StringType.isStringLike(TypeTraits.plain(text.type()))
                && !new JsonPath(function, new Argument(text.type(), text.value()).string()).isPlain();
    }
}
