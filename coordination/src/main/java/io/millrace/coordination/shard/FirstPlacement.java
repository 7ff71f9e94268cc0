package io.millrace.coordination.shard;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogReader;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a table its first placement with a key, while others write to it. For any thread; each call blocks its own.
 *
 * <ol>
 * <li>Freeze the placement, or create a frozen one without a key. Writers that know of it wait.
 * <li>Raise the head of each log. A writer that knew of no placement fails on that, and looks again. A log that is created later is
 * created after the placement, so its writers see that.
 * <li>Look which shards have rows. None can be added now.
 * <li>Write the placement, expecting the version of step 1 and the shards of step 3: the removal of a shard gives away only the slots that it
 * finds. It goes through the fence, so that the disk remembers it before any row does.
 * </ol>
 * After a crash the frozen placement is thawed by the next writer. It has no key, so the steps are done again.
 */
public record FirstPlacement(Znodes znodes, Ticker ticker, WriterFence fence, Placements placements,
        Topologies topologies) {
    private static final Logger LOG = LoggerFactory.getLogger(FirstPlacement.class);
    private static final Duration TIMEOUT = Placements.LONGEST_FREEZE.multipliedBy(3);
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int LOG_BATCH = 100;

    /**
     * Returns the table's placement, which may have another key if it was there before.
     *
     * @param logs    lists the logs whose rows count, each with its shard
     * @param require gets the shards that have rows, and may throw to refuse the placement
     * @throws RetriableException perhaps not made
     */
    public Versioned<Placement> ensure(UUID table, String key, Supplier<Map<TablePath, String>> logs,
            Consumer<List<String>> require) {
        Deadline deadline = Deadline.after(ticker, TIMEOUT);
        Retry retry = Retry.every(PAUSE);
        while (true) {
            Optional<Versioned<Placement>> found = placements.awaitThawed(table, deadline);
            if (found.isPresent() && found.get().value().hasKey()) {
                return found.get();
            }
            require.accept(shardsWithRows(topologies.current(), logs.get())); // before the freeze, so that a refusal blocks no writer
            try {
                make(table, key, found, logs, require);
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                if (!retry.pause(deadline)) {
                    throw new RetriableException("the placement of table " + table + " could not be made", e);
                }
            }
        }
    }

    private void make(UUID table, String key, Optional<Versioned<Placement>> before,
            Supplier<Map<TablePath, String>> logs, Consumer<List<String>> require) {
        Placement frozen = before.map(Versioned::value).orElse(Placement.KEYLESS).frozen(fence.node());
        int version = before.map(found -> found.version() + 1).orElse(0);
        znodes.multi(List.of(before.isPresent() ? Placements.write(table, frozen, version - 1)
                : placements.create(table, frozen))); // step 1
        try {
            long session = znodes.sessionId();
            Map<TablePath, String> all = logs.get();
            all.keySet().forEach(this::raiseHead); // step 2
            List<ZnodeOp> ops = new ArrayList<>(topologies.checkOfShards());
            Topology topology = topologies.fresh();
            List<String> withRows = shardsWithRows(topology, all); // step 3
            if (znodes.sessionId() != session) {
                throw new RetriableException("the ZooKeeper session changed while reading: before=" + session);
            }
            require.accept(withRows);
            Placement made = layout(key, topology, withRows).withMoves(frozen.moves());
            ops.add(Placements.write(table, made, version));
            fence.writeOnce(ops); // step 4
            LOG.info("Table {} has a placement now: {}", table, made);
        } catch (RuntimeException e) {
            var _ = placements.thaw(table, new Versioned<>(frozen, version));
            throw e;
        }
    }

    static Placement layout(String key, Topology topology, List<String> withRows) {
        if (withRows.size() == 1) {
            return Placement.allOn(key, withRows.getFirst());
        }
        SequencedMap<String, Integer> weights = new LinkedHashMap<>();
        topology.shards()
                .stream()
                .filter(shard -> shard.state() == ShardState.ACTIVE)
                .forEach(shard -> weights.put(shard.name(), shard.weight()));
        return Placement.spread(key, weights).withEnforced(withRows.isEmpty());
    }

    private void raiseHead(TablePath log) {
        new Tables(znodes).head(log)
                .ifPresent(head -> znodes.multi(List.of(head.value().sameLife(log),
                        new ZnodeOp.SetData(log.log(), LogHead.CODEC.text(head.value()), head.version()))));
    }

    /** It may also name a shard whose rows were dropped a moment ago. */
    public List<String> shardsWithRows(Topology topology, Map<TablePath, String> logs) {
        Set<String> found = new HashSet<>();
        logs.forEach((log, shard) -> {
            if (!found.contains(shard) && hasRows(log)) {
                found.add(shard);
            }
        });
        return topology.names().stream().filter(found::contains).toList();
    }

    /** By the replica that is furthest, and the entries that it has still to apply. */
    private boolean hasRows(TablePath log) {
        try {
            Optional<ReplicaState> furthest = new ReplicaRegistry(znodes, log).list()
                    .stream()
                    .map(ReplicaStatus::state)
                    .filter(state -> state.appliedIndex() > TableLog.START)
                    .max(Comparator.comparingLong(ReplicaState::appliedIndex));
            if (furthest.filter(ReplicaState::hasParts).isPresent()) {
                return true;
            }
            LogReader reader = new TableLog(znodes, log).newReader();
            List<IndexedEntry> entries = reader.read(furthest.map(ReplicaState::appliedIndex).orElse(TableLog.START),
                    LOG_BATCH);
            while (!entries.isEmpty()) {
                if (entries.stream()
                        .map(IndexedEntry::entry)
                        .anyMatch(entry -> entry instanceof LogEntry.PartsAdded
                                || entry instanceof LogEntry.PartsReplaced)) {
                    return true;
                }
                entries = reader.read(entries.getLast().index(), LOG_BATCH);
            }
            return false;
        } catch (TableGoneException e) {
            return false; // not created yet
        } catch (LogTruncatedException e) {
            return true;
        }
    }
}
