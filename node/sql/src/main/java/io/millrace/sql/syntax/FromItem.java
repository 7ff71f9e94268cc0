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

    /** A table function: {@code numbers(10)}. */
    record Function(Expression.FunctionCall call, @Nullable String alias) implements FromItem {}

    record QuerySource(Query query, @Nullable String alias) implements FromItem {}

    /**
     * @param on null if joined by USING, by CROSS JOIN or by a comma
     * @param using empty if joined by ON
     */
    record Join(FromItem left, FromItem right, JoinKind kind, @Nullable JoinStrictness strictness,
            boolean global, @Nullable Expression on, List<Expression> using) implements FromItem {
        public Join {
            using = List.copyOf(using);
        }
    }

    /** {@code left [LEFT] ARRAY JOIN arrays}. */
    record ArrayJoin(FromItem left, boolean keepEmpty, List<Expression> arrays) implements FromItem {
        public ArrayJoin {
            arrays = List.copyOf(arrays);
        }
    }

    enum JoinKind {
        INNER, LEFT, RIGHT, FULL, CROSS,
        /** {@code FROM a, b}: a cross join that WHERE may narrow. */
        COMMA
    }

    enum JoinStrictness {
        ANY, ALL, ASOF, SEMI, ANTI
    }

    /** {@code SAMPLE ratio [OFFSET offset]}, each as it was written: {@code 0.1} or {@code 1/10}. */
    record Sample(String ratio, @Nullable String offset) {}
}
