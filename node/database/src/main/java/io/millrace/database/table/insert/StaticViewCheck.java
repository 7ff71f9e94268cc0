package io.millrace.database.table.insert;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Objects;

/**
 * Finds errors that every row of a materialized view would cause, in its target or in the views that read from that target, without having
 * any rows. It knows only the types, and the values that are the same in all rows: constants, and the defaults of columns that a view
 * leaves out. All methods are pure functions.
 */
final class StaticViewCheck {
    /** A row without columns, which stands for a source of which no value is known. */
    static final Block NOTHING_KNOWN = SmallRows.ONE_ROW;

    private StaticViewCheck() {}

    /**
     * Checks, from types and constants alone, that a view's rows can be inserted into its target and pass the views that read from there.
     *
     * @param isStopping the default for views without an error policy: true if a failure on a value stops the insert, false if the rows are
     *     skipped. A later view that skips is not checked against the constants that it would get
     * @throws UserException the error that every row of the view would cause
     */
    static void check(InsertPlan.View view, boolean isStopping) {
        checkTarget(view.target(), view.program().schema(), view.program().constants(NOTHING_KNOWN),
                stops(view, isStopping));
    }

    /**
     * Throws the error, if any, that every row with the columns {@code given} would cause in a table, or in the views that read from that
     * table.
     *
     * @param known one row with those of the given columns that have the same value in all rows
     */
    static void checkTarget(InsertPlan target, Schema given, Block known, boolean isStopping) {
        TargetColumns columns = Objects.requireNonNull(target.columns());
        Block stored = columns.constants(given, known);
        Objects.requireNonNull(target.constraints()).checkConstants(stored);
        target.table().checkConstants(stored);
        for (InsertPlan.View next : target.views()) {
            boolean isNextStopping = stops(next, isStopping);
            // A view that skips what it fails on may be meant to fail on the rows of this one.
            try {
                checkTarget(next.target(), next.program().schema(),
                        next.program().constants(isNextStopping ? stored : NOTHING_KNOWN), isNextStopping);
            } catch (UserException e) {
                throw next.named(e);
            }
        }
    }

    private static boolean stops(InsertPlan.View view, boolean otherwise) {
        return view.policy().map(policy -> policy == ErrorPolicy.STOP).orElse(otherwise);
    }
}
