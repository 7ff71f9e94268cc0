package io.millrace.database.table.ttl;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.SortedRows;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code TTL … GROUP BY … SET}: expired neighbours with equal keys become one row. That is the first of them, with the assigned
 * columns replaced. The rows stay in order; see {@link KeyAssignment}.
 */
record RowGrouping(Expiry expiry, CompiledExpressions keys, List<GroupAssignment> assignments,
        KeyAssignment keyAssignment) implements TtlAction {

    @Override
    public MergeRule at(long nowSeconds) {
        return rows -> new Grouped(rows, nowSeconds);
    }

    @Override
    public Stream<String> requiredColumns() {
        return keys.requiredColumns().stream();
    }

    /** A row that is alone in its group is not due: nothing tells whether it was grouped before. */
    @Override
    public long firstChange(Block rows, long[] times, long nowSeconds) {
        IntPredicate continues = continuesKey(rows);
        return IntStream.range(1, times.length)
                .filter(continues)
                .mapToLong(row -> Math.max(times[row - 1], times[row]))
                .min()
                .orElse(Expiry.NEVER);
    }

    /** Whether a row has the keys of the row before it. */
    private IntPredicate continuesKey(Block rows) {
        List<Column> columns = keys.apply(rows);
        IntPredicate continues = row -> row > 0;
        for (int i = 0; i < columns.size(); i++) {
            RowComparator order = RowComparator.of(keys.fields().get(i).type(), columns.get(i), columns.get(i));
            continues = continues.and(row -> order.compare(row - 1, row) == 0);
        }
        return continues;
    }

    /** The states of some groups. Owned by the merging thread. */
    private final class States {

        private final List<List<Accumulator>> byAssignment = assignments.stream()
                .map(GroupAssignment::newStates)
                .toList();

        void add(Block rows, int[] groups, int groupCount) {
            for (int i = 0; rows.rowCount() > 0 && i < assignments.size(); i++) {
                assignments.get(i).add(byAssignment.get(i), rows, groups, groupCount);
            }
        }

        /** @param heads for each group, its row */
        Block assign(KeyedBlock rows, int[] heads) {
            Block block = rows.block();
            for (int i = 0; heads.length > 0 && i < assignments.size(); i++) {
                GroupAssignment assignment = assignments.get(i);
                block = ColumnReset.replace(block, assignment.column(), heads,
                        assignment.values(byAssignment.get(i), heads.length));
            }
            return block;
        }
    }

    /** Owned by the merging thread. */
    private final class Grouped implements SortedRows {

        private final SortedRows source;
        private final long nowSeconds;
        /** The first row of the group that may go on in the next block. */
        private @Nullable KeyedBlock open;
        private States openStates = new States();
        private @Nullable KeyedBlock lastWritten;
        private boolean isAtEnd;

        Grouped(SortedRows source, long nowSeconds) {
            this.source = source;
            this.nowSeconds = nowSeconds;
        }

        @Override
        public @Nullable KeyedBlock next() {
            List<KeyedBlock> out = new ArrayList<>();
            while (out.isEmpty() && !isAtEnd) {
                KeyedBlock rows = source.next();
                if (rows == null) {
                    isAtEnd = true;
                    closeOpen(null, out);
                } else if (rows.rowCount() > 0) {
                    take(rows, out);
                }
            }
            return out.isEmpty() ? null : KeyedBlock.concat(out);
        }

        private void take(KeyedBlock rows, List<KeyedBlock> out) {
            long[] times = expiry.of(rows.block());
            IntPredicate isExpired = row -> times[row] <= nowSeconds;
            IntPredicate joins = continuesKey(rows.block()).and(isExpired).and(row -> isExpired.test(row - 1));
            int from = 0;
            if (open != null && isExpired.test(0)
                    && continuesKey(Columns.concat(List.of(open.block(), rows.block().slice(0, 1)))).test(1)) {
                from = IntStream.range(1, times.length).filter(joins.negate()).findFirst().orElse(times.length);
                openStates.add(rows.block().slice(0, from), new int[from], 1);
            }
            if (from == times.length) {
                return;
            }
            closeOpen(rows.slice(from, from + 1), out);
            int[] kept = IntStream.range(from, times.length).filter(joins.negate()).toArray();
            int keptCount = kept.length;
            int end = times.length;
            if (isExpired.test(end - 1)) {
                end = kept[--keptCount];
                open = rows.gather(new int[] {end}, 1);
                openStates.add(rows.block().slice(end, times.length), new int[times.length - end], 1);
            }
            if (keptCount > 0) {
                int[] expired = IntStream.range(from, end).filter(isExpired).toArray();
                int[] groups = new int[expired.length];
                for (int i = 1; i < groups.length; i++) {
                    groups[i] = groups[i - 1] + (joins.test(expired[i]) ? 0 : 1);
                }
                int[] heads = IntStream.range(0, keptCount).filter(i -> isExpired.test(kept[i])).toArray();
                States states = new States();
                states.add(rows.block().gather(expired, expired.length), groups, heads.length);
                write(rows.gather(kept, keptCount), states, heads, open, out);
            }
        }

        private void write(KeyedBlock rows, States states, int[] heads, @Nullable KeyedBlock next,
                List<KeyedBlock> out) {
            KeyedBlock written = keyAssignment.place(rows, states.assign(rows, heads), heads, lastWritten, next);
            lastWritten = written.slice(written.rowCount() - 1, written.rowCount());
            out.add(written);
        }

        private void closeOpen(@Nullable KeyedBlock next, List<KeyedBlock> out) {
            if (open != null) {
                write(open, openStates, new int[1], next, out);
                open = null;
                openStates = new States();
            }
        }
    }
}
