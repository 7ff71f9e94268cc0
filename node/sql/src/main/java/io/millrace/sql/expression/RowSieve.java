package io.millrace.sql.expression;

import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.function.logic.Truths;
import io.millrace.values.column.Column;
import io.millrace.values.type.number.NumberRules;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The rows that meet a condition. Owned by one thread. */
public final class RowSieve {
    /** Each copy of the remaining rows keeps the one before it in memory, and asks it for results. So only the first few do. */
    private static final int MAX_LINKED_COPIES = 8;

    private final Evaluator all;
    /** Rows of {@link #all} that {@link #narrowed} has; null for all of them. */
    private int @Nullable [] rows;
    private Evaluator narrowed;
    /** Of the rows of {@link #narrowed}; null while none of them has failed. It may be a column's array. */
    private byte @Nullable [] truths;
    private int count;
    private int copyCount;

    private RowSieve(Evaluator all) {
        this.all = all;
        this.narrowed = all;
        this.count = all.rowCount();
    }

    /**
     * The terms of an AND are tried from the left until no row remains, so the columns of later terms may never be asked for. What
     * a term has computed is not computed again, by later terms or by the result.
     *
     * @param condition not volatile
     */
    public static Evaluator where(Evaluator all, Bound condition) {
        RowSieve filter = new RowSieve(all);
        for (Bound term : condition.isCall("and") ? condition.children() : List.of(condition)) {
            if (filter.count > 0) {
                filter.require(term);
            }
        }
        return filter.count == all.rowCount() ? all
                : new Evaluator(new SlotValues(filter.count, slot -> filter.narrow().evaluateCoded(slot),
                        (slot, some) -> filter.narrow().evaluateAt(slot, some)),
                        expression -> filter.narrow().ifComputed(expression));
    }

    /**
     * Copies a column only when it is asked for.
     *
     * @param rows ascending
     */
    public static Evaluator pick(Evaluator all, int[] rows) {
        return new Evaluator(picked(all, rows, _ -> null));
    }

    /** @param computed gives these rows of a column that has been read for more rows, or null */
    private static SlotValues picked(Evaluator all, int[] rows, Function<Bound, @Nullable Column> computed) {
        return new SlotValues(rows.length,
                slot -> Objects.requireNonNullElseGet(computed.apply(slot), () -> all.evaluateAt(slot, rows)),
                (slot, some) -> all.evaluateAt(slot, among(rows, some)));
    }

    private static int[] among(int[] rows, int[] places) {
        int[] picked = new int[places.length];
        Arrays.setAll(picked, i -> rows[places[i]]);
        return picked;
    }

    private void require(Bound term) {
        // While many rows remain, it is cheaper to test all than to copy those.
        Evaluator tested = term.mayThrow() || count < narrowed.rowCount() / 4 ? narrow() : narrowed;
        Column outcomes = tested.evaluate(term);
        // Earlier outcomes are merged into a copy. Without them none is needed.
        byte[] shared = truths == null && NumberRules.isNumber(term.type()) ? Truths.sharedWith(outcomes) : null;
        byte[] passed = shared != null ? shared : LogicFunctions.truths(outcomes, term.type(), tested.rowCount());
        if (truths != null) {
            Truths.intersect(passed, truths);
        }
        count = Truths.count(passed);
        truths = count == passed.length ? null : passed;
    }

    private Evaluator narrow() {
        if (truths != null) {
            int[] kept = Truths.rows(truths, count);
            int[] ofAll = rows == null ? kept : among(rows, kept);
            rows = ofAll;
            truths = null;
            Evaluator before = narrowed;
            Function<Bound, @Nullable Column> computed = expression -> {
                Column column = before.ifComputed(expression);
                return column == null ? null : column.gather(kept, kept.length);
            };
            narrowed = ++copyCount > MAX_LINKED_COPIES ? pick(all, ofAll)
                    : new Evaluator(picked(all, ofAll, computed), computed);
        }
        return narrowed;
    }
}
