package io.millrace.sql.expression;

import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.function.logic.Truths;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows that meet a condition. Owned by one thread. */
public final class RowFilter {
    private final Evaluator all;
    /** Rows of {@link #all} that {@link #narrowed} has; null for all of them. */
    private int @Nullable [] rows;
    private Evaluator narrowed;
    /** Of the rows of {@link #narrowed}; null while none of them has failed. */
    private byte @Nullable [] truths;
    private int count;

    private RowFilter(Evaluator all) {
        this.all = all;
        this.narrowed = all;
        this.count = all.rowCount();
    }

    /**
     * The terms of an AND are tried from the left until no row remains, so the columns of later terms may never be asked for.
     *
     * @param condition not volatile
     */
    public static Evaluator where(Evaluator all, Bound condition) {
        RowFilter filter = new RowFilter(all);
        boolean isAnd = condition instanceof Bound.Call call && call.function().name().equals("and");
        for (Bound term : isAnd ? condition.children() : List.of(condition)) {
            if (filter.count > 0) {
                filter.require(term);
            }
        }
        return filter.count == all.rowCount() ? all
                : new Evaluator(new SlotValues(filter.count, slot -> filter.narrow().evaluateCoded(slot)));
    }

    /** Copies a column only when it is asked for. */
    public static Evaluator pick(Evaluator all, int[] rows) {
        return new Evaluator(new SlotValues(rows.length, slot -> all.evaluateCoded(slot).gather(rows, rows.length)));
    }

    private void require(Bound term) {
        // While many rows remain, it is cheaper to test all than to copy those.
        Evaluator tested = term.mayThrow() || count < narrowed.rowCount() / 4 ? narrow() : narrowed;
        byte[] passed = LogicFunctions.truths(tested.evaluate(term), term.type(), tested.rowCount());
        if (truths != null) {
            Truths.intersect(passed, truths);
        }
        count = Truths.count(passed);
        truths = count == passed.length ? null : passed;
    }

    private Evaluator narrow() {
        if (truths != null) {
            int[] kept = Truths.rows(truths, count);
            int[] earlier = rows;
            for (int i = 0; earlier != null && i < kept.length; i++) {
                kept[i] = earlier[kept[i]];
            }
            rows = kept;
            truths = null;
            narrowed = pick(all, kept);
        }
        return narrowed;
    }
}
