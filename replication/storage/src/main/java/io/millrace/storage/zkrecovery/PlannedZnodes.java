package io.millrace.storage.zkrecovery;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.coordination.oncluster.QueueNumbers;
import io.millrace.coordination.oncluster.ShardProgress;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.journal.Intent;
import io.millrace.storage.journal.JournalPaths;
import io.millrace.storage.journal.ZnodeCopy;
import io.millrace.storage.table.PendingSwap;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Step 6: the znode copy, advanced by the kept transactions that came after it. Used once, by the planner's thread. */
final class PlannedZnodes {

    /** Transactions from a little before the znode copy are replayed too, as clocks differ and a znode copy takes its time. */
    private static final long OVERLAP_MS = 60_000;
    private static final String QUEUES = JournalPaths.ORDERS + "/queues/";
    private static final String STATEMENTS = JournalPaths.ORDERS + "/log/";
    private static final String KEEPER_MAPS = "/keeper-maps/";

    private final HistorySides sides;
    private final PlanLines lines;
    private final SortedMap<String, ZnodeCopy.Value> znodes = new TreeMap<>();
    /** By root: the znode copy that it is taken from. */
    private final Map<String, ZnodeCopy> sources = new HashMap<>();

    PlannedZnodes(HistorySides sides, PlanLines lines) {
        this.sides = sides;
        this.lines = lines;
        List<ZnodeCopy> znodeCopies = sides.kept()
                .stream()
                .flatMap(each -> each.report().znodeCopy().stream())
                .toList();
        for (String root : JournalPaths.COPIED) {
            // Transaction numbers start again with each recovery, so they count only within one cluster id.
            znodeCopies.stream()
                    .max(Comparator
                            .<ZnodeCopy, Boolean> comparing(
                                    znodeCopy -> !sides.formerClusterIds().contains(znodeCopy.clusterId()))
                            .thenComparingInt(znodeCopy -> znodeCopy.formerClusterIds().isEmpty()
                                    && sides.formerClusterIds().contains(znodeCopy.clusterId()) ? 0 : 1)
                            .thenComparingLong(
                                    znodeCopy -> inRoot(znodeCopy, root).mapToLong(each -> each.getValue().writtenTxn())
                                            .max()
                                            .orElse(0))
                            .thenComparingLong(ZnodeCopy::takenAtMs))
                    .ifPresent(newest -> {
                        sources.put(root, newest);
                        inRoot(newest, root).forEach(each -> znodes.put(each.getKey(), each.getValue()));
                    });
        }
        znodes.keySet().removeIf(JournalPaths::isLedger);
    }

    private static Stream<Map.Entry<String, ZnodeCopy.Value>> inRoot(ZnodeCopy znodeCopy, String root) {
        return PlannedLog.below(znodeCopy.znodes(), root)
                .entrySet()
                .stream()
                .filter(each -> JournalPaths.rootOf(each.getKey()).equals(Optional.of(root)));
    }

    void replay(Collection<KnownCommit> kept) {
        kept.stream()
                .flatMap(commit -> commit.intents().stream())
                .sorted(Comparator.comparingLong(Intent::atMs))
                .forEach(intent -> intent.ops()
                        .stream()
                        .filter(op -> !JournalPaths.isLedger(op.path()))
                        .forEach(op -> replay(intent, op)));
    }

    private void replay(Intent intent, ZnodeOp op) {
        ZnodeCopy source = JournalPaths.rootOf(op.path()).map(sources::get).orElse(null);
        boolean isReceipt = JournalPaths.isChildOf("receipts", op.path());
        boolean isLater = source == null ? JournalPaths.isCopied(op.path())
                : !isOfEarlierCluster(intent, source) && intent.atMs() >= source.takenAtMs() - OVERLAP_MS;
        if (!isReceipt && !isLater) {
            return;
        }
        ZnodeCopy.Value old = isReceipt ? null : znodes.get(op.path());
        IntPredicate fits = expected -> old == null || expected == Znodes.ANY_VERSION || expected >= old.version();
        switch (op) {
            case ZnodeOp.Create create when old == null ->
                znodes.put(op.path(), new ZnodeCopy.Value(create.text(), 0, 0));
            case ZnodeOp.SetData set when fits.test(set.expectedVersion()) ->
                znodes.put(op.path(), new ZnodeCopy.Value(set.text(),
                        Math.max(set.expectedVersion(), old == null ? 0 : old.version()) + 1, 0));
            case ZnodeOp.Delete delete when fits.test(delete.expectedVersion()) -> znodes.remove(op.path());
            case ZnodeOp _ -> {
                // The znode copy has it already.
            }
        }
    }

    /** Asks the former ids of all disks, because the znode copy of a new disk has none. */
    private boolean isOfEarlierCluster(Intent intent, ZnodeCopy source) {
        return !intent.clusterId().equals(source.clusterId()) && sides.formerClusterIds().contains(intent.clusterId());
    }

    /**
     * Thaws the placements. One that may not fit the rows is no longer enforced, so that no query skips a shard by it.
     *
     * @param isAllInDoubt whether transactions are not known that may have moved rows, or put them out of place
     */
    void settlePlacements(Set<UUID> tables, List<KnownCommit> givenUp, boolean isAllInDoubt) {
        Map<String, Long> lostMoves = new HashMap<>();
        givenUp.stream()
                .filter(commit -> !commit.missing().isEmpty())
                .flatMap(commit -> commit.intents().stream())
                .forEach(intent -> PlannedLog.below(intent.written(), JournalPaths.PLACEMENTS + "/")
                        .forEach((path, text) -> lostMoves.merge(path, Placement.decode(text, path).moves(),
                                Math::min)));
        for (UUID table : new TreeSet<>(tables)) {
            znodes.computeIfPresent(Placements.path(table), (path, copy) -> {
                Placement found = Placement.decode(copy.text(), path).thawed();
                boolean isInDoubt = isAllInDoubt || found.moves() >= lostMoves.getOrDefault(path, Long.MAX_VALUE);
                if (isInDoubt && found.isEnforced()) {
                    lines.tell("Queries of " + lines.table(table)
                            + " ask all shards, until a rebalance has checked that each row is in its place");
                }
                return new ZnodeCopy.Value(found.withEnforced(found.isEnforced() && !isInDoubt).encode(),
                        copy.version(),
                        0);
            });
        }
    }

    /**
     * Finds the ON CLUSTER statements whose progress may not fit the logs. Running one again could change rows twice, so it is given up
     * unless the operator has listed it in {@code rerun}.
     */
    void settleOrders(Collection<KnownCommit> kept, Set<String> rerun, Predicate<String> isShardInDoubt) {
        ZnodeCopy source = sources.get(JournalPaths.ORDERS);
        Map<String, ZnodeCopy.Value> copied = source == null ? Map.of() : source.znodes();
        removeLostOrders(QueueNumbers.versionFor(copied.keySet()));
        Set<Map.Entry<String, String>> written = kept.stream()
                .flatMap(commit -> commit.intents().stream())
                .filter(intent -> source == null || !isOfEarlierCluster(intent, source))
                .flatMap(intent -> PlannedLog.below(intent.written(), STATEMENTS).entrySet().stream())
                .collect(Collectors.toSet());
        for (String path : List.copyOf(PlannedLog.below(znodes, QUEUES).keySet())) {
            String[] names = path.substring(QUEUES.length()).split("/", -1);
            if (names.length == 2 && names[1].chars().allMatch(Character::isDigit)) {
                String shard = ZnodeName.unescape(names[0]);
                String progressPath = STATEMENTS + names[1] + "/" + names[0];
                ZnodeCopy.Value progress = copied.get(progressPath);
                // Without its intent, a change may be in no log, or the replay may have set the progress back before it.
                if (isShardInDoubt.test(shard) || (progress != null && progress.version() > 0
                        && !written.contains(Map.entry(progressPath, progress.text())))) {
                    settleOrder(path, names[1], shard, rerun);
                }
            }
        }
    }

    private void settleOrder(String entryPath, String digits, String shard, Set<String> rerun) {
        long number = Long.parseLong(digits);
        String name = number + "@" + shard;
        String orderPath = STATEMENTS + digits;
        Optional<String> sql = Optional.ofNullable(znodes.get(orderPath))
                .map(order -> ClusterStatement.sqlIn(order.text(), orderPath));
        if (sql.isPresent() && rerun.contains(name)) {
            znodes.put(entryPath, new ZnodeCopy.Value("", 0, 0));
            znodes.put(orderPath + "/" + ZnodeName.escape(shard),
                    new ZnodeCopy.Value(ShardProgress.textAtStart(), 0, 0));
        } else {
            znodes.remove(entryPath);
        }
        String doubt = "It is not known whether shard " + shard + " has run ON CLUSTER statement " + number
                + " of system.distributed_ddl_queue";
        sql.ifPresentOrElse(text -> lines.warnOfStatement(name, text, doubt),
                () -> lines.warn(doubt + ", whose text is on no disk"));
    }

    /** Removes the progress and the claims of statements that were swept, or whose initiator's intent is lost. */
    private void removeLostOrders(long lastCopied) {
        for (String path : List.copyOf(PlannedLog.below(znodes, STATEMENTS).keySet())) {
            String[] names = path.substring(STATEMENTS.length()).split("/", -1);
            if (!znodes.containsKey(STATEMENTS + names[0])) {
                znodes.remove(path);
                PlannedLog.below(znodes, QUEUES + names[1] + "/" + names[0]).clear();
                if (Long.parseLong(names[0]) > lastCopied) {
                    lines.warn("Shard " + ZnodeName.unescape(names[1]) + " has begun an ON CLUSTER statement whose text"
                            + " is on no disk. Check the results of your last statements in each shard");
                }
            }
        }
    }

    private static boolean hasSwap(Collection<LogEntry> entries) {
        return entries.stream()
                .anyMatch(entry -> entry instanceof LogEntry.SwapMark
                        || (entry instanceof LogEntry.PartsReplaced replaced && replaced.results().size() > 1));
    }

    /** This znode makes a replica that clones show all rows of a swap or none. */
    private void markSwapped(TablePath table) {
        znodes.put(table.structure(PendingSwap.STRUCTURE), new ZnodeCopy.Value("", 0, 0));
    }

    /** Adds the znodes that belong to single tables. Call it before {@link #replay}. */
    void addOwn(Collection<LogBase> logs, List<ZkRecoveryPlan.Log> plans, SortedMap<String, Znode> tree) {
        for (LogBase log : logs) {
            TablePath table = log.id().path();
            log.agreeing()
                    .stream()
                    .flatMap(disk -> disk.report().znodeCopy().stream())
                    .flatMap(znodeCopy -> Stream.ofNullable(znodeCopy.znodes().get(table.schema())))
                    .forEach(copy -> znodes.put(table.schema(), copy));
            PlannedLog.below(tree, table.receipts() + "/")
                    .forEach((path, znode) -> znodes.put(path, ZnodeCopy.Value.of(znode)));
            if (tree.containsKey(table.structure(PendingSwap.STRUCTURE)) || hasSwap(log.known().entries().values())) {
                markSwapped(table);
            }
        }
        plans.stream().filter(plan -> hasSwap(plan.entries())).forEach(plan -> markSwapped(plan.path()));
        PlannedLog.below(tree, KEEPER_MAPS).forEach((path, znode) -> {
            if (!path.contains("/receipt-")) {
                znodes.put(path, ZnodeCopy.Value.of(znode));
            }
        });
    }

    /** Texts by path. Receipts of tables that are not recovered are left out. */
    SortedMap<String, String> texts(Collection<LogBase> logs) {
        Set<String> receipts = logs.stream().map(log -> log.id().path().receipts()).collect(Collectors.toSet());
        SortedMap<String, String> texts = new TreeMap<>();
        znodes.forEach((path, copy) -> {
            if (JournalPaths.isCopied(path) || !JournalPaths.isChildOf("receipts", path)
                    || receipts.contains(path.substring(0, path.lastIndexOf('/')))) {
                texts.put(path, copy.text());
            }
        });
        return texts;
    }
}
