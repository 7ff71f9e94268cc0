package io.millrace.database.statement.define;

import io.millrace.catalog.ddl.CatalogSnapshot;
import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlSnapshots;
import io.millrace.coordination.ddl.DdlTruncatedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a CREATE from giving a table the UUID of an earlier one. The UUID names a table's log, parts, placement and outbox. So a node that
 * is behind, or deletes the earlier table late, could not tell the two apart. Such a table gets a new UUID instead, and a notice says so.
 *
 * <p>A UUID counts as used if a catalog has had it since the snapshot of the DDL log. No node opens a table that was dropped before the
 * snapshot, once all nodes have come that far. A node has one instance, for any thread.
 */
public final class UnusedUuids implements StatementTask<DdlStatement.CreateTableOrView> {
    private final StatementTasks tasks;
    private final Supplier<Catalog> applied;
    private final DdlLog log;
    private final LoggedCatalog logged;
    private final DdlSnapshots snapshots;
    private final DdlProgress progress;
    /** What was read last. Racing threads may replace it by an older one, which only costs a further reading. */
    private volatile @Nullable History last;

    /** @param used the UUIDs of all tables in the catalogs from the index {@code firstIndex} up to {@code end} */
    private record History(long firstIndex, Catalog end, Set<UUID> used) {}

    public UnusedUuids(StatementTasks tasks, Supplier<Catalog> applied, Znodes znodes, WriterFence fence) {
        this.tasks = tasks;
        this.applied = applied;
        this.log = new DdlLog(znodes, fence);
        this.logged = new LoggedCatalog(znodes, fence);
        this.snapshots = new DdlSnapshots(znodes, fence);
        this.progress = new DdlProgress(znodes, fence);
    }

    @Override
    public boolean takes(DdlStatement.CreateTableOrView create, QueryContext context) {
        return create.uuid() != null && !(create instanceof DdlStatement.CreateTable table && table.temporary());
    }

    @Override
    public QueryResult run(DdlStatement.CreateTableOrView create, StatementCall call) {
        UUID named = Objects.requireNonNull(create.uuid());
        Optional<TableEntry> holder = applied.get().byUuid(named);
        boolean isReplaced = isReplacement(create)
                && holder.filter(table -> table.name().equals(call.fullName(create.name()))).isPresent();
        // A statement fails, or does nothing, if a table that stays has its UUID.
        boolean isKept = holder.isPresent() || applied.get().shadows().anyMatch(table -> table.uuid().equals(named));
        if (isReplaced || (!isKept && wasUsed(named))) {
            call.context()
                    .notice("An earlier table has had the UUID " + named
                            + ", and a node could mix the two up. So this one gets another UUID; see system.tables");
            return tasks.runAfter(this, create.withoutUuid(), call);
        }
        DdlGuard stillUnused = new DdlGuard((before, step) -> requireUnused(named, before, step),
                DdlStatement.CreateTableOrView.class::isInstance);
        return tasks.runAfter(this, create,
                new StatementCall(call.context(), call.session(), call.client(), call.text(),
                        call.guard().and(stillUnused)));
    }

    private static boolean isReplacement(DdlStatement.CreateTableOrView create) {
        return switch (create) {
            case DdlStatement.CreateTable table -> table.mode() != DdlStatement.CreateMode.CREATE;
            case DdlStatement.CreateView view -> view.orReplace();
            case DdlStatement.CreateMaterializedView view -> view.orReplace();
        };
    }

    private void requireUnused(UUID named, Catalog before, CatalogStep step) {
        boolean isCreated = step.effects()
                .stream()
                .anyMatch(effect -> effect instanceof CatalogStep.Effect.Appeared(TableEntry table)
                        && table.uuid().equals(named));
        // This node may not have applied yet that a table of that UUID exists. The statement is then checked again.
        if (isCreated && (before.byUuid(named).isPresent()
                || (wasUsed(named) && Objects.requireNonNull(last).end().byUuid(named).isEmpty()))) {
            throw new UserException(ErrorCode.ABORTED, "A table with the UUID " + named
                    + " was created or dropped just now. Nothing was done; send the statement again");
        }
    }

    private boolean wasUsed(UUID named) {
        try {
            History history = read();
            boolean isUsed = history.used().contains(named);
            if (!isUsed) {
                requireAllNodesAt(history.firstIndex(), named);
            }
            return isUsed;
        } catch (RetriableException | DdlTruncatedException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The statement was not run, and may be sent again. Cause: " + e.getMessage(), e);
        }
    }

    private History read() {
        History known = last;
        if (known == null || known.end().ddlIndex() + 1 < log.firstKeptIndex()) {
            Catalog first = snapshots.read().map(CatalogSnapshot::catalog).orElse(Catalog.EMPTY);
            known = new History(first.ddlIndex(), first,
                    first.storedTables().map(TableEntry::uuid).collect(Collectors.toSet()));
        }
        Set<UUID> used = new HashSet<>(known.used());
        AtomicReference<Catalog> end = new AtomicReference<>(known.end());
        logged.successorsOf(known.end()).forEach(catalog -> {
            catalog.storedTables().map(TableEntry::uuid).forEach(used::add);
            end.set(catalog);
        });
        History history = new History(known.firstIndex(), Objects.requireNonNull(end.get()), used);
        last = history;
        return history;
    }

    /** Nodes report their progress only now and then, but each publishes its result of every statement. */
    private void requireAllNodesAt(long index, UUID named) {
        Set<String> behind = new TreeSet<>(index == DdlLog.START ? Set.of() : progress.nodesBefore(index));
        if (!behind.isEmpty()) {
            behind.removeAll(log.results(index, behind).keySet());
        }
        if (!behind.isEmpty()) {
            throw new UserException(ErrorCode.TOO_FEW_LIVE_REPLICAS,
                    "These nodes are so far behind that they may still have"
                            + " a dropped table with the UUID " + named + ": " + String.join(", ", behind)
                            + ". Leave out the UUID clause, start them, or remove them with SYSTEM DROP REPLICA");
        }
    }
}
