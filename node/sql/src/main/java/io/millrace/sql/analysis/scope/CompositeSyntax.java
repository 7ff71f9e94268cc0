package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.tuple.TupleType;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Uses of tuples and subcolumns that name no function or type of their own, so that only analysis can find them. */
public enum CompositeSyntax {
    NESTED("a Nested column as one array"),
    SUBCOLUMN("a subcolumn"),
    TUPLE_OPERATION("arithmetic or reverse of a tuple"),
    ROW_SUBQUERY("a scalar subquery with several columns");

    private static final ScopedValue<Set<CompositeSyntax>> USED = ScopedValue.newInstance();
    private static final Set<String> TUPLE_OPERATIONS = Set.of("plus", "minus", "multiply", "divide", "modulo",
            "intDiv",
            "intDivOrZero", "negate", "reverse");

    private final String text;

    CompositeSyntax(String text) {
        this.text = text;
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

    public static void noteCall(String function, List<Bound> arguments) {
        if (function.equals("getSubcolumn")) {
            SUBCOLUMN.note();
        } else if (function.equals("nested")) {
            NESTED.note();
        } else if (TUPLE_OPERATIONS.contains(function)
                && arguments.stream().anyMatch(a -> TypeTraits.plain(a.type()) instanceof TupleType)) {
            TUPLE_OPERATION.note();
        }
    }
}
