package io.millrace.database.table.ttl;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.store.StoredPart;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All TTL rules of one version of a table. Immutable. */
public final class TableTtl {

    /**
     * When the TTL has work in a part.
     *
     * @param firstSeconds from this time on, applying it changes the part
     * @param wholeSeconds from this time on, it deletes every row
     */
    public record Bounds(long firstSeconds, long wholeSeconds) {}

    /** @param expiry only for its bounds: the codec is due when it would delete the whole part */
    public record Recompressing(TableTtl expiry, ColumnCodec codec) {}

    private final List<TtlAction> actions;
    private final List<Recompressing> recompressions;

    /** @throws UserException what is wrong with a rule */
    public TableTtl(TableEntry table, MergeTreeDefinition meaning, Supplier<QueryContext> contexts) {
        TtlCompiler compiler = new TtlCompiler(table, meaning, contexts);
        this.actions = compiler.actions();
        this.recompressions = compiler.recompressions();
    }

    TableTtl(Expiry expiry) {
        this.actions = List.of(new RowDeletion(expiry));
        this.recompressions = List.of();
    }

    public List<Recompressing> recompressions() {
        return recompressions;
    }

    public MergeRule at(long nowSeconds) {
        return actions.stream().map(action -> action.at(nowSeconds)).reduce(MergeRule.KEEP_ALL, MergeRule::andThen);
    }

    /** Whether one of the rows, or one of its values, has expired. */
    boolean hasExpired(Block rows, long nowSeconds) {
        return actions.stream()
                .anyMatch(action -> Arrays.stream(action.expiry().of(rows)).anyMatch(time -> time <= nowSeconds));
    }

    /** A time before which the part need not be looked at. Reads no rows; nothing is ever deleted on this estimate alone. */
    public long notBefore(StoredPart part) {
        return actions.stream().mapToLong(action -> action.expiry().notBefore(part)).min().orElse(Expiry.NEVER);
    }

    /** The columns that {@link #bounds} needs. */
    public List<String> requiredColumns() {
        return actions.stream()
                .flatMap(action -> Stream.concat(action.expiry().requiredColumns(), action.requiredColumns()))
                .distinct()
                .toList();
    }

    /** @param part gives all rows of a part in order, then null */
    public Bounds bounds(Supplier<@Nullable Block> part, long nowSeconds) {
        long first = Expiry.NEVER;
        long whole = Long.MIN_VALUE;
        Block lastRow = null;
        for (Block next = part.get(); next != null; next = part.get()) {
            // A group may span two blocks.
            Block rows = lastRow == null ? next : Columns.concat(List.of(lastRow, next));
            lastRow = next.slice(next.rowCount() - 1, next.rowCount());
            long[] deletedAt = new long[rows.rowCount()];
            Arrays.fill(deletedAt, Expiry.NEVER);
            for (TtlAction action : actions) {
                long[] times = action.expiry().of(rows);
                first = Math.min(first, action.firstChange(rows, times, nowSeconds));
                if (action instanceof RowDeletion) {
                    Arrays.setAll(deletedAt, row -> Math.min(deletedAt[row], times[row]));
                }
            }
            whole = Math.max(whole, Arrays.stream(deletedAt).max().orElseThrow());
        }
        return new Bounds(first, lastRow == null ? Expiry.NEVER : whole);
    }
}
