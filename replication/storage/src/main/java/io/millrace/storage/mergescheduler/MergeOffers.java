package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives background merges of one table to other replicas, so that a busy table partition uses them all. Only its executor does that, and so
 * no two replicas choose the same sources. Each offer waits on a virtual thread. For any thread.
 */
final class MergeOffers {
    private static final Logger LOG = LoggerFactory.getLogger(MergeOffers.class);
    /** How long a merge that no other replica has made is left to this one. */
    private static final Duration KEPT = Duration.ofSeconds(10);

    /** How this node reaches others, and from which size on that pays. */
    record Line(PeerCalls calls, long leastBytes) {}

    private final MergeContext context;
    private final TableReplica replica;
    private final ExecutorTurn turn;
    /** By their first source. */
    private final Map<PartId, Deadline> declined = new ConcurrentHashMap<>();

    MergeOffers(MergeContext context, TableReplica replica, ExecutorTurn turn) {
        this.context = context;
        this.replica = replica;
        this.turn = turn;
    }

    /**
     * The nodes to ask in turn; none if the merge is this replica's. The replicas are ranked anew for each merge. May ask ZooKeeper.
     *
     * @param canRunHere otherwise also those that rank after this replica
     */
    List<NodeInfo> takers(List<PartFact> sources, boolean canRunHere) {
        Line line = context.line().get();
        PartFact first = sources.getFirst();
        declined.values().removeIf(Deadline::isPassed);
        if (line == null || first.isCold() || sources.stream().mapToLong(PartFact::sizeBytes).sum() < line.leastBytes()
                || declined.containsKey(first.partId()) || turn.rank(first.tablePartition()) > 0) {
            return List.of();
        }
        return turn.ranking(first.name())
                .stream()
                .takeWhile(name -> !canRunHere || !name.equals(replica.replica()))
                .flatMap(name -> replica.changes().nodeOf(name).stream())
                .toList();
    }

    /** Returns at once. {@code onEnd} is told whether one of the nodes has committed the merge. */
    void offer(List<PartFact> sources, List<NodeInfo> takers, Consumer<Boolean> onEnd) {
        MergeOffer offer = new MergeOffer(replica.tableId(), sources.stream().map(PartFact::partId).toList());
        var _ = context.replicas().threads().startLight("merge-offer", () -> {
            boolean isCommitted = false;
            try {
                isCommitted = takers.stream().anyMatch(node -> ask(node, offer, turn.timeFor(sources)));
            } finally {
                declined.put(sources.getFirst().partId(), context.deadline(KEPT));
                onEnd.accept(isCommitted);
            }
        });
    }

    private boolean ask(NodeInfo node, MergeOffer offer, Duration timeout) {
        PeerCalls calls = Objects.requireNonNull(context.line().get()).calls();
        try (TypedCall<MergeOffer, MergeOffer.Answer> call = MergeOffer.SERVICE.open(calls, node, offer)) {
            return call.receive(context.deadline(timeout)).isCommitted();
        } catch (PeerLostException | RetriableException | UserException e) {
            LOG.info("Node {} has not made a merge of {}: {}", node.name(), replica.path(), e.getMessage());
            return false;
        }
    }
}
