package io.millrace.coordination.oncluster;

import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The log of ON CLUSTER statements. Stateless; for any thread. Every call may throw a {@link RetriableException}. */
public record ClusterQueue(Znodes znodes, WriterFence fence) {

    /** Finished statements are kept for display while they are among this many newest ones. */
    static final int KEPT = 100;

    private static final Duration CONFLICT_PAUSE = Duration.ofMillis(5);

    /** @param atMs by ZooKeeper's clock */
    public record Logged(long number, ClusterStatement order, long atMs) {}

    /**
     * Logs a statement exactly once (step 1).
     *
     * @return its number
     * @throws RetriableException       certainly not logged
     * @throws RequestTooLargeException not logged
     * @throws UnknownOutcomeException  perhaps logged
     */
    public long log(ClusterStatement order, Deadline deadline) {
        return retrying(order, deadline, () -> fence.write(new Append(order, newest(), List.of(), this), deadline));
    }

    /**
     * The same, but only while the DDL log ends at the statement's index. So no node is past it when its shard makes the changes.
     *
     * @return empty if a DDL statement has come first
     */
    public Optional<Long> logInPlace(ClusterStatement order, Deadline deadline) {
        return retrying(order, deadline, () -> new DdlLog(znodes, fence).endsAt(order.ddlIndex())
                .map(check -> fence.write(new Append(order, newest(), List.of(check), this), deadline)));
    }

    private <T> T retrying(ClusterStatement order, Deadline deadline, Supplier<T> write) {
        znodes.ensurePath(QueueEntry.LOG);
        order.shards().forEach(shard -> znodes.ensurePath(QueueEntry.queuePath(shard)));
        return Retry.every(CONFLICT_PAUSE)
                .call(deadline, List.of(ZnodeConflictException.class), write,
                        (last, _) -> new RetriableException("other orders keep coming first", last));
    }

    private record Append(ClusterStatement order, int newest, List<ZnodeOp> checks,
            ClusterQueue log) implements FencedWrite<Long> {

        @Override
        public List<ZnodeOp> ops() {
            long number = newest + 1L;
            List<ZnodeOp> ops = new ArrayList<>(checks);
            ops.add(new ZnodeOp.SetData(QueueEntry.HEAD, "", newest));
            ops.add(new ZnodeOp.Create(QueueEntry.orderPath(number), ClusterStatement.CODEC.text(order),
                    CreateMode.PERSISTENT));
            for (String shard : order.shards()) {
                ops.add(new ZnodeOp.Create(QueueEntry.progressPath(number, shard),
                        ShardProgress.CODEC.text(ShardProgress.NONE),
                        CreateMode.PERSISTENT));
                ops.add(new ZnodeOp.Create(new QueueEntry(shard, number, true).path(), "", CreateMode.PERSISTENT));
            }
            return ops;
        }

        @Override
        public Long applied(List<String> paths) {
            return newest + 1L;
        }

        @Override
        public Optional<Long> find() {
            Optional<Logged> found = log.read(newest + 1L);
            if (found.isEmpty() && log.newest() > newest) {
                throw new UnknownOutcomeException("order " + (newest + 1L) + " is removed already");
            }
            return found.filter(logged -> logged.order().token().equals(order.token())).map(Logged::number);
        }
    }

    /** Returns the number of the newest statement, or 0. It creates the znode whose version that is, so that a commit can check it. */
    int newestNumber() {
        return znodes.read(QueueEntry.HEAD).map(Znode::version).orElseGet(() -> {
            znodes.ensurePath(QueueEntry.HEAD);
            return newest();
        });
    }

    private int newest() {
        return znodes.read(QueueEntry.HEAD)
                .orElseThrow(() -> new RetriableException("the ZooKeeper server lags: no " + QueueEntry.HEAD))
                .version();
    }

    /**
     * For a commit that must not overtake an ON CLUSTER statement, such as a move of rows between shards or the start of a job.
     *
     * @return empty while one of the shards has a statement to run; else a check that fails once a new one is logged
     */
    public Optional<ZnodeOp> settled(Set<String> shards) {
        znodes.ensurePath(QueueEntry.HEAD);
        int version = newest();
        // The order of a set differs from one JVM to the next, and a seed of the simulation must give the same requests in each.
        return shards.stream().sorted().allMatch(shard -> firstDue(shard).isEmpty())
                ? Optional.of(new ZnodeOp.Check(QueueEntry.HEAD, version))
                : Optional.empty();
    }

    /** Empty if it was removed. */
    public Optional<Logged> read(long number) {
        String path = QueueEntry.orderPath(number);
        return znodes.read(path)
                .map(found -> new Logged(number, ClusterStatement.CODEC.parse(found.text(), path),
                        found.writtenAtMs()));
    }

    /** Those that are kept, the oldest first. */
    public List<Long> numbers() {
        return znodes.children(QueueEntry.LOG).stream().map(Long::valueOf).sorted().toList();
    }

    /** By shard. Empty if the statement was removed. */
    public Map<String, ShardProgress> progress(long number, List<String> shards) {
        Map<String, ShardProgress> byShard = new LinkedHashMap<>();
        znodes.readExisting(shards, shard -> QueueEntry.progressPath(number, shard))
                .forEach((shard, znode) -> byShard.put(shard,
                        ShardProgress.CODEC.parse(znode.text(), QueueEntry.progressPath(number, shard))));
        return byShard;
    }

    /** How many statements a shard has not finished. */
    public int openCount(String shard) {
        return znodes.read(QueueEntry.queuePath(shard)).map(queue -> queue.children().present()).orElse(0);
    }

    /** In order. */
    List<QueueEntry> queue(String shard) {
        return znodes.children(QueueEntry.queuePath(shard))
                .stream()
                .sorted()
                .map(name -> QueueEntry.parse(shard, name))
                .toList();
    }

    Optional<QueueEntry> firstDue(String shard) {
        return queue(shard).stream().filter(QueueEntry::isDue).findFirst();
    }

    /**
     * Empties the queues of shards that are gone, and removes old statements that have ended everywhere. Harmless to repeat, and on several
     * nodes at once.
     *
     * @param shards asked last, so that a shard which has just come is not taken for gone
     * @param mayReturn whether a shard that has left may come back with rows. It keeps its queue, or deleted rows would come back with it
     */
    void sweep(Supplier<Set<String>> shards, Predicate<String> mayReturn) {
        List<Long> numbers = numbers();
        List<QueueEntry> open = znodes.children(QueueEntry.QUEUES)
                .stream()
                .flatMap(name -> queue(ZnodeName.unescape(name)).stream())
                .toList();
        Set<String> present = open.isEmpty() ? Set.of() : shards.get();
        Set<String> kept = open.stream()
                .map(QueueEntry::shard)
                .distinct()
                .filter(shard -> present.contains(shard) || mayReturn.test(shard))
                .collect(Collectors.toSet());
        Set<Long> needed = new HashSet<>();
        for (QueueEntry entry : open) {
            if (kept.contains(entry.shard())) {
                needed.add(entry.number());
            } else {
                delete(Stream.of(entry.path()));
            }
        }
        for (long number : numbers) {
            if (number <= numbers.getLast() - KEPT && !needed.contains(number)) {
                String path = QueueEntry.orderPath(number);
                delete(Stream.concat(znodes.children(path).stream().map(child -> path + "/" + child), Stream.of(path)));
            }
        }
    }

    private void delete(Stream<String> paths) {
        List<ZnodeOp> ops = paths.<ZnodeOp> map(path -> new ZnodeOp.Delete(path, Znodes.ANY_VERSION)).toList();
        znodes.multiOrRetryLater(ops, "old orders may still be there");
    }
}
