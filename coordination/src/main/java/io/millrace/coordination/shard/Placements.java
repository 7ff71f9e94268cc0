package io.millrace.coordination.shard;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The placements in {@code /cluster/placements/<uuid>}, by the uuid of the table that stores the rows. One for each node, for any thread.
 * Whatever asks ZooKeeper throws {@link RetriableException} without a connection.
 */
public final class Placements {
    /** After this time anybody may thaw a placement. */
    public static final Duration LONGEST_FREEZE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(Placements.class);
    private static final String ROOT = "/cluster/placements";

    private final Znodes znodes;
    private final Ticker ticker;
    private final Map<UUID, Seen> seen = new ConcurrentHashMap<>();
    /** By table and log: the version of the head after which there was no placement yet. */
    private final Map<UUID, Map<TablePath, Integer>> absentAt = new ConcurrentHashMap<>();

    /** @param thawAt counts from when this node first saw that write, so clocks need not agree */
    private record Seen(Optional<Versioned<Placement>> placement, long writtenTxn, Deadline thawAt) {}

    public Placements(Znodes znodes, Ticker ticker) {
        this.znodes = znodes;
        this.ticker = ticker;
    }

    public static String path(UUID table) {
        return ROOT + "/" + table;
    }

    /** Asks ZooKeeper, in one request. The text is decoded only if it has changed. */
    public Optional<Versioned<Placement>> read(UUID table) {
        return look(table).placement();
    }

    /**
     * What this node last read, also that there was none; asks ZooKeeper only the first time. No watch renews it: a commit
     * {@linkplain #check checks} it, and the writer calls {@link #read} after a conflict.
     */
    public Optional<Versioned<Placement>> cached(UUID table) {
        Seen known = seen.get(table);
        return known != null ? known.placement() : read(table);
    }

    /** As {@link #cached}, but never asks ZooKeeper. */
    public Optional<Versioned<Placement>> known(UUID table) {
        return Optional.ofNullable(seen.get(table)).flatMap(Seen::placement);
    }

    /**
     * As {@link #known}, for a commit that checks these versions of the table's log heads. That there is none is read once for each of
     * them; see {@link FirstPlacement}.
     */
    public Optional<Versioned<Placement>> knownAt(UUID table, Map<TablePath, Integer> heads) {
        Optional<Versioned<Placement>> known = known(table);
        Map<TablePath, Integer> confirmed = absentAt.computeIfAbsent(table, _ -> new ConcurrentHashMap<>());
        if (known.isPresent() || confirmed.entrySet().containsAll(heads.entrySet())) {
            return known;
        }
        long session = znodes.sessionId();
        List<TablePath> logs = List.copyOf(heads.keySet());
        List<Optional<Znode>> now = znodes.readAll(logs.stream().map(TablePath::log).toList());
        Optional<Versioned<Placement>> found = read(table);
        // A head that is gone or lower may also be that of a dropped table. Then the commit fails on it.
        boolean mayLag = znodes.sessionId() != session || IntStream.range(0, logs.size())
                .anyMatch(i -> now.get(i).map(Znode::version).orElse(-1) < heads.getOrDefault(logs.get(i), 0));
        if (found.isEmpty() && mayLag) {
            ConfirmedRead.passThroughLeader(znodes);
            found = read(table);
        }
        if (found.isEmpty()) {
            confirmed.putAll(heads);
        }
        return found;
    }

    private Seen look(UUID table) {
        Optional<Znode> found = znodes.read(path(table));
        long writtenTxn = found.map(Znode::writtenTxn).orElse(-1L);
        Seen known = seen.get(table);
        if (known != null && known.writtenTxn() == writtenTxn) {
            return known;
        }
        Seen now = new Seen(
                found.map(znode -> new Versioned<>(Placement.decode(znode.text(), path(table)), znode.version())),
                writtenTxn, Deadline.after(ticker, LONGEST_FREEZE));
        // Of two threads, the one with the older answer may come last.
        seen.merge(table, now, (old, _) -> old.writtenTxn() < writtenTxn ? now : old);
        return now;
    }

    /**
     * Reads the placement until it is not frozen. Thaws it if its mover takes longer than {@link #LONGEST_FREEZE}.
     *
     * @throws RetriableException it is still frozen at the deadline
     */
    public Optional<Versioned<Placement>> awaitThawed(UUID table, Deadline deadline) {
        Retry retry = Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(100));
        while (true) {
            Seen now = look(table);
            Optional<Versioned<Placement>> frozen = now.placement().filter(found -> found.value().isFrozen());
            if (frozen.isEmpty()) {
                return now.placement();
            }
            String mover = frozen.get().value().frozenBy().orElseThrow();
            if (now.thawAt().isPassed() && thaw(table, frozen.get())) {
                LOG.warn("Node {} has not finished its move of table {} within {}; the move is given up", mover, table,
                        LONGEST_FREEZE);
            } else if (!retry.pause(deadline)) {
                throw new RetriableException(
                        "node " + mover + " is moving rows of table " + table + " to another shard");
            }
        }
    }

    /**
     * Ends this freeze, after which its mover cannot commit.
     *
     * @return false if the placement was written meanwhile, or the reply was lost: read it again
     */
    public boolean thaw(UUID table, Versioned<Placement> frozen) {
        try {
            znodes.multi(List.of(write(table, frozen.value().thawed(), frozen.version())));
            return true;
        } catch (ZnodeConflictException | UnknownOutcomeException e) {
            LOG.debug("The placement of table {} may not be thawed: {}", table, e.getMessage());
            return false;
        }
    }

    /** The operation that creates a placement, which then has version 0. This call creates the parent znode. */
    public ZnodeOp create(UUID table, Placement placement) {
        znodes.ensurePath(ROOT);
        return new ZnodeOp.Create(path(table), placement.encode(), ZnodeOp.CreateMode.PERSISTENT);
    }

    public static ZnodeOp check(UUID table, int version) {
        return new ZnodeOp.Check(path(table), version);
    }

    /** Any write of a frozen placement fences its mover. */
    public static ZnodeOp write(UUID table, Placement placement, int expectedVersion) {
        return new ZnodeOp.SetData(path(table), placement.encode(), expectedVersion);
    }

    /** For a table that is dropped. Harmless to repeat. */
    public void delete(UUID table) {
        try {
            if (znodes.exists(path(table))) {
                znodes.multi(List.of(new ZnodeOp.Delete(path(table), Znodes.ANY_VERSION)));
            }
        } catch (ZnodeConflictException e) {
            LOG.debug("Another node has deleted the placement of table {}: {}", table, e.getMessage());
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("the placement of table " + table + " may not be deleted", e);
        }
        seen.remove(table);
        absentAt.remove(table);
    }
}
