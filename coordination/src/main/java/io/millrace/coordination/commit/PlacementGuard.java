package io.millrace.coordination.commit;

import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/**
 * Keeps a block from being committed if its rows were routed to shards by an outdated placement. A table's placement assigns each slot, a
 * group of values of the sharding key, to a shard.
 *
 * <p>The guard adds a check of each placement's version to the commit. If a table has no placement, the commit's check of the log head is
 * enough, because creating a placement changes the head's version. If the block may have rows outside the shard of their slot, the same
 * commit records that the placement is no longer enforced, meaning that not every row is where it says. Not thread-safe; owned by the
 * committing thread.
 */
public final class PlacementGuard implements CommitGuard {
    private static final Duration THAW_TIMEOUT = Placements.LONGEST_FREEZE.plusSeconds(5);

    private final Placements placements;
    private final Ticker ticker;
    private final SortedMap<UUID, Use> uses = new TreeMap<>();
    private final Set<String> failed = new HashSet<>();

    private static final class Use {
        private final List<Optional<Placement>> assumed = new ArrayList<>();
        private boolean hasStrays;
    }

    public PlacementGuard(Placements placements, Ticker ticker) {
        this.placements = placements;
        this.ticker = ticker;
    }

    /**
     * Makes the commit check a table's placement, its map from sharding key to shard. Call it for each table that gets rows of the block,
     * or whose placement was used to route them.
     *
     * @param assumed the placement that the rows were routed by or checked against; empty if the table had none
     * @param hasStrays whether some rows may be in another shard than the placement assigns them to
     */
    public void add(UUID table, Optional<Placement> assumed, boolean hasStrays) {
        Use use = uses.computeIfAbsent(table, _ -> new Use());
        if (!use.assumed.contains(assumed)) {
            use.assumed.add(assumed);
        }
        use.hasStrays |= hasStrays;
    }

    /**
     * Returns an operation for each registered table that has a placement, a map from sharding key to shard. The operation fails the commit
     * if that placement changes meanwhile.
     *
     * @throws StaleBlockException if a placement is no longer the one that the rows were routed by
     */
    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        Map<String, Map<TablePath, Integer>> headsByTable = new HashMap<>();
        heads.forEach((log, head) -> headsByTable.computeIfAbsent(head.value().incarnation(), _ -> new TreeMap<>())
                .put(log, head.version()));
        // The commit names only the first check that has failed. If the block must be routed again, the others are to be current too.
        if (uses.keySet().stream().map(Placements::path).anyMatch(failed::contains)) {
            uses.keySet().stream().filter(table -> !failed.contains(Placements.path(table))).forEach(placements::read);
        }
        return opsBy(table -> failed.remove(Placements.path(table)) ? placements.read(table)
                : placements.knownAt(table, headsByTable.getOrDefault(table.toString(), Map.of())));
    }

    /**
     * Like {@link #ops}, returns operations that fail the commit if a table's map from sharding key to shard changes. But it reads each map
     * from ZooKeeper instead of the cache. It serves a transaction that has just read the head znodes of its tables' logs.
     */
    public List<ZnodeOp> freshOps() {
        return opsBy(placements::read);
    }

    private List<ZnodeOp> opsBy(Function<UUID, Optional<Versioned<Placement>>> lookup) {
        List<ZnodeOp> ops = new ArrayList<>();
        uses.forEach((table, use) -> lookup.apply(table)
                .flatMap(found -> found.value().isFrozen()
                        ? placements.awaitThawed(table, Deadline.after(ticker, THAW_TIMEOUT))
                        : Optional.of(found))
                .ifPresent(found -> ops.add(opFor(table, use, found))));
        return ops;
    }

    private static ZnodeOp opFor(UUID table, Use use, Versioned<Placement> found) {
        Placement now = found.value();
        if (now.hasKey() && !use.assumed.stream()
                .allMatch(then -> then.isPresent() && then.get().key().equals(now.key())
                        && then.get().slots().equals(now.slots()))) {
            throw new StaleBlockException("the placement of table " + table + " has changed");
        }
        // Since the block was routed, the table has begun to require that every row is in the shard of its sharding key. Writers check
        // their rows only under that requirement, so this block was not checked, and must be routed again.
        if (use.hasStrays && now.isGuarded()
                && use.assumed.stream().flatMap(Optional::stream).noneMatch(Placement::isGuarded)) {
            throw new StaleBlockException("the placement of table " + table + " is enforced again");
        }
        return use.hasStrays && now.isGuarded() ? Placements.write(table, now.withEnforced(false), found.version())
                : Placements.check(table, found.version());
    }

    @Override
    public void failed(String path) {
        failed.add(path);
    }
}
