package io.millrace.backup.load;

import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupReaders;
import io.millrace.backup.load.LoadMessage.Outcome;
import io.millrace.catalog.definition.BackingTable;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.keyvalue.BackedSource;
import io.millrace.database.table.mergetree.AttachedRows;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.load.LoadFailpoints;
import io.millrace.storage.load.LoadReport;
import io.millrace.storage.load.LoadTarget;
import io.millrace.storage.load.LoadedParts;
import io.millrace.storage.load.PartLoad;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.partition.PartitionTable;
import io.millrace.storage.partition.PendingHandover;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** What a node does for the coordinator in one call. Owned by the call's thread. */
final class LoadService implements LoadReport {
    /** A coordinator that is gone is found by the call itself. One that lives may wait for the copies of other shards. */
    private static final Duration SILENCE = Duration.ofDays(7);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final LiveTables tables;
    private final TableServices services;
    private final StorageServices storage;
    private final Catalog catalog;
    private final TypedCall<LoadMessage, LoadMessage> call;
    /** Cancelled when the call breaks. */
    private final Allowance allowance;

    private LoadService(LiveTables tables, TableServices services, Catalog catalog,
            TypedCall<LoadMessage, LoadMessage> call, Allowance allowance) {
        this.tables = tables;
        this.services = services;
        this.storage = services.storage();
        this.catalog = catalog;
        this.call = call;
        this.allowance = allowance;
    }

    static void serve(LoadMessage request, TypedCall<LoadMessage, LoadMessage> call, LiveTables tables,
            TableServices services, Catalog catalog, BackupReaders readers) {
        try (Allowance allowance = services.storage().merging().merges().newAllowance()) {
            call.raw().onBroken(allowance::cancel);
            LoadService service = new LoadService(tables, services, catalog, call, allowance);
            if (request instanceof LoadMessage.Load(String backup, List<LoadMessage.Task> tasks)) {
                try (BackupReader reader = readers.join(Base64.getDecoder().decode(backup))) {
                    service.answer(tasks.stream().map(task -> service.load(task, new SavedRows(reader))).toList());
                }
            } else if (request instanceof LoadMessage.Await(List<Outcome> loaded)) {
                loaded.forEach(service::await);
                service.answer(List.of());
            } else {
                service.hold(((LoadMessage.Copy) request).twins());
            }
        } catch (CorruptionException e) {
            throw new UserException(ErrorCode.CORRUPTED_DATA, String.valueOf(e.getMessage()), e);
        }
    }

    private LoadMessage receive() {
        return call.receive(Deadline.after(storage.ticker(), SILENCE));
    }

    private void answer(List<Outcome> outcomes) {
        call.send(new LoadMessage.Done(outcomes));
    }

    @Override
    public void read(long files, long bytes) {
        allowance.checkRunning();
        if (files > 0 || bytes > 0) {
            call.send(new LoadMessage.Read(files, bytes));
        }
    }

    @Override
    public void notice(String text) {
        call.send(new LoadMessage.Notice(text));
    }

    // steps 2 and 3
    private Outcome load(LoadMessage.Task task, SavedRows saved) {
        LoadTarget staged = targetOf(task.staged());
        LoadTarget target = new LoadTarget(staged.name(), staged.replica(), staged.recipe(),
                task.target().map(table -> open(table).targetDisk()).orElse(staged.targetDisk()));
        try (PartLoad load = new PartLoad(target, storage.merging().merges().newAllowance(), this)) {
            saved.forEachPart(task, load::add);
            PartLoad.Loaded loaded = load.finish();
            return new Outcome(task.staged(), loaded.savedRows(), loaded.rows(), loaded.logIndex());
        }
    }

    // steps 4 and 7
    private void await(Outcome loaded) {
        LoadTarget target = targetOf(loaded.table());
        new LoadedParts(target.name(), target.replica()).await(loaded.logIndex(), allowance::checkRunning);
        long rows = target.replica().storage().rowCount();
        if (catalog.stagedTable(loaded.table()).isPresent() && rows != loaded.rows()) {
            throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE, "Node " + storage.nodeName() + " has " + rows
                    + " rows of " + target.name() + ", but " + loaded.rows() + " were loaded");
        }
    }

    // steps 5 to 7
    private void hold(List<LoadMessage.Twin> twins) {
        Map<UUID, PendingHandover> handovers = new LinkedHashMap<>();
        try {
            for (LoadMessage.Twin twin : twins) {
                PendingHandover handover = new PendingHandover(storage.context(), open(twin.target()), twin.replaced(),
                        allowance);
                handovers.put(twin.target(), handover);
                handover.copyAll(open(twin.staged()));
            }
            storage.context().failpoints().reach(LoadFailpoints.AFTER_COPIES);
            answer(List.of());
            while (receive() instanceof LoadMessage.Offer) {
                LoadMessage.TokenGiven tokenGiven = fenceToken(List.copyOf(handovers.values()));
                storage.context().failpoints().reach(LoadFailpoints.BEFORE_FENCE_TOKEN);
                call.send(tokenGiven);
            }
            storage.context().failpoints().reach(LoadFailpoints.BEFORE_APPLY);
            List<Outcome> applied = handovers.entrySet()
                    .stream()
                    .map(each -> new Outcome(each.getKey(), 0, 0, each.getValue().finish()))
                    .toList();
            storage.context().failpoints().reach(LoadFailpoints.AFTER_APPLY);
            answer(applied);
        } finally {
            handovers.values().forEach(PendingHandover::close);
        }
    }

    private LoadMessage.TokenGiven fenceToken(List<PendingHandover> handovers) {
        return Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(200))
                .call(Deadline.after(storage.ticker(), TIMEOUT), List.of(RetriableException.class), () -> {
                    allowance.checkRunning();
                    // The token comes first: if a table closes later, the check of its parts raises the fence above this token.
                    FenceToken fenceToken = storage.context().fence().renewedFenceToken();
                    List<JointCommit.Entries> logs = handovers.stream().map(PendingHandover::entries).toList();
                    return new LoadMessage.TokenGiven(fenceToken, logs);
                }, (last, _) -> last);
    }

    private LoadTarget targetOf(UUID table) {
        Optional<TableEntry> owner = catalog.stagedTable(table);
        if (owner.isPresent()
                && tables.newEngine(owner.get(), services, tables) instanceof OutboxEngine engine) {
            return Outbox.stage(owner.get(), engine.outboxLayout(), storage);
        }
        PartitionTable open = open(table);
        return new LoadTarget(open.name(), open.replica(), open.recipe(), open.targetDisk());
    }

    private PartitionTable open(UUID table) {
        TableEngine engine = tables.engine(table).orElseThrow(() -> notOpen(table));
        TableMerges merges = storage.merging().merges().find(table).orElseThrow(() -> notOpen(table));
        TableSource rows = engine.rows();
        return AttachedRows.partitionTable(BackingTable.entryOf(engine.entry()),
                rows instanceof BackedSource backed ? backed.parts() : (MergeTreeSource) rows, merges,
                storage.policies(), services.contexts());
    }

    private UserException notOpen(UUID table) {
        Optional<TableEntry> entry = catalog.stagedTable(table).or(() -> catalog.byUuid(table));
        return new UserException(ErrorCode.CANNOT_RESTORE_TABLE, entry.flatMap(tables::reason)
                .orElse("Table " + entry.map(each -> each.name().toString()).orElse(table.toString())
                        + " was dropped or detached on node " + storage.nodeName()));
    }
}
