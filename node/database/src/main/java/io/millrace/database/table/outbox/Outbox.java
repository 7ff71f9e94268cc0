package io.millrace.database.table.outbox;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.ingest.settings.ViewDelivery;
import io.millrace.storage.load.LoadTarget;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartIndex;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries one table's rows to its destination, on this node. It holds nothing until it is started, and lives on through ALTERs. Any thread;
 * the lock orders only starting and stopping.
 */
public final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
    private static final String MARKS = "outboxes";
    private static final Duration INSERT_TIMEOUT = Duration.ofMinutes(2);
    /** A short timeout: a consumer offers its block again, and shows the reason meanwhile. */
    private static final Duration CONSUMER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(50);

    private final UUID id;
    private final StorageServices storage;
    /** It is held while the replica is opened. A monitor would block the scheduler of the simulation meanwhile. */
    private final Lock lifecycle = new ReentrantLock();
    private final AtomicInteger waitingDrops = new AtomicInteger();
    private volatile OutboxDestination destination;
    private volatile @Nullable OutboxWorker worker;
    private volatile @Nullable OutboxTable table;
    private volatile boolean isClosed;
    private volatile boolean hasAwaitedReplicas;

    public Outbox(UUID owner, OutboxDestination destination, StorageServices storage) {
        this.id = idOf(owner);
        this.destination = destination;
        this.storage = storage;
    }

    /** The id of the hidden table. Statements cannot reach it, because no catalog has it. */
    public static UUID idOf(UUID owner) {
        return UUID.nameUUIDFromBytes(("outbox of " + owner).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the texts by which a RESTORE records what a table's destination has got. The UUID stays through a RENAME, and the name
     * stays when the table is created again or replaced.
     */
    public static Set<String> namesOf(TableEntry owner) {
        return Set.of(owner.uuid().toString(), owner.name().toString());
    }

    /** For the schema of a new log. */
    public static String newSenderId(UUID random) {
        return OutboxTable.ID_PREFIX + random;
    }

    /** Lists the outboxes that this node has a replica of. */
    private static MetaSpace marks(StorageServices storage) {
        return storage.context().store().space(MARKS);
    }

    /** The znodes with the sender ids of this node's outboxes. A recovered ZooKeeper needs them, or parts are sent twice. */
    public static Set<String> senderIdPaths(PartStore store, String shard) {
        return store.space(MARKS)
                .scan("")
                .keySet()
                .stream()
                .map(id -> TablePath.of(UUID.fromString(id), shard).schema())
                .collect(Collectors.toSet());
    }

    private static void mark(UUID id, StorageServices storage) {
        if (marks(storage).get(id.toString()) == null) {
            marks(storage).put(id.toString(), new byte[] {1});
        }
    }

    /**
     * Opens the outbox of a table that a RESTORE has staged. Nothing is sent until the table is published. The outbox has a sender id of
     * its own, so no progress that the destination has of the original counts for it.
     */
    public static LoadTarget stage(TableEntry owner, TableLayout layout, StorageServices storage) {
        UUID id = idOf(owner.uuid());
        mark(id, storage);
        TableReplica replica = OutboxTable.openReplica(id, TablePath.of(id, storage.macros().shard()), layout, storage);
        return new LoadTarget("the outbox of " + owner.name(), replica, new OutboxTable.NoMerges(replica),
                TargetDisk.LOCAL);
    }

    UUID id() {
        return id;
    }

    TablePath path() {
        return TablePath.of(id, storage.macros().shard());
    }

    public OutboxKind kind() {
        return destination.kind();
    }

    OutboxDestination destination() {
        return destination;
    }

    Optional<OutboxTable> table() {
        return Optional.ofNullable(table);
    }

    /** A statement that this node has missed may change the destination, unless the table is being dropped. */
    boolean knowsDestination() {
        return storage.hasAllDefinitions().getAsBoolean() || waitingDrops.get() > 0;
    }

    /** The table has a new definition or configuration. */
    public void use(OutboxDestination next) {
        lifecycle.lock();
        try {
            destination = next;
            table().ifPresent(open -> open.replica().updateLayout(next.layout()));
        } finally {
            lifecycle.unlock();
        }
    }

    /** Starts if this node had a replica before: it may have parts, even if no view is left. */
    public void resume() {
        if (marks(storage).get(id.toString()) != null) {
            open();
        }
    }

    /** Starts looking for the outbox, so that this node copies it and can send it. Does not contact the destination. */
    public void start() {
        var _ = worker();
    }

    private OutboxWorker worker() {
        lifecycle.lock();
        try {
            OutboxWorker running = worker;
            if (running == null) {
                requireOpen();
                running = new OutboxWorker(this, destination.table().toString(), storage);
                worker = running;
                running.start();
            }
            return running;
        } finally {
            lifecycle.unlock();
        }
    }

    void open() {
        lifecycle.lock();
        try {
            requireOpen();
            if (table == null) {
                mark(id, storage);
                Signal changes = worker().changes();
                table = new OutboxTable(id, path(), destination, storage, changes::raise);
                changes.raise();
            }
        } finally {
            lifecycle.unlock();
        }
    }

    private void requireOpen() {
        if (isClosed) {
            throw new UserException(ErrorCode.ABORTED, "Table " + destination.table() + " was detached or dropped");
        }
    }

    /** A part that is ready to be committed. */
    public record Admitted(TableReplica replica, InsertRows rows) {}

    /**
     * Makes the outbox part of some rows. Empty if the caller has to send the rows itself, at least once.
     *
     * @param encoder the definition that the rows were made for
     * @throws UserException      the rows cannot be encoded or do not fit the destination; or an INSERT is refused
     * @throws RetriableException a block from Kafka is refused
     */
    public Optional<Admitted> admit(OutboxDestination encoder, Block rows, List<SourceRange> ranges) {
        boolean isFromKafka = !ranges.isEmpty();
        return refusing(isFromKafka, () -> choose(isFromKafka ? CONSUMER_TIMEOUT : INSERT_TIMEOUT)).map(open -> {
            InsertRows packed = pack(encoder, rows, ranges);
            // Not retriable: a consumer must give this block up, or no seek could pass it.
            destination.requireSendable(packed.block());
            return refusing(isFromKafka, () -> {
                storage.replicas().diskRoom().refusal(packed.block().sizeBytes(), 0).ifPresent(why -> {
                    throw new UserException(ErrorCode.NOT_ENOUGH_SPACE,
                            "Cannot write to the outbox of " + destination.table() + ". " + why);
                });
                return new Admitted(open.replica(), packed);
            });
        });
    }

    /** Says in whole sentences why {@link #admit} has left the sending to its caller, and what can happen then. */
    public String atLeastOnceRisk() {
        return "Views write to the Kafka table " + destination.table() + " without transactions, so after a failure its"
                + " topic can get messages twice. Cause: " + obstacle().orElse("no test transaction has worked yet")
                + ".";
    }

    /** Why views cannot use the outbox; empty if they can, or if no view has tried yet. */
    private Optional<String> obstacle() {
        return destination.delivery() == ViewDelivery.AT_LEAST_ONCE ? Optional.of("set by kafka_view_delivery")
                : Optional.ofNullable(worker).flatMap(OutboxWorker::obstacle).filter(_ -> table == null);
    }

    /** Empty until the outbox exists. */
    public Optional<TableQuorum> quorum() {
        return table().map(OutboxTable::quorum);
    }

    /**
     * Waits briefly until the live nodes of the shard have registered their replicas, at most once. They learn of a new outbox only by
     * looking for it, and until then a quorum would count this node alone.
     */
    public void awaitReplicas() {
        if (!hasAwaitedReplicas) {
            ReplicaRegistry registry = new ReplicaRegistry(storage.context().znodes(), path());
            var _ = await(() -> registry.list().size() >= storage.topologies().current().own().liveNodes().size(),
                    CONSUMER_TIMEOUT);
            hasAwaitedReplicas = true;
        }
    }

    /** The same rows always give the same part, so a lost one can be repaired. */
    public static InsertRows pack(OutboxDestination encoder, Block rows, List<SourceRange> ranges) {
        return OutboxTable.rowsOf(encoder.pack(rows), encoder.layout(), ranges);
    }

    /** A consumer must not take the state of the outbox for a broken message. */
    private static <T> T refusing(boolean isFromKafka, Supplier<T> step) {
        try {
            return step.get();
        } catch (UserException e) {
            throw isFromKafka ? new RetriableException(e.describe(), e) : e;
        }
    }

    private Optional<OutboxTable> choose(Duration maxWait) {
        requireOpen();
        if (destination.delivery() == ViewDelivery.AT_LEAST_ONCE) {
            return Optional.empty();
        }
        Optional<String> obstacle = table == null ? create(maxWait) : Optional.empty();
        if (obstacle.isPresent() && destination.delivery() == ViewDelivery.EXACTLY_ONCE) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    "Table " + destination.table() + " has kafka_view_delivery = 'exactly_once', but "
                            + obstacle.get());
        }
        if (table().filter(open -> destination.rules().isFull(open.totals())).isPresent()) {
            throw new UserException(ErrorCode.TOO_MANY_PARTS,
                    "The outbox is full" + destination.kind().limits + ". " + backlog());
        }
        return table();
    }

    private Optional<String> create(Duration maxWait) {
        CompletableFuture<Optional<String>> answer = worker().create();
        if (!await(() -> answer.isDone() || isClosed, maxWait)) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                    destination.kind().notCreatedYet(destination.table()));
        }
        requireOpen();
        if (answer.isCompletedExceptionally()) {
            Throwable cause = answer.exceptionNow();
            throw new UserException(cause instanceof UserException known ? known.code() : ErrorCode.TABLE_IS_READ_ONLY,
                    "Cannot write to " + destination.table() + ": " + cause.getMessage(), cause);
        }
        return answer.resultNow();
    }

    /**
     * Waits until the part of a committed INSERT has arrived.
     *
     * @throws UserException UNKNOWN_STATUS_OF_INSERT (319) if it has not yet, or if that cannot be told
     */
    public void awaitSent(TargetResult result) {
        boolean hasArrived;
        try {
            OutboxTable open = table().orElseThrow(() -> new RetriableException("the table was detached or dropped"));
            hasArrived = awaitPassed(open,
                    result instanceof TargetResult.Logged logged ? logged.logIndex() : open.sync(), INSERT_TIMEOUT);
        } catch (UserException | RetriableException e) {
            // Any other code would tell the client that nothing was inserted.
            throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                    "The rows are inserted, but it is not known whether they have been sent. Do not insert them again. Cause: "
                            + e.getMessage(),
                    e);
        }
        if (!hasArrived) {
            throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                    "The rows are inserted, but " + destination.kind().notArrivedYet() + ". Do not insert them again. "
                            + backlog());
        }
    }

    private boolean awaitPassed(OutboxTable open, long index, Duration maxWait) {
        AtomicBoolean isUrged = new AtomicBoolean(!destination.rules().gathers());
        return await(() -> {
            ReplicaPhase phase = open.replica().view().phase();
            if (open.hasPassed(index) || phase.isOver()) {
                return true;
            }
            isUrged.set(isUrged.get() || open.requestFlush().tryRaise(index));
            return false;
        }, maxWait) && open.hasPassed(index);
    }

    private boolean await(BooleanSupplier condition, Duration maxWait) {
        Deadline deadline = Deadline.after(storage.ticker(), maxWait);
        Signal changes = worker().changes();
        try {
            for (long seen = changes.count(); !condition.getAsBoolean(); seen = changes.count()) {
                if (deadline.isPassed() || Allowance.isCurrentOver()) {
                    return false;
                }
                changes.awaitBeyond(seen, POLL);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Requests that all committed parts be sent at once, and waits for that.
     *
     * @param allowsDuplicates whether these parts are to be sent even if the sender cannot tell whether they have arrived
     * @throws UserException TIMEOUT_EXCEEDED (159) if some are left
     */
    public void flush(boolean allowsDuplicates) {
        if (allowsDuplicates) {
            existingTable().ifPresent(open -> {
                long index = open.sync();
                open.updateNote(note -> note.allowingRepeatsUpTo(index));
            });
        }
        if (!drains(INSERT_TIMEOUT)) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "The outbox is not flushed yet. " + backlog());
        }
    }

    /** Lets the last parts leave, also on a node that is still catching up with the DDL log. */
    public void beginDrop() {
        waitingDrops.incrementAndGet();
        Optional.ofNullable(worker).ifPresent(running -> running.changes().raise());
    }

    /** Before a DROP: waits briefly for the committed parts to be sent, and throws if some are left. */
    public void requireSent() {
        beginDrop();
        try {
            if (!drains(destination.kind().dropTimeout)) {
                throw new UserException(ErrorCode.TABLE_WAS_NOT_DROPPED, "Nothing was dropped. " + backlog()
                        + ". Try again later, or discard them with "
                        + destination.kind().howToDiscard(destination.table()));
            }
        } finally {
            waitingDrops.decrementAndGet();
        }
    }

    private Optional<OutboxTable> existingTable() {
        if (table == null && worker != null && storage.context().znodes().exists(path().log())) {
            open(); // another node has just created it
        }
        return table();
    }

    private boolean drains(Duration maxWait) {
        OutboxTable open = existingTable().orElse(null);
        return open == null || open.replica().view().phase() == ReplicaPhase.GONE
                || awaitPassed(open, open.sync(), maxWait);
    }

    /** Discards the unsent messages. Returns false if the table has no outbox. */
    public boolean truncate() {
        OutboxTable open = table;
        if (open != null) {
            LOG.warn("TRUNCATE discards {} unsent messages of {}", open.totals().rowCount(), destination.table());
            open.truncate();
        }
        return open != null;
    }

    private String backlog() {
        if (isClosed) {
            return "Table " + destination.table() + " was detached or dropped";
        }
        OutboxStatus now = status().orElseThrow();
        OutboxKind kind = destination.kind();
        return "Table " + destination.table() + " has " + now.unsentRows() + " unsent " + kind.items
                + (now.reason().isEmpty() ? "; see " + kind.statusTable + " on each node" : ": " + now.reason());
    }

    /** Empty if no view writes to the table. */
    public Optional<OutboxStatus> status() {
        OutboxWorker running = worker;
        OutboxTable open = table;
        if (running == null) {
            return Optional.empty();
        }
        Optional<String> obstacle = obstacle();
        String delivery = obstacle.isPresent() && destination.delivery() != ViewDelivery.EXACTLY_ONCE ? "at_least_once"
                : open == null ? "unknown" : "exactly_once";
        PartRecord first = open == null ? null : open.head().orElse(null);
        if (open == null || first == null) {
            return Optional.of(new OutboxStatus(delivery, running.isSender(), 0, 0, 0, false, 0, 0,
                    obstacle.orElse(open == null ? running.lastError() : ""), destination.details()));
        }
        OutboxRules rules = destination.rules();
        PartIndex.Totals waiting = open.totals();
        Duration delay = open.ageOf(first);
        String reason = !first.state().hasBytes() ? "the next block is not fetched from " + first.origin() + " yet"
                : knowsDestination() ? running.lastError()
                        : "this node has not caught up with the DDL log in ZooKeeper";
        return Optional.of(new OutboxStatus(delivery, running.isSender(), waiting.partCount(), waiting.rowCount(),
                waiting.sizeBytes(), rules.isFull(waiting), Math.max(0, delay.toSeconds()),
                Math.max(0, delay.minus(rules.gatherTime()).toSeconds()), reason, destination.details()));
    }

    /** Takes no more rows, and may send for a short time what is left. The rest stays for ATTACH or UNDROP. */
    public void detach() {
        isClosed = true;
        OutboxTable open = table;
        OutboxKind kind = destination.kind();
        if (open != null && open.head().isPresent() && (kind.detachTimeout.isZero()
                || !awaitPassed(open, open.replica().view().appliedIndex(), kind.detachTimeout))) {
            LOG.warn("Table {} stops with {} unsent {}", destination.table(), open.totals().rowCount(), kind.items);
        }
        release(destination);
    }

    /** Stops, unless a newer definition has taken the outbox over. */
    public void release(OutboxDestination user) {
        if (user.equals(destination)) {
            lifecycle.lock();
            try {
                isClosed = true;
            } finally {
                lifecycle.unlock();
            }
            Optional.ofNullable(worker).ifPresent(OutboxWorker::stop);
            table().ifPresent(OutboxTable::close);
        }
    }

    /** What this node has of the outbox of a table that is not open. Another node may have sent some of it since. */
    private static long rowsLeftIn(TableEntry owner, StorageServices storage) {
        return storage.context()
                .store()
                .records(idOf(owner.uuid()))
                .stream()
                .filter(part -> part.state() == PartState.LOCAL || part.state() == PartState.KNOWN)
                .mapToLong(part -> part.fact().rowCount())
                .sum();
    }

    /** Deletes the outbox of a table that is not open. */
    public static void drop(TableEntry owner, StorageServices storage) {
        UUID id = idOf(owner.uuid());
        if (marks(storage).get(id.toString()) != null) {
            long rowCount = rowsLeftIn(owner, storage);
            if (rowCount > 0) {
                LOG.warn("Table {} is deleted with {} rows that may not have been sent", owner.name(), rowCount);
            }
            storage.merging().merges().find(id).ifPresent(TableMerges::close); // of a staged one
            storage.replicas().drop(id, TablePath.of(id, storage.macros().shard()));
            marks(storage).delete(id.toString());
        }
    }
}
