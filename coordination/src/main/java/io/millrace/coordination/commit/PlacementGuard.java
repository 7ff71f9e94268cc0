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
 * Keeps a block from being committed if its rows were routed to shards by an outdated placement, which is a table's map of slots to shards.
 *
 * <p>The guard adds a check of each placement's version to the commit. If a table has no placement, the commit's check of the log head is
 * enough, because creating a placement changes the head's version. If the block may have rows outside the shard of their slot, the same
 * commit marks the placement as no longer enforced. Not thread-safe; owned by the committing thread.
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
     * Registers a table that gets rows of the block, or whose placement was used to route them.
     *
     * @param assumed the placement that the rows were routed by or checked against; empty if the table had none
     * @param hasStrays whether some rows may be outside the shard that owns their slot
     */
    public void add(UUID table, Optional<Placement> assumed, boolean hasStrays) {
        Use use = uses.computeIfAbsent(table, _ -> new Use());
        if (!use.assumed.contains(assumed)) {
            use.assumed.add(assumed);
        }
        use.hasStrays |= hasStrays;
    }

    /**
     * Returns an operation for each registered table that has a placement, which fails the commit if the placement changes meanwhile.
     *
     * @throws StaleBlockException if a placement is no longer the one that the rows were routed by
     */
    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        Map<String, Map<TablePath, Integer>> headsByTable = new HashMap<>();
        heads.forEach((log, head) -> headsByTable.computeIfAbsent(head.value().incarnation(), _ -> new TreeMap<>())
                .put(log, head.version()));
        return opsBy(table -> failed.remove(Placements.path(table)) ? placements.read(table)
                : placements.knownAt(table, headsByTable.getOrDefault(table.toString(), Map.of())));
    }

    /**
     * Returns the checks of the placements like {@link #ops}, but reads each placement from ZooKeeper instead of using a cached one. It
     * serves a transaction that has just read its log heads.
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
        // The placement became guarded after the block was routed. Writers check the slots of rows only for a guarded placement, so this
        // block was not checked, and must be routed again.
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
