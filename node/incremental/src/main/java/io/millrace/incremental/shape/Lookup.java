package io.millrace.incremental.shape;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.JoinNode;
import java.util.List;
import java.util.Optional;

/**
 * A join of the view's query, which finds the rows of a source by their key.
 *
 * @param equalities those of the join's condition that bind an element of the source's key
 * @param referrer through which earlier source the rows that use a key are found; empty if no single one tells
 */
public record Lookup(JoinNode join, Source source, List<KeyEquality> equalities, Optional<Referrer> referrer) {

    public Lookup {
        equalities = List.copyOf(equalities);
    }

    /**
     * @param key an element of the source's key
     * @param value what it must equal, over the slots of the join's left side
     */
    public record KeyEquality(Bound key, Bound value) {}

    /**
     * An earlier source whose rows refer to the joined one.
     *
     * @param equalities some of the join's, with their values over the slots of that source's scan
     * @param withoutMatch the constant values that these have for a row which has no match in that source; empty if there is no such row
     */
    public record Referrer(Source source, List<KeyEquality> equalities, List<Bound> withoutMatch) {

        public Referrer {
            equalities = List.copyOf(equalities);
            withoutMatch = List.copyOf(withoutMatch);
        }
    }
}
