package io.millrace.database.table.mergetree;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.SortedRows;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.RowComparator;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * OPTIMIZE ... DEDUPLICATE: keeps the oldest of rows that are equal in some columns. Unlike other rules it remembers the distinct
 * rows of one sorting key, and asks the allowance for that memory.
 *
 * @param columns include those of the sorting key
 */
public record DeduplicateRule(List<String> columns) implements MergeRule {
    public DeduplicateRule {
        columns = List.copyOf(columns);
    }

    /** @throws UserException when a column is not stored or is named twice, or a column of a key is missing */
    public static DeduplicateRule of(List<String> columns, MergeTreeDefinition table, QueryContext context) {
        Set<String> seen = new HashSet<>();
        for (String name : columns) {
            if (table.layout().column(name) == null) {
                throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                        "DEDUPLICATE BY: the table has no stored column " + name);
            }
            if (!seen.add(name)) {
                throw new UserException(ErrorCode.COLUMN_QUERIED_MORE_THAN_ONCE,
                        "DEDUPLICATE BY names column " + name + " twice");
            }
        }
        List<String> missing = new MergeTreeRows(table, () -> context).keyColumns()
                .stream()
                .filter(name -> !seen.contains(name))
                .sorted()
                .toList();
        if (!missing.isEmpty()) {
            throw new UserException(ErrorCode.THERE_IS_NO_COLUMN,
                    "DEDUPLICATE BY needs all columns of ORDER BY and PARTITION BY. Add " + String.join(", ", missing));
        }
        return new DeduplicateRule(columns);
    }

    @Override
    public SortedRows apply(SortedRows rows) {
        return new DistinctRows(rows);
    }

    private final class DistinctRows implements SortedRows {
        private final SortedRows source;
        private @Nullable KeyedBlock previous;
        /** The rows that have the last key of the previous block. */
        private @Nullable KeyIndex seen;

        DistinctRows(SortedRows source) {
            this.source = source;
        }

        @Override
        public @Nullable KeyedBlock next() {
            KeyedBlock rows = source.next();
            if (rows == null || rows.rowCount() == 0) {
                return rows;
            }
            int lastRow = rows.rowCount() - 1;
            RowComparator keys = rows.keyComparator(rows);
            int lastRunStart = lastRow;
            while (lastRunStart > 0 && keys.compare(lastRunStart - 1, lastRow) == 0) {
                lastRunStart--;
            }
            IntStream.Builder kept = IntStream.builder();
            keepNew(rows.block(), 0, lastRunStart, kept);
            if (previous == null || rows.keyComparator(previous).compare(lastRow, previous.rowCount() - 1) != 0) {
                seen = null;
            }
            keepNew(rows.block(), lastRunStart, rows.rowCount(), kept);
            previous = rows;
            int[] picked = kept.build().toArray();
            return picked.length == rows.rowCount() ? rows : rows.gather(picked, picked.length);
        }

        private void keepNew(Block block, int fromRow, int endRow, IntStream.Builder kept) {
            if (fromRow == endRow) {
                return;
            }
            if (seen == null) {
                seen = new KeyIndex(columns.stream()
                        .map(name -> block.schema().field(name).type())
                        .toList());
            }
            Allowance.ask(seen.sizeBytes());
            int knownCount = seen.size();
            int[] numbers = seen.add(
                    columns.stream().map(name -> block.column(name).slice(fromRow, endRow)).toArray(Column[]::new),
                    endRow - fromRow);
            BitSet met = new BitSet();
            for (int i = 0; i < numbers.length; i++) {
                int fresh = numbers[i] - knownCount;
                if (fresh >= 0 && !met.get(fresh)) {
                    met.set(fresh);
                    kept.accept(fromRow + i);
                }
            }
        }
    }
}
