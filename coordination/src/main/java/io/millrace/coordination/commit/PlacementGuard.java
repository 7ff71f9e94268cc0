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
 * Keeps a commit from using a placement that is older than ZooKeeper's. It checks the placement's version; that there is none is checked
 * by the log's head, which the making of one raises. Rows that are not in their place end the enforcement, in the same commit. Owned by
 * the committing thread.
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
     * Names a table that gets rows, or whose placement has routed them.
     *
     * @param assumed   what the rows were routed by, or compared with
     * @param hasStrays some may be outside the shard of their slot
     */
    public void add(UUID table, Optional<Placement> assumed, boolean hasStrays) {
        Use use = uses.computeIfAbsent(table, _ -> new Use());
        if (!use.assumed.contains(assumed)) {
            use.assumed.add(assumed);
        }
        use.hasStrays |= hasStrays;
    }

    /** @throws StaleBlockException a slot is not where it was assumed to be */
    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        Map<String, Map<TablePath, Integer>> headsByTable = new HashMap<>();
        heads.forEach((log, head) -> headsByTable.computeIfAbsent(head.value().incarnation(), _ -> new TreeMap<>())
                .put(log, head.version()));
        return opsBy(table -> failed.remove(Placements.path(table)) ? placements.read(table)
                : placements.knownAt(table, headsByTable.getOrDefault(table.toString(), Map.of())));
    }

    /** The same for a transaction whose heads have just been read. It reads each placement. */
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
        // Writers check the slots of rows only for a guarded placement, so this block was not checked.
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
