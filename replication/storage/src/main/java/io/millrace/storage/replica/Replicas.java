package io.millrace.storage.replica;

import io.millrace.coordination.commit.WindowLimits;
import io.millrace.coordination.failure.FaultHandler;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.store.DiskRoom;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.store.TableTombstones;
import io.millrace.storage.transfer.CopyQuestion;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.storage.transfer.TableState;
import io.millrace.storage.transfer.TransferSource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All replicas of this node, each with its thread; what they fetch; what they give to other nodes. For any thread.
 */
public final class Replicas implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);
    private static final int FETCH_THREADS = 3;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ReplicaContext context;
    private final FetchQueue fetches;
    private final Map<UUID, Running> tables = new ConcurrentHashMap<>();
    private final Map<UUID, WindowLimits> windows = new ConcurrentHashMap<>();
    private final MetaSpace drops;
    /** For each dropped table whose parts may still be on the disk, what deletes them. A full disk can refuse a deletion. */
    private final Map<UUID, Runnable> deletions = new ConcurrentHashMap<>();
    private final Set<UUID> beingDeleted = ConcurrentHashMap.newKeySet();
    private volatile BiPredicate<UUID, String> laterTables = (_, _) -> false;
    private final Placements placements;

    /** A replica and the thread that owns it. */
    private final class Running {
        private final TableReplica replica;
        private final FaultHandler faults;
        private volatile @Nullable Task thread;
        private volatile boolean stopping;
        private volatile boolean dropping;

        Running(TableReplica replica, FaultHandler faults) {
            this.replica = replica;
            this.faults = faults;
        }

        void start(Threads threads) {
            String name = "replica-" + replica.path();
            thread = threads.startLight(name, () -> run(threads, name));
        }

        private void run(Threads threads, String name) {
            try {
                while (goesOn()) {
                    threads.runHeavy(name, () -> workWhile(() -> !replica.isIdle()));
                    workWhile(replica::isIdle);
                }
            } catch (RuntimeException | Error e) {
                faults.fault("following the log of " + replica.path(), e);
            } finally {
                threads.runHeavy(name, this::end);
            }
        }

        private boolean goesOn() {
            return !stopping && !Thread.currentThread().isInterrupted();
        }

        private void workWhile(BooleanSupplier condition) {
            try {
                while (goesOn() && condition.getAsBoolean()) {
                    if (replica.doWork() == 0 && !stopping) {
                        replica.await();
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void end() {
            try {
                replica.close(dropping);
            } catch (RetriableException e) {
                LOG.warn("Replica of {} is closed, but cleanup failed: {}", replica.path(), e.getMessage());
                if (dropping) {
                    deletions.put(replica.tableId(), replica::deleteStored);
                }
            } catch (RuntimeException | Error e) {
                faults.fault("closing the replica of " + replica.path(), e);
            }
        }

        void stop(boolean isDropped) {
            dropping = isDropped;
            stopping = true;
            replica.wake();
            Task running = thread;
            try {
                if (running != null && !running.join(STOP_TIMEOUT)) {
                    // The thread waits for ZooKeeper at most for its operation timeout, then sees the flag.
                    LOG.warn("Replica of {} is still busy after {}; it will stop in the background", replica.path(),
                            STOP_TIMEOUT);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    public Replicas(ReplicaContext context) {
        this.context = context;
        this.fetches = new FetchQueue(context, FETCH_THREADS);
        this.drops = context.store().space("drops");
        this.placements = new Placements(context.znodes(), context.ticker());
        drops.scan("").keySet().stream().map(UUID::fromString).forEach(this::deleteLater);
    }

    /** An insert that began before the table was closed may still prepare a part, so this drop leaves a tombstone too. */
    private void deleteLater(UUID closedTable) {
        deletions.put(closedTable, () -> {
            StoreBatch batch = new StoreBatch();
            new TableTombstones(context.store()).add(closedTable, batch);
            AppliedState.deleteClosed(context.store(), closedTable, batch);
        });
    }

    /** @throws RetriableException the disk refuses, or another thread is deleting the parts. No later table with this id may open then */
    private void finishDeletion(UUID tableId) {
        if (!deletions.containsKey(tableId)) {
            return;
        }
        if (!beingDeleted.add(tableId)) {
            throw new RetriableException("the parts of dropped table " + tableId + " are being deleted");
        }
        try {
            Optional.ofNullable(deletions.get(tableId)).ifPresent(Runnable::run);
            deletions.remove(tableId);
        } finally {
            beingDeleted.remove(tableId);
        }
    }

    public Placements placements() {
        return placements;
    }

    /** Opens a table's replica, which then follows the table's log by itself, as soon as ZooKeeper answers. */
    public TableReplica open(ReplicaSpec spec) {
        finishDeletion(spec.tableId());
        if (drops.get(spec.tableId().toString()) != null) {
            drops.delete(spec.tableId().toString()); // of an earlier table with this id; registering finishes a drop that has begun
        }
        TableReplica replica = new TableReplica(spec, context, fetches, new PollInterval(tables::size));
        Running running = new Running(replica, context.faults());
        if (tables.putIfAbsent(spec.tableId(), running) != null) {
            throw new IllegalStateException("table " + spec.tableId() + " is open already");
        }
        running.start(context.threads());
        return replica;
    }

    /** Sets a table's deduplication window. Call it before {@link #open}, or the default may cut a larger window short. */
    public void limitWindow(UUID tableId, WindowLimits limits) {
        windows.put(tableId, limits);
    }

    WindowLimits windowOf(UUID tableId) {
        return windows.getOrDefault(tableId, WindowLimits.DEFAULT);
    }

    /** The replica is marked first, so a query that does not find it here also sees that it must not read it. */
    private @Nullable Running unregister(UUID tableId) {
        find(tableId).ifPresent(TableReplica::beginLeaving);
        return tables.remove(tableId);
    }

    /** Stops following; parts and progress stay on disk. */
    public void close(UUID tableId) {
        Running running = unregister(tableId);
        if (running != null) {
            running.stop(false);
        }
    }

    /**
     * Drops the table: its local parts now, its tree in ZooKeeper now or as soon as ZooKeeper answers, even after a restart.
     * Harmless on several nodes at once.
     */
    public void drop(UUID tableId, TablePath path) {
        drops.put(tableId.toString(), path.path().getBytes(StandardCharsets.UTF_8));
        Running running = unregister(tableId);
        if (running != null) {
            running.stop(true);
        } else {
            deleteLater(tableId);
        }
        windows.remove(tableId);
        finishDrops();
    }

    /** Deletes what the store has of a table that is not open, so that it opens as a new replica. ZooKeeper is left alone. */
    public static void deleteClosed(PartStore store, UUID tableId) {
        AppliedState.deleteClosed(store, tableId, new StoreBatch());
    }

    /**
     * How far a replica is on disk.
     *
     * @param publishedIndex an applied index that ZooKeeper has had of it; -1 if none is known
     */
    public record Stored(long appliedIndex, String stateHash, long publishedIndex) {}

    /** Whether the table is open or not. */
    public static Stored stored(PartStore store, UUID tableId, String replica) {
        return AppliedState.stored(store, tableId, replica);
    }

    /** Sets what answers {@link #isOfLaterTable}. Call it before the first drop. */
    public void findLaterTablesBy(BiPredicate<UUID, String> search) {
        laterTables = search;
    }

    /** Whether a znode of a dropped table belongs to a later table with the same id by now. */
    public boolean isOfLaterTable(UUID dropped, String path) {
        return laterTables.test(dropped, path);
    }

    /** Goes on with the drops that a full disk, a restart or an absent ZooKeeper has interrupted. */
    public void finishDrops() {
        drops.scan("").forEach((tableId, path) -> {
            try {
                TablePath dropped = new TablePath(new String(path, StandardCharsets.UTF_8));
                UUID id = UUID.fromString(tableId);
                finishDeletion(id);
                boolean isPlacementLater = isOfLaterTable(id, Placements.path(id));
                boolean isLogLater = isOfLaterTable(id, dropped.path());
                if (drops.get(tableId) == null) {
                    return; // another thread has finished the drop, or opened a later table
                }
                if (isLogLater || !new Tables(context.znodes()).drop(dropped, tableId)) {
                    LOG.info("Table {} was dropped; its path {} is kept, because another table uses it now", tableId,
                            dropped);
                }
                context.store()
                        .looseFiles()
                        .ifPresent(files -> new DetachedParts(files, id).deleteAll());
                if (!isPlacementLater) {
                    placements.delete(id);
                }
                drops.delete(tableId);
            } catch (RetriableException e) {
                LOG.info("The drop of table {} is not finished, trying again later: {}", tableId, e.getMessage());
            }
        });
    }

    public Optional<TableReplica> find(UUID tableId) {
        return Optional.ofNullable(tables.get(tableId)).map(r -> r.replica);
    }

    public Collection<TableReplica> all() {
        return tables.values().stream().map(r -> r.replica).toList();
    }

    /** Parts that are known but not here, oldest first. */
    public List<Fetch> fetches() {
        return fetches.fetches();
    }

    /** The parts that may still enter the store by a fetch, even if they have left their tables. */
    public List<PartId> beingFetched() {
        return fetches.underWay();
    }

    public DiskRoom diskRoom() {
        return context.store().room();
    }

    /** What this node serves to other nodes. */
    public TransferSource source() {
        return new TransferSource() {
            @Override
            public Optional<ServedFile> part(PartId part) {
                Optional<StoredPart> here = context.store().retain(part);
                // Each replica reads a cold part with its own configuration.
                here.filter(found -> found.fact().isCold()).ifPresent(StoredPart::release);
                return here.filter(found -> !found.fact().isCold()).map(HeldPart::new);
            }

            @Override
            public boolean isCovered(PartId part) {
                return fetches.find(part).filter(Fetch::isCovered).isPresent();
            }

            @Override
            public boolean holds(CopyQuestion question) {
                return find(question.table()).filter(table -> table.replica().equals(question.replica())
                        && table.changes().holds(question.firstBlock(), question.lastBlock())).isPresent();
            }

            @Override
            public Optional<TableState> state(UUID tableId) {
                return find(tableId).flatMap(TableReplica::state);
            }

            @Override
            public Optional<TableState> holdings(UUID tableId) {
                return find(tableId).flatMap(table -> table.copies().holdings());
            }
        };
    }

    /** The file of a part. It takes over a reference, which it gives back when it is closed. */
    public static ServedFile served(StoredPart part) {
        return new HeldPart(part);
    }

    /** A reference to a part, given back once. */
    private record HeldPart(StoredPart part) implements ServedFile {
        @Override
        public Optional<Path> file() {
            return part.file();
        }

        @Override
        public void verify() {
            part.verifyFile();
        }

        @Override
        public PartFile open() {
            return part.openFile();
        }

        @Override
        public long sizeBytes() {
            return part.sizeBytes();
        }

        @Override
        public String fileChecksum() {
            return part.fileChecksum();
        }

        @Override
        public void close() {
            part.release();
        }
    }

    @Override
    public void close() {
        List<Running> running = List.copyOf(tables.keySet())
                .stream()
                .map(this::unregister)
                .filter(Objects::nonNull)
                .toList();
        running.forEach(r -> {
            r.stopping = true;
            r.replica.wake();
        });
        running.forEach(r -> r.stop(false));
        fetches.close();
    }
}
