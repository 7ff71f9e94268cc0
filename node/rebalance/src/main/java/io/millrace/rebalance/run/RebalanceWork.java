package io.millrace.rebalance.run;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.NotConnectedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.file.DataFile;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.file.FileTable;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.rebalance.move.LiveMoves;
import io.millrace.rebalance.move.MoveRequest;
import io.millrace.rebalance.run.RebalanceMessages.Answer;
import io.millrace.rebalance.run.RebalanceMessages.Question;
import io.millrace.rebalance.run.RebalanceMessages.SlotCounts;
import io.millrace.rebalance.run.RebalanceMessages.Survey;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.DiskRoom;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What a node does for the runner, on the thread of the call. Stateless. */
public record RebalanceWork(LiveTables tables, TableServices services, Supplier<Catalog> catalog,
        QueryResources resources, LiveMoves moves) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** For the runner's permission to send more. A low rate makes that wait long; a dead runner breaks the call. */
    private static final Duration LONGEST_HOLD = Duration.ofDays(1);

    /** Works for the runners of all nodes from now on. Once for each node. */
    public void serve() {
        RebalanceMessages.SERVICE.serve(storage().calls(), this::answer);
    }

    private void answer(Question question, TypedCall<Answer, Question> call) {
        try {
            call.send(switch (question) {
                case RebalanceMessages.SurveyTables(List<UUID> asked) -> survey(asked);
                case RebalanceMessages.CountSlots request -> count(request, call.raw());
                case RebalanceMessages.Move(MoveRequest request) -> move(request, call);
                case RebalanceMessages.Seal _ -> seal();
                case RebalanceMessages.Proceed _ ->
                    throw new CorruptionException("a call cannot begin with " + question);
            });
        } catch (UnknownOutcomeException | ConflictException e) {
            throw new RetriableException(String.valueOf(e.getMessage()), e); // the runner plans anew from what is there
        }
    }

    private StorageServices storage() {
        return services.storage();
    }

    private Survey survey(List<UUID> asked) {
        Map<UUID, TableEntry> known = catalog.get()
                .tables()
                .collect(Collectors.toMap(TableEntry::uuid, table -> table));
        Map<UUID, TableShare> shares = new HashMap<>();
        Map<UUID, String> problems = new HashMap<>();
        for (UUID uuid : asked) {
            try {
                shares.put(uuid, shareOf(Optional.ofNullable(known.get(uuid)).orElseThrow(RebalanceWork::gone)));
            } catch (NotConnectedException e) {
                throw e;
            } catch (RetriableException | UserException e) {
                problems.put(uuid, String.valueOf(e.getMessage()));
            }
        }
        DiskRoom disk = storage().replicas().diskRoom();
        return new Survey(disk.freeBytes(), disk.totalBytes(), shares, problems);
    }

    private static RetriableException gone() {
        return new RetriableException("the table is not open");
    }

    private TableShare shareOf(TableEntry table) {
        if (table.kind().has(TableKind.Feature.OUTBOX)) {
            UUID outbox = Outbox.idOf(table.uuid());
            return storage().replicas().find(outbox).isPresent() ? shareOf(outbox, TargetDisk.LOCAL) : TableShare.NONE;
        }
        if (table.kind() == TableKind.FILE) { // its rows are not counted; each file stands for one
            List<DataFile> files = new FileTable(table, services.server()).ownFiles();
            return new TableShare(files.size(), files.stream().mapToLong(DataFile::sizeBytes).sum(), 0, 0, false);
        }
        if (table.kind() == TableKind.MEMORY) {
            return new TableShare(tables.find(table.uuid()).flatMap(TableSource::exactRowCount).orElse(0L), 0, 0, 0,
                    false);
        }
        return shareOf(table.uuid(), new StorageNames(table, storage().policies()).targetDisk());
    }

    /** By the log, so parts that this node has not fetched yet count too. */
    private TableShare shareOf(UUID table, TargetDisk targetDisk) {
        storage().merging().merges().find(table).orElseThrow(RebalanceWork::gone).sync(TIMEOUT);
        TableReplica replica = storage().replicas().find(table).orElseThrow(RebalanceWork::gone);
        boolean isMutating = isMutating(replica); // first: when a mutation is over, its rows are gone
        List<PartFact> parts = replica.storage()
                .partSet()
                .stream()
                .filter(part -> part.state() == PartState.LOCAL || part.state() == PartState.KNOWN)
                .map(PartRecord::fact)
                .filter(part -> part.rowCount() > 0)
                .toList();
        if (replica.view().phase() != ReplicaPhase.FOLLOWING) {
            throw gone(); // last: a closed table looks empty
        }
        LongSummaryStatistics sizes = parts.stream().mapToLong(PartFact::sizeBytes).summaryStatistics();
        long coldBytes = parts.stream().filter(PartFact::isCold).mapToLong(PartFact::sizeBytes).sum();
        return parts.isEmpty() ? new TableShare(0, 0, 0, 0, isMutating)
                : new TableShare(parts.stream().mapToLong(PartFact::rowCount).sum(), sizes.getSum(), sizes.getMin(),
                        sizes.getMax(), isMutating, targetDisk.keepsCold() ? coldBytes : 0);
    }

    private static boolean isMutating(TableReplica replica) {
        return !replica.storage().index().mutations().unfinished().isEmpty();
    }

    private SlotCounts count(RebalanceMessages.CountSlots request, PeerCall call) {
        UUID uuid = request.table();
        TableEntry table = catalog.get().byUuid(uuid).orElseThrow(RebalanceWork::gone);
        tables.catchUp(table);
        boolean isMutating = isMutating(storage().replicas().find(uuid).orElseThrow(RebalanceWork::gone));
        String slot = ShardingKey.parse(request.key(), table, services.contexts())
                .slotSql(request.slotCount());
        Statement.SelectStatement select = (Statement.SelectStatement) SqlParser
                .parse("SELECT toUInt64(" + slot + "), count() FROM " + SqlText.name(table.name()) + " GROUP BY "
                        + slot + " SETTINGS final = 0") // a delete marker must move too
                .statement();
        QueryContext context = resources.newContext(Principal.NODE, SettingValues.DEFAULTS)
                .serverZone(services.server().zone())
                .build();
        Map<Integer, Long> rowsBySlot = new HashMap<>();
        try (Allowance allowance = context.allowance()) {
            call.onBroken(allowance::cancel);
            try (BlockStream counts = SelectExecutor.execute(select.query(), context, tables)) {
                for (Block block = counts.next(); block != null; block = counts.next()) {
                    LongColumn slots = (LongColumn) ColumnShapes.flat(block.column(0));
                    LongColumn rows = (LongColumn) ColumnShapes.flat(block.column(1));
                    for (int row = 0; row < block.rowCount(); row++) {
                        rowsBySlot.put((int) slots.valueAt(row), rows.valueAt(row));
                    }
                }
            }
        }
        return new SlotCounts(rowsBySlot, isMutating);
    }

    private Answer move(MoveRequest request, TypedCall<Answer, Question> call) {
        return new RebalanceMessages.Moved(moves.run(request, sizeBytes -> {
            call.send(new RebalanceMessages.Sent(sizeBytes));
            call.receive(Deadline.after(storage().ticker(), LONGEST_HOLD));
        }));
    }

    /** Step 5. A commit that is tried again afterwards finds that the shard is leaving, and sealed. */
    private Answer seal() {
        if (storage().topologies().fresh().own().state() != ShardState.LEAVING) {
            throw new RetriableException("the shard of node " + storage().nodeName() + " is not leaving");
        }
        var _ = storage().context().fence().settle(Optional::empty, Deadline.after(storage().ticker(), TIMEOUT));
        return new RebalanceMessages.Sealed();
    }
}
