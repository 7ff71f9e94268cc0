package io.millrace.database.table.mergetree;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.mergetree.variant.KeyRule;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartitionIds;
import io.millrace.storage.table.RowPartitions;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Reads a table with FINAL as if it had some rows that are not committed yet. Those rows count as its newest part.
 *
 * <p>The table's own FINAL gives the rows of all other keys. For the keys of the pending rows it is not enough, because it hides
 * deleted and cancelled rows, which may still outrank a pending one. So the stored versions of these keys are read without FINAL, and
 * combined with the pending rows in memory. Owned by the query's thread.
 */
public final class PendingFinal {
    private final MergeTreeSource table;
    private final MergeTreeRows keys;
    private final KeyRule rule;
    private final ScanRequest asked;
    private final QueryContext context;
    /** The wanted columns, and what the keys and the rule need. */
    private final List<String> columns;

    /** @param table gives the keys and the rule; its rows are not read */
    public PendingFinal(MergeTreeSource table, ScanRequest asked, QueryContext context) {
        this.table = table;
        this.keys = table.keys().get();
        this.rule = keys.rule().orElseThrow();
        this.asked = asked;
        this.context = context;
        Set<String> names = new LinkedHashSet<>(asked.columns());
        rule.flag().ifPresent(flag -> names.add(flag.column()));
        names.addAll(rule.columnsFor(List.copyOf(names)));
        names.addAll(new TreeSet<>(keys.keyColumns()));
        this.columns = List.copyOf(names);
    }

    /** The columns that {@link #scan} reads. */
    public List<String> columns() {
        return columns;
    }

    /**
     * @param stored  the committed rows: of the table itself, or of all its shards
     * @param pending at least one row, with the {@link #columns}
     */
    public BlockStream scan(TableSource stored, Block pending) {
        Function<Block, IntPredicate> hasPendingKey = keysOf(pending);
        Schema schema = SmallRows.schema(pending.schema(), asked.columns());
        Block combined = SmallRows.pick(combine(storedVersions(stored, hasPendingKey), pending), schema);
        BlockStream others = stored
                .scan(new ScanRequest(columns, asked.predicate(), OptionalLong.empty(), true, asked.filter()), context);
        return BlockStream.followedBy(SmallRows.map(others, schema,
                block -> SmallRows.pick(SmallRows.filter(block, hasPendingKey.apply(block).negate()), schema)),
                combined);
    }

    /** For a block, tells which of its rows have the sorting key of a pending row. */
    private Function<Block, IntPredicate> keysOf(Block pending) {
        KeyedBlock wanted = new KeyedBlock(pending, keys.sortKey(pending));
        int[] order = Objects.requireNonNullElseGet(RowOrder.sort(wanted.key(), pending.rowCount()),
                () -> ColumnShapes.sequence(pending.rowCount()));
        return block -> {
            RowComparator comparator = wanted.keyComparator(new KeyedBlock(block, keys.sortKey(block)));
            return row -> contains(order, candidate -> comparator.compare(candidate, row));
        };
    }

    private static boolean contains(int[] sorted, IntUnaryOperator comparison) {
        int low = 0;
        int high = sorted.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = comparison.applyAsInt(sorted[middle]);
            if (order == 0) {
                return true;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return false;
    }

    /** The query's filter is not used here: a version that fails it may replace one that passes it. */
    private List<Block> storedVersions(TableSource stored, Function<Block, IntPredicate> hasPendingKey) {
        List<Block> versions = new ArrayList<>();
        try (BlockStream rows = stored.scan(ScanRequest.of(columns), context)) {
            for (Block block = rows.next(); block != null; block = rows.next()) {
                Block kept = SmallRows.filter(block, hasPendingKey.apply(block));
                if (kept.rowCount() > 0) {
                    versions.add(kept);
                }
            }
        }
        return versions;
    }

    private Block combine(List<Block> versions, Block pending) {
        InsertRows all = keys.of(Columns.concat(Stream.concat(versions.stream(), Stream.of(pending)).toList()),
                List.of(), 0);
        Block merged = keys.merged(FinalScan.isByPartition(table, context) ? all
                : new InsertRows(all.block(), RowPartitions.single(PartitionIds.ALL), all.sortKey(), List.of()))
                .block();
        return rule.flag().map(flag -> flag.liveRows(merged)).orElse(merged);
    }
}
