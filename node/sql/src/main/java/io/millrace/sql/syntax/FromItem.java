package io.millrace.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What stands after FROM. Joins lean to the left. Immutable. */
public sealed interface FromItem {

    record Table(QualifiedName name, @Nullable String alias, boolean isFinal,
            @Nullable Sample sample) implements FromItem {

        public static Table of(QualifiedName name) {
            return new Table(name, null, false, null);
        }
    }

    /** A table function, {@code numbers(10)}, or a view with parameters. Only a view has a database, only one over tables has FINAL. */
    record Function(@Nullable String database, Expression.FunctionCall call, @Nullable String alias,
            boolean isFinal) implements FromItem {
        public Function(Expression.FunctionCall call, @Nullable String alias) {
            this(null, call, alias, false);
        }

        /** Whether it is written like a view: {@code name(a = 1)}. In {@code numbers(a = 1)} that is a comparison. */
        public boolean hasNamedArguments() {
            return !call.name().matches("(numbers|zeros)(_mt)?|generate(_s|S)eries|(?i)values") && call.arguments()
                    .stream()
                    .anyMatch(argument -> argument instanceof Expression.FunctionCall pair
                            && pair.name().equals("equals"));
        }
    }

    /** @param isView it is written as {@code view(…)}, and so reads tables as a plain view does */
    record QuerySource(Query query, @Nullable String alias, boolean isView) implements FromItem {
        public QuerySource(Query query, @Nullable String alias) {
            this(query, alias, false);
        }
    }

    /**
     * @param on null without ON
     * @param using empty without USING
     */
    record Join(FromItem left, FromItem right, JoinKind kind, @Nullable JoinStrictness strictness,
            boolean global, @Nullable Expression on, List<Expression> using) implements FromItem {
        public Join {
            using = List.copyOf(using);
        }

        /** Whether it joins by all columns that the sides have in common. */
        public boolean isNatural() {
            return on == null && using.isEmpty() && kind != JoinKind.CROSS && kind != JoinKind.COMMA
                    && kind != JoinKind.PASTE;
        }
    }

    /** {@code left [LEFT] ARRAY JOIN arrays}. */
    record ArrayJoin(FromItem left, boolean keepEmpty, List<Expression> arrays) implements FromItem {
        public ArrayJoin {
            arrays = List.copyOf(arrays);
        }
    }

    enum JoinKind {
        INNER, LEFT, RIGHT, FULL, CROSS, PASTE,
        /** {@code FROM a, b}: a cross join that WHERE may narrow. */
        COMMA
    }

    enum JoinStrictness {
        ANY, ALL, ASOF, SEMI, ANTI
    }

    /** {@code SAMPLE ratio [OFFSET offset]}, each as it was written: {@code 0.1} or {@code 1/10}. */
    record Sample(String ratio, @Nullable String offset) {}
}
