package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;

/**
 * Maintains the deduplication window of one table, which is the set of recent block hashes in ZooKeeper, by deleting the oldest hashes. The
 * age of each hash is cached, so that a run need not read all hashes again.
 *
 * <p>Not thread-safe. Owned by whichever thread runs the table's log maintenance.
 */
public final class BlockWindow {
    /** ClickHouse's default of {@code replicated_deduplication_window}. */
    public static final int DEFAULT_MAX_HASHES = 10_000;

    private static final int READ_BATCH = 500;
    private static final int DELETE_BATCH = 500;
    private static final int COPY_BATCH = 100;

    private final Znodes znodes;
    private final Tables tables;
    private final TablePath table;
    private final String incarnation;
    private final int maxHashes;
    private final Map<String, Age> ages = new HashMap<>();

    /**
     * The age of a block hash: the ZooKeeper transaction that inserted the block, and the time of the znode's last write by ZooKeeper's
     * clock.
     */
    private record Age(long txn, long writtenAtMs) {
        static Age of(Znode znode, String path) {
            return new Age(BlockRecord.insertedTxn(znode, path), znode.writtenAtMs());
        }
    }

    /**
     * Creates the deduplication window of a table, which is the set of its recent block hashes.
     *
     * @param maxHashes how many of the newest hashes are kept, unless the table's settings give another number
     * @param incarnation the identifier that the table was created with, which tells it from a later table at the same path
     */
    public BlockWindow(Znodes znodes, TablePath table, String incarnation, int maxHashes) {
        if (maxHashes < 0) {
            throw new IllegalArgumentException("maxHashes=" + maxHashes);
        }
        this.znodes = znodes;
        this.tables = new Tables(znodes);
        this.table = table;
        this.incarnation = incarnation;
        this.maxHashes = maxHashes;
    }

    /**
     * Deletes the table's oldest block hashes, so that no more than the default number remain. It is safe to repeat the call, and to run it
     * on several nodes at once.
     *
     * @return how many hashes this call deleted
     * @throws RetriableException if the connection was lost; the next call continues the work
     */
    public int prune() {
        return prune(WindowLimits.DEFAULT, 0);
    }

    /**
     * Deletes the table's block hashes that exceed the count or the age that the limits allow, and returns how many were deleted.
     *
     * @param nowMs the time by this node's clock. A hash is deleted for its age only if ZooKeeper's clock agrees
     */
    public int prune(WindowLimits limits, long nowMs) {
        int keptCount = limits.maxHashes().orElse(maxHashes);
        Optional<LogHead> head = tables.head(table, incarnation).map(Versioned::value);
        if (head.isEmpty()) {
            return 0;
        }
        ZnodeOp sameLife = head.get().sameLife(table);
        List<String> names = znodes.children(table.blocks());
        ages.keySet().retainAll(new HashSet<>(names));
        if (names.size() <= keptCount && limits.maxAge().isEmpty()) {
            return 0;
        }
        learnAges(names);
        // Count the hashes that were read, not the listed names: another node may have pruned some since the listing.
        int surplus = ages.size() - keptCount;
        long cutoffMs = limits.maxAge().map(age -> cutoffMs(sameLife, age, nowMs)).orElse(Long.MIN_VALUE);
        List<String> oldest = new ArrayList<>();
        for (Map.Entry<String, Age> each : ages.entrySet()
                .stream()
                .sorted(Comparator.comparingLong(entry -> entry.getValue().txn()))
                .toList()) {
            if (oldest.size() < surplus || each.getValue().writtenAtMs() < cutoffMs) {
                oldest.add(each.getKey());
            }
        }
        int deleted = 0;
        List<String> stillOldest = withoutRewritten(oldest);
        for (int from = 0; from < stillOldest.size(); from += DELETE_BATCH) {
            deleted += delete(sameLife, stillOldest.subList(from, Math.min(stillOldest.size(), from + DELETE_BATCH)));
        }
        Set<String> gone = new HashSet<>(stillOldest);
        ages.keySet().removeAll(gone);
        return deleted;
    }

    /**
     * Returns the time before which hashes are too old, by both this node's clock and ZooKeeper's. Reading ZooKeeper's time takes a write,
     * so it is done only when a hash looks old by this node's clock.
     */
    private long cutoffMs(ZnodeOp sameLife, Duration maxAge, long nowMs) {
        if (ages.values().stream().noneMatch(age -> age.writtenAtMs() < nowMs - maxAge.toMillis())) {
            return Long.MIN_VALUE;
        }
        znodes.multiOrRetryLater(List.of(sameLife, new ZnodeOp.SetData(table.blocks(), "", Znodes.ANY_VERSION)),
                "pruning of " + table + " was interrupted; it continues in the next run");
        return znodes.read(table.blocks())
                .map(written -> Math.min(nowMs, written.writtenAtMs()) - maxAge.toMillis())
                .orElse(Long.MIN_VALUE);
    }

    /**
     * Copies the block hashes that this table lacks from another table, oldest first. A table that replaces the other one thus still
     * recognises repeats of earlier inserts. It is safe to repeat the call.
     *
     * @param hasSamePartitions whether both tables have the same partition key. If not, the copies omit the names of table partitions
     * @throws RetriableException if some or all hashes were not copied
     */
    public void copyFrom(TablePath other, boolean hasSamePartitions) {
        copyFrom(other, (path, znode) -> {
            BlockRecord block = BlockRecord.decode(znode.text(), path);
            return List.of(new ZnodeOp.Create(path, (hasSamePartitions ? block : block.underAnotherKey()).encode(),
                    ZnodeOp.CreateMode.PERSISTENT));
        });
    }

    /**
     * Copies the block hashes that this table lacks from its log in a shard that is being removed. The copies keep their ages, so that they
     * do not push newer hashes out of the window. It is safe to repeat the call.
     *
     * @throws RetriableException if some or all hashes were not copied
     */
    public void inheritFrom(TablePath other) {
        inherit(other, UnaryOperator.identity());
    }

    /** As {@link #inheritFrom}, for a shard whose rows are lost. A repeat of one of its blocks is then refused, as after the loss of a part. */
    public void inheritFromLost(TablePath other) {
        inherit(other, BlockRecord::afterLoss);
    }

    private void inherit(TablePath other, UnaryOperator<BlockRecord> change) {
        copyFrom(other, (path, znode) -> {
            BlockRecord block = change.apply(BlockRecord.decode(znode.text(), path));
            String text = block.rewritten(block.dropped(), BlockRecord.insertedTxn(znode, path)).encode();
            // The stored age counts only in a znode that was rewritten.
            return List.of(new ZnodeOp.Create(path, text, ZnodeOp.CreateMode.PERSISTENT),
                    new ZnodeOp.SetData(path, text, 0));
        });
    }

    /** @param copier gets the path of a copy and the original, and returns the operations that write the copy */
    private void copyFrom(TablePath other, BiFunction<String, Znode, List<ZnodeOp>> copier) {
        Set<String> missing = new HashSet<>(znodes.children(other.blocks()));
        znodes.children(table.blocks()).forEach(missing::remove);
        List<Map.Entry<String, Znode>> found = missing.stream()
                .gather(Gatherers.windowFixed(READ_BATCH))
                .flatMap(names -> znodes.readExisting(names, name -> other.blocks() + "/" + name).entrySet().stream())
                .sorted(Comparator.comparingLong(each -> BlockRecord.insertedTxn(each.getValue(), each.getKey())))
                .toList();
        for (List<Map.Entry<String, Znode>> some : found.stream().gather(Gatherers.windowFixed(COPY_BATCH)).toList()) {
            List<ZnodeOp> ops = new ArrayList<>();
            some.forEach(each -> ops.addAll(copier.apply(path(each.getKey()), each.getValue())));
            znodes.multiOrRetryLater(ops, "the block hashes of " + other + " are not all copied");
        }
    }

    private void learnAges(List<String> names) {
        List<String> unknown = names.stream().filter(name -> !ages.containsKey(name)).toList();
        for (int from = 0; from < unknown.size(); from += READ_BATCH) {
            znodes.readExisting(unknown.subList(from, Math.min(unknown.size(), from + READ_BATCH)), this::path)
                    .forEach((name, znode) -> ages.put(name, Age.of(znode, path(name))));
        }
    }

    /**
     * Returns the hashes that are unchanged since their age was read. A hash that a partition drop or another node's pruning deleted may
     * have been inserted again. Such a hash is young and must stay to protect its block, so it is left out, and its new age is cached.
     */
    private List<String> withoutRewritten(List<String> names) {
        List<String> out = new ArrayList<>();
        for (int from = 0; from < names.size(); from += READ_BATCH) {
            List<String> batch = names.subList(from, Math.min(names.size(), from + READ_BATCH));
            List<Optional<Znode>> read = znodes.readAll(batch.stream().map(this::path).toList());
            for (int i = 0; i < batch.size(); i++) {
                String name = batch.get(i);
                Age now = read.get(i).map(znode -> Age.of(znode, path(name))).orElse(null);
                if (now != null && now.equals(ages.get(name))) {
                    out.add(name);
                } else if (now != null) {
                    ages.put(name, now);
                } else {
                    ages.remove(name);
                }
            }
        }
        return out;
    }

    private int delete(ZnodeOp sameLife, List<String> names) {
        List<ZnodeOp> ops = new ArrayList<>(List.of(sameLife));
        // A check of the version would not help: a hash that is deleted and created again just now has the same version as the old one.
        // Such a hash is deleted too early, so a repeat of its block is not recognised.
        names.forEach(name -> ops.add(new ZnodeOp.Delete(path(name), Znodes.ANY_VERSION)));
        try {
            znodes.multi(ops);
            return names.size();
        } catch (ZnodeConflictException e) {
            int deleted = 0;
            for (ZnodeOp op : ops.subList(1, ops.size())) {
                deleted += deleteOne(sameLife, op);
            }
            return deleted;
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("pruning of " + table + " was interrupted; it continues in the next run", e);
        }
    }

    private int deleteOne(ZnodeOp sameLife, ZnodeOp op) {
        try {
            znodes.multi(List.of(sameLife, op));
            return 1;
        } catch (ZnodeConflictException e) {
            return 0;
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("pruning of " + table + " was interrupted; it continues in the next run", e);
        }
    }

    private String path(String name) {
        return table.blocks() + "/" + name;
    }
}
