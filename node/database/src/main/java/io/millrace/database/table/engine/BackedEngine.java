package io.millrace.database.table.engine;

import io.millrace.catalog.definition.BackingTable;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.keyvalue.BackedSource;
import io.millrace.database.table.keyvalue.RowEdit;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Log, TinyLog, StripeLog, Set, Join and EmbeddedRocksDB: replicated parts of a {@link BackingTable}. */
final class BackedEngine implements SmallEngine {
    /** The timeout of each wait: for ZooKeeper, running merges, missing parts and other replicas. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final TableEntry entry;
    private final ServerDefaults server;
    private final StorageServices storage;
    private final TableResolver resolver;
    private volatile @Nullable Open open;

    private record Open(MergeTreeEngine parts, BackedSource source) {}

    BackedEngine(TableEntry entry, ServerDefaults server, StorageServices storage, TableResolver resolver) {
        this.resolver = resolver;
        this.entry = entry;
        this.server = server;
        this.storage = storage;
    }

    @Override
    public TableEntry entry() {
        return entry;
    }

    @Override
    public TableDefinition describe() {
        DdlStatement.Key key = entry.storage().primaryKey();
        return Definitions.of(entry, List.of(), List.of(), key == null ? List.of() : key.expressions(), List.of());
    }

    private MergeTreeEngine parts() {
        Open now = open;
        return now != null ? now.parts() : new MergeTreeEngine(BackingTable.entryOf(entry), server, storage);
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        parts().check(after, isNew);
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        MergeTreeEngine parts = parts();
        parts.open(previous instanceof BackedEngine before ? before.parts() : null);
        open = new Open(parts, BackedSource.of(describe(), BackingTable.of(entry), parts.rows(),
                () -> resolver.cluster("cluster").requireFilled(entry.name())));
    }

    @Override
    public BackedSource rows() {
        return Objects.requireNonNull(open, "not open").source();
    }

    @Override
    public TableSource withoutRows() {
        BackingTable backing = BackingTable.of(entry);
        return backing.purpose()
                .<TableSource> map(purpose -> new EmptyLookup(describe(), purpose, backing.keys()))
                .orElseGet(SmallEngine.super::withoutRows);
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        Block stored = rows().stored(rows, storage.context().clock().instant());
        return stored.rowCount() == 0 ? new TableWrite.None() : parts().write(stored, ranges, maxPartitions);
    }

    @Override
    public void optimize(QueryContext context) {
        if (entry.kind() == TableKind.LOG || entry.kind() == TableKind.SET) {
            throw unsupported("OPTIMIZE");
        }
        mergeAll(MergeRule.KEEP_ALL, context);
    }

    /** Edits the result of a merge of all parts. Part by part, deleting a row would bring back the row that it hides. */
    @Override
    public void edit(List<RowEdit> edits, QueryContext context) {
        boolean isDelete = edits.stream().allMatch(RowEdit::isDelete);
        if (entry.kind() != TableKind.KEY_VALUE && !(entry.kind() == TableKind.JOIN && isDelete)) {
            throw unsupported(isDelete ? "DELETE" : "UPDATE");
        }
        mergeAll(edits.stream().map(MergeRule.class::cast).reduce(MergeRule.KEEP_ALL, MergeRule::andThen), context);
        if (context.settings().get(QuerySettings.MUTATIONS_SYNC) >= 2) {
            merges().drops().awaitReplicas(true, TIMEOUT);
        }
    }

    private void mergeAll(MergeRule rule, QueryContext context) {
        merges().optimize(new OptimizeRequest(Optional.empty(), true, rule, TIMEOUT, false), context.allowance());
    }

    private TableMerges merges() {
        return storage.merging()
                .merges()
                .find(entry.uuid())
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                        "Table " + entry.name() + " was detached or dropped"));
    }

    @Override
    public void close() {
        parts().close();
    }

    @Override
    public void detach() {
        parts().detach();
    }

    @Override
    public void drop() {
        parts().drop();
    }
}
