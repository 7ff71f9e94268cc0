package io.millrace.storage.shardcommit;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.quorum.Quorum;
import io.millrace.storage.quorum.QuorumInsert;
import io.millrace.storage.replica.HeldParts;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The inserting node's side of one atomic commit across shards. That node, the writer, has a call to one replica of each other shard that
 * gets rows. These participants prepare their shard's parts, which means that they write them to disk without showing them to queries yet.
 *
 * <p>The writer calls {@link #send} for each shard, prepares its own parts, calls {@link #awaitPrepared}, and passes this object to
 * {@link PreparedParts#alsoCommit(HeldParts)}, which does the rest. A writer that gives up before that must call {@link #release}. Not
 * thread-safe; owned by the inserting thread.
 */
public final class Participants implements HeldParts {
    private final ReplicaContext context;
    private final PeerCalls calls;
    private final String token;
    private final SortedMap<String, Participant> holders = new TreeMap<>();
    /**
     * The other shards' nodes that have not yet confirmed that a quorum of replicas has their parts; null until {@code beginQuorum} has
     * run.
     */
    private @Nullable Deque<Participant> withoutCopies;

    /** Creates the object for one insert across shards, with no other shard contacted yet. {@code token} is the unique id of the commit. */
    public Participants(ReplicaContext context, PeerCalls calls, String token) {
        this.context = context;
        this.calls = calls;
        this.token = token;
    }

    /**
     * Sends the rows of one shard to a replica of that shard (step 1). More rows for the same shard may follow after
     * {@link #awaitPrepared}.
     *
     * @throws ShardAwayException if no replica takes the rows
     * @throws UserException if the replica refuses the rows, as it would refuse an insert of its own
     */
    public void send(ShardRows rows) {
        context.failpoints().reach(ShardCommitFailpoints.BEFORE_SEND);
        holders.computeIfAbsent(rows.shard(), _ -> new Participant(context, calls, token, rows)).send(rows);
        context.failpoints().reach(ShardCommitFailpoints.AFTER_SEND);
    }

    /**
     * Waits until the nodes of all other shards have the sent rows on their disks, ready to be committed (step 2), and throws as
     * {@link #send} does. Afterwards this object holds no rows.
     */
    public void awaitPrepared() {
        holders.values().forEach(Participant::awaitPrepared);
        reach(ShardCommitFailpoints.BEFORE_COMMIT);
    }

    private void reach(String failpoint) {
        if (!holders.isEmpty()) {
            context.failpoints().reach(failpoint);
        }
    }

    @Override
    public List<TargetCommit> targets() {
        return holders.values()
                .stream()
                .flatMap(each -> each.held().stream())
                .toList();
    }

    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        return holders.values().stream().map(Participant::check).toList();
    }

    @Override
    public void failed(String path) {
        holders.values().forEach(holder -> holder.failed(path));
    }

    /**
     * Returns the ZooKeeper operations that commit the parts which the other shards' nodes have written (step 3), for a transaction that
     * the caller sends itself. They add the entries to the tables' logs, and check a znode version, just asked of each node, which proves
     * that the node still keeps its parts. Call this method before each attempt. The nodes are not told whether the transaction succeeded,
     * and find that out from the logs (step 6).
     */
    public List<ZnodeOp> plan() {
        List<ZnodeOp> ops = new ArrayList<>();
        for (Participant holder : holders.values()) {
            holder.doubt();
            ops.add(holder.check());
            Map<TablePath, List<TargetCommit>> byLog = holder.held()
                    .stream()
                    .collect(Collectors.groupingBy(TargetCommit::table, TreeMap::new, Collectors.toList()));
            byLog.forEach((log, held) -> ops
                    .addAll(new JointCommit.Entries(log, UUID.fromString(held.getFirst().after().incarnation()),
                            Map.of(), held.stream().<LogEntry> map(TargetCommit::entry).toList())
                            .plan(context.znodes(), true)));
        }
        return ops;
    }

    /**
     * Has the node of every other shard make the checks that {@code insert_quorum} needs before the commit, such as that enough replicas
     * are alive. Throws what {@link QuorumInsert#begin} throws. Once a call has succeeded, further calls do nothing.
     *
     * @param ledgers how the commit advances the stored offset of each Kafka topic partition; empty for an insert that is not from Kafka
     */
    public void beginQuorum(Supplier<Quorum> setting, List<LedgerAdvance> ledgers) {
        if (withoutCopies != null || holders.isEmpty()) {
            return;
        }
        Quorum quorum = setting.get();
        List<Participant> asked = quorum.isOn() ? List.copyOf(holders.values()) : List.of();
        for (Participant holder : asked) {
            holder.requireUnderstood(quorum);
            try {
                var _ = holder.ask(new ShardCommitMessage.BeginQuorum(quorum, QuorumInsert.epochsOf(ledgers)));
            } catch (PeerLostException e) {
                throw holder.lost(String.valueOf(e.getMessage()));
            }
        }
        withoutCopies = new ArrayDeque<>(asked);
    }

    @Override
    public void committed(List<? extends TargetResult> results) {
        reach(ShardCommitFailpoints.AFTER_COMMIT);
        int from = 0;
        for (Participant holder : holders.values()) {
            int end = from + holder.held().size();
            holder.committed(List.copyOf(results.subList(from, end)));
            from = end;
        }
    }

    @Override
    public void awaitApplied() {
        reach(ShardCommitFailpoints.BEFORE_ANSWERS);
        holders.values().forEach(Participant::awaitApplied);
        reach(ShardCommitFailpoints.AFTER_ANSWERS);
    }

    /**
     * Waits until the node of each other shard confirms that a quorum of its shard's replicas has the parts. Throws as
     * {@link QuorumInsert#awaitCopies} does.
     */
    public void awaitCopies(Supplier<Quorum> setting, Duration maxWait) {
        while (withoutCopies != null && !withoutCopies.isEmpty()) {
            Participant holder = withoutCopies.getFirst();
            try {
                var _ = holder.ask(new ShardCommitMessage.AwaitCopies(setting.get(), maxWait));
            } catch (PeerLostException e) {
                throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                        "The rows are committed, but shard " + holder.shard()
                                + " has not confirmed their quorum. To wait"
                                + " again, repeat the insert with the same insert_deduplication_token. Cause: "
                                + e.getMessage(),
                        e);
            }
            withoutCopies.removeFirst();
        }
    }

    @Override
    public void release(boolean isAbsent) {
        holders.values().forEach(holder -> holder.release(isAbsent));
    }
}
