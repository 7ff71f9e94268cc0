package io.millrace.database.table.outbox;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** This node's open replica of an outbox. Any thread. */
final class OutboxTable implements OutboxQueue {
    static final String ID_PREFIX = "millrace-outbox-";
    private static final String PARTITION = "all";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final StorageServices storage;
    private final OutboxKind kind;
    private final TableReplica replica;
    private final TableMerges merges;
    private final TableQuorum quorum;

    /** Creates the outbox in ZooKeeper, in the background, unless it is there. */
    OutboxTable(UUID id, TablePath path, OutboxDestination destination, StorageServices storage, Runnable onChange) {
        this.storage = storage;
        this.kind = destination.kind();
        this.replica = openReplica(id, path, destination.layout(), storage);
        this.merges = storage.merging().merges().find(id).orElseThrow();
        this.quorum = new TableQuorum("the outbox of " + destination.table(), replica, false);
        replica.storage().onChange(_ -> onChange.run()); // replaces the listener that plans merges
    }

    /** A RESTORE opens the replica before its table exists, on another thread, and leaves it open. */
    static TableReplica openReplica(UUID id, TablePath path, TableLayout layout, StorageServices storage) {
        synchronized (storage.replicas()) {
            return storage.replicas().find(id).orElseGet(() -> {
                // Only the sender id of the first replica is stored.
                TableReplica replica = storage.replicas()
                        .open(new ReplicaSpec(id, path, storage.macros().replica(), layout,
                                Outbox.newSenderId(storage.context().threads().newUuid())));
                var _ = storage.merging().merges().register(replica, () -> new NoMerges(replica)); // for drops and part repair
                return replica;
            });
        }
    }

    record NoMerges(TableReplica replica) implements MergeRecipe {
        @Override
        public TableLayout layout() {
            return replica.storage().layout();
        }

        @Override
        public SortedRows read(VisiblePart part) {
            throw new UserException(ErrorCode.ABORTED, "The parts of an outbox are never merged");
        }

        @Override
        public MergeRule rule() {
            return MergeRule.KEEP_ALL;
        }

        @Override
        public MergeSettings settings() {
            return new MergeSettings(1, 0, 0, 0, 0);
        }
    }

    static InsertRows rowsOf(Block packed, TableLayout layout, List<SourceRange> ranges) {
        return new InsertRows(packed, RowPartitions.single(PARTITION), SortKey.NONE, ranges, layout);
    }

    TableReplica replica() {
        return replica;
    }

    TableQuorum quorum() {
        return quorum;
    }

    String readSenderId() {
        return new Tables(replica.changes().context().znodes()).schema(replica.path())
                .orElseThrow(() -> new RetriableException("the outbox is not in ZooKeeper at " + replica.path()))
                .value()
                .text();
    }

    FlushRequests requestFlush() {
        return new FlushRequests(storage.context().znodes(), replica.path());
    }

    private PartIndex index() {
        return replica.storage().index();
    }

    /** The oldest part. */
    Optional<PartRecord> head() {
        return index().first(PARTITION, 1).stream().findFirst();
    }

    /** The time since this node got the part. */
    Duration ageOf(PartRecord part) {
        return Duration.ofMillis(storage.context().clock().millis() - part.changedAtMs());
    }

    PartIndex.Totals totals() {
        return index().totals();
    }

    /** Whether all parts up to this log index have left. */
    boolean hasPassed(long index) {
        return replica.view().appliedIndex() >= index && lastUpTo(index).isEmpty()
                && replica.view().phase() == ReplicaPhase.FOLLOWING; // last: a closed table looks empty
    }

    @Override
    public List<OutboxPart> first(int most) {
        return index().first(PARTITION, most).stream().map(OutboxTable::outboxPartOf).toList();
    }

    @Override
    public Optional<OutboxPart> lastUpTo(long index) {
        return index().lastBefore(PARTITION, index + 1).map(OutboxTable::outboxPartOf);
    }

    private static OutboxPart outboxPartOf(PartRecord part) {
        return new OutboxPart(part.fact().minBlock(), Long.toHexString(part.lineage()), part.fact().sizeBytes(),
                part.fact().schemaVersion(), part.state().hasBytes());
    }

    @Override
    public void read(OutboxPart outboxPart, List<TableColumn> columns, Consumer<Block> to) {
        try (PartSnapshot snapshot = index().between(PARTITION, outboxPart.index(), outboxPart.index() + 1)
                .stream()
                .findFirst()
                .flatMap(part -> index().snapshotOf(List.of(part.partId())))
                .orElseThrow(
                        () -> new RetriableException("block " + outboxPart.index() + " is no longer on this node"))) {
            PartManifest manifest = snapshot.parts().getFirst().manifest();
            TableScan scan = snapshot.scan(
                    new ReadRequest(columns.stream().filter(column -> manifest.column(column.id()) != null).toList()));
            for (Block rows = scan.next(); rows != null; rows = scan.next()) {
                to.accept(rows);
            }
        }
    }

    @Override
    public long sync() {
        return merges.sync(TIMEOUT);
    }

    @Override
    public void dropUpTo(long index) {
        merges.drop(part -> part.maxBlock() <= index, "sent to " + kind.receiver, TIMEOUT);
    }

    @Override
    public SendingNote readNote() {
        return new SendingNotes(storage.context().znodes(), replica.path()).read();
    }

    @Override
    public void updateNote(UnaryOperator<SendingNote> change) {
        new SendingNotes(storage.context().znodes(), replica.path()).update(change);
    }

    void truncate() {
        merges.drops().dropPartition(Optional.empty(), "TRUNCATE", TIMEOUT);
    }

    void close() {
        merges.close();
        storage.replicas().close(replica.tableId());
    }
}
