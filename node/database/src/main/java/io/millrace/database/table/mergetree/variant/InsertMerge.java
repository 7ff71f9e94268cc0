package io.millrace.database.table.mergetree.variant;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.RowPartitions;
import io.millrace.values.type.ColumnShapes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code optimize_on_insert}: applies a rule to each table partition of a block before it is written. Pure. */
public final class InsertMerge {
    private static final int STEP_ROWS = 65_536;

    private InsertMerge() {}

    /**
     * The rows that are left, perhaps none.
     *
     * @throws UserException see {@link RowFlag#check}
     */
    public static InsertRows apply(KeyRule rule, InsertRows rows) {
        rule.flag().ifPresent(flag -> flag.check(rows.block()));
        KeyedBlock all = new KeyedBlock(rows.block(), rows.sortKey());
        List<String> ids = rows.partitions().ids();
        List<KeyedBlock> results = new ArrayList<>();
        int[] partitions = new int[all.rowCount()];
        int count = 0;
        // A rule that only picks rows needs no memory for them, and one step saves joining the results.
        int stepRows = rule.isReplacing() ? all.rowCount() : STEP_ROWS;
        for (int id = 0; id < ids.size(); id++) {
            SortedRows reduced = rule.apply(inSteps(all, order(all, rows.partitions().rowsOf(id)), stepRows));
            for (KeyedBlock block = reduced.next(); block != null; block = reduced.next()) {
                results.add(block);
                Arrays.fill(partitions, count, count + block.rowCount(), id);
                count += block.rowCount();
            }
        }
        KeyedBlock left = results.isEmpty() ? all.slice(0, 0) : KeyedBlock.concat(results);
        return new InsertRows(left.block(),
                ids.size() == 1 ? RowPartitions.single(ids.getFirst())
                        : new RowPartitions(ids, Arrays.copyOf(partitions, count)),
                left.key(), rows.sourceRanges(), rows.layout());
    }

    /** @param selected null for all rows */
    private static int[] order(KeyedBlock all, int @Nullable [] selected) {
        int[] rows = selected == null ? ColumnShapes.sequence(all.rowCount()) : selected;
        int[] order = RowOrder.sort(selected == null ? all.key() : all.key().gather(rows, rows.length), rows.length);
        return order == null ? rows : Arrays.stream(order).map(place -> rows[place]).toArray();
    }

    private static SortedRows inSteps(KeyedBlock all, int[] order, int stepRows) {
        return new SortedRows() {
            private int at;

            @Override
            public @Nullable KeyedBlock next() {
                int[] rows = Arrays.copyOfRange(order, at, at + Math.min(order.length - at, stepRows));
                at += rows.length;
                return rows.length == 0 ? null : KeyRule.pick(all, rows, rows.length);
            }
        };
    }
}
