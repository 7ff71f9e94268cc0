package io.millrace.incremental.shape;

import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mergetree.MergeTreeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One table in the FROM clause of a view.
 *
 * @param position its place among the view's sources, and all that {@code equals} compares
 * @param name as the user knows the table
 * @param scan how the query reads it
 * @param read a scan of the table that has the rows, with the columns of {@code scan} and those of the key
 * @param key the elements of its sorting key, over the slots of {@code read}
 * @param isKeyed whether a row replaces the earlier ones with its key
 */
public record Source(int position, String name, MergeTreeTable table, ScanNode scan, ScanNode read, List<Bound> key,
        boolean isKeyed) {

    public Source {
        key = List.copyOf(key);
    }

    public UUID uuid() {
        return table.definition().uuid();
    }

    /** Returns the table with its rows. Only the check of a view that is not created yet meets tables without any. */
    public MergeTreeSource stored() {
        return (MergeTreeSource) table;
    }

    /** The slots that rows of this source have in a round. */
    public Layout layout() {
        return read.layout();
    }

    /** Whether this step of the query's plan is the scan of this source. A table that is joined with itself is two sources. */
    public boolean isScannedBy(PlanNode step) {
        return step instanceof ScanNode other && other.layout().slots().equals(scan.layout().slots());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Source that && position == that.position;
    }

    @Override
    public int hashCode() {
        return position;
    }
}
