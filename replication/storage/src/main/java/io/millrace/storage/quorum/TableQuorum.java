package io.millrace.storage.quorum;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.replica.QuorumMarks;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** What the quorum inserts into one table share on this node. For any thread; calls ask ZooKeeper and may throw {@link RetriableException}. */
public final class TableQuorum {
    /** The mark is kept between one and two times this many blocks ahead. */
    private static final int MARK_AHEAD = 100;
    private static final Duration EARLIER_TIMEOUT = Duration.ofSeconds(2);

    private final String name;
    private final TableReplica replica;
    private final boolean isStrict;
    private final ReplicaContext context;
    private final QuorumMarks marks;
    private final Copies copies;
    private final SerialInserts turns;
    /** The epochs in which the blocks of earlier owners were found to have their copies, by the ledger's path. */
    private final Map<String, Long> checkedEpochs = new ConcurrentHashMap<>();

    /** @param isStrict false if a quorum above the number of replicas means all replicas */
    public TableQuorum(String name, TableReplica replica, boolean isStrict) {
        this.name = name;
        this.replica = replica;
        this.isStrict = isStrict;
        this.context = replica.changes().context();
        this.marks = new QuorumMarks(context.znodes(), replica.path());
        this.copies = new Copies(replica, context);
        this.turns = new SerialInserts(replica, marks, copies, context.ticker());
    }

    String name() {
        return name;
    }

    TableReplica replica() {
        return replica;
    }

    ReplicaContext context() {
        return context;
    }

    QuorumMarks marks() {
        return marks;
    }

    SerialInserts turns() {
        return turns;
    }

    Deadline deadline(Duration timeout) {
        return Deadline.after(context.ticker(), timeout);
    }

    /** Reads from a ZooKeeper server that has all writes which came before this call. */
    <T> T latest(Supplier<T> read) {
        try {
            return context.fence().readSettled(() -> {
                context.fence().writeOnce(List.of());
                return read.get();
            });
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("the connection to ZooKeeper was lost", e);
        }
    }

    int copyCount(Quorum quorum, int replicaCount) {
        int count = quorum.copiesAmong(replicaCount);
        return isStrict ? count : Math.min(count, replicaCount);
    }

    /** Returns how many copies the quorum means, if so many replicas are alive. */
    int requireLive(Quorum quorum) {
        List<ReplicaStatus> all = replica.registry().list();
        if (all.stream().noneMatch(each -> each.replica().equals(replica.replica()))) {
            throw new RetriableException("this replica of " + name + " is not registered yet");
        }
        int wanted = copyCount(quorum, all.size());
        if (wanted < 2) {
            return wanted;
        }
        long liveCount = all.stream()
                .filter(each -> each.isAlive() || each.replica().equals(replica.replica()))
                .count();
        if (liveCount < wanted) {
            throw new UserException(ErrorCode.TOO_FEW_LIVE_REPLICAS, "insert_quorum needs " + wanted
                    + " replicas of table " + name + ", but only " + liveCount + " of " + all.size() + " are alive");
        }
        return wanted;
    }

    /** The previous owner of a ledger may have left while its last block waited for copies. */
    void requireEarlierCopies(Map<String, Long> epochs, int copyCount) {
        if (checkedEpochs.entrySet().containsAll(epochs.entrySet())) {
            return;
        }
        long lastMarked = marks.read().lastBlock(2);
        long last = replica.changes().endOfLog();
        if (lastMarked >= 0 && last >= 0) {
            // Its block may lie beyond the mark, which only step 3 would have raised.
            BlockSpan earlier = last > lastMarked ? markWholeLog(copyCount) : BlockSpan.upTo(last);
            requireCopies("earlier blocks", earlier, copyCount, deadline(EARLIER_TIMEOUT));
        }
        checkedEpochs.putAll(epochs);
    }

    void requireCopies(String what, BlockSpan blocks, int copyCount, Deadline deadline) {
        List<String> holders = copies.await(blocks, copyCount, deadline);
        if (holders.size() < copyCount) {
            throw new RetriableException(
                    "insert_quorum needs " + copyCount + " copies of " + what + " in table " + name + ", but has "
                            + holders.size() + " " + holders + "; see system.replication_queue on the other replicas");
        }
    }

    /** Throws unless two replicas hold these blocks, or no other one is alive. Both bounds are included. */
    public void requireSecondCopy(long firstBlock, long lastBlock) {
        if (!replica.changes().livePeers().isEmpty()
                && copies.holders(new BlockSpan(firstBlock, lastBlock), 2).size() < 2) {
            throw new RetriableException(
                    "no other replica of " + name + " has fetched them; see system.replication_queue there");
        }
    }

    /** Returns the blocks up to the end of the log. They include the sources of each merge that did not see the new mark. */
    BlockSpan markWholeLog(int copyCount) {
        markBeyond(latest(replica.changes()::endOfLog), copyCount);
        return BlockSpan.upTo(latest(replica.changes()::endOfLog));
    }

    /** Keeps the mark ahead of a block. Returns the last marked block. */
    long markBeyond(long block, int copyCount) {
        return marks.update(mark -> mark.lastBlock(copyCount) >= block + MARK_AHEAD ? mark
                : mark.raised(copyCount, block + 2 * MARK_AHEAD)).lastBlock(copyCount);
    }
}
