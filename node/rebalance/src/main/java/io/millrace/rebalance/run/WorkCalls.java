package io.millrace.rebalance.run;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.rebalance.move.MoveWatch;
import io.millrace.rebalance.run.RebalanceMessages.Answer;
import io.millrace.rebalance.run.RebalanceMessages.Question;
import io.millrace.storage.call.FanOut;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.Replies;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Asks nodes for {@link RebalanceWork}. All of it may be asked again, so a lost node is a {@link RetriableException}. For any thread. */
final class WorkCalls {
    private final PeerCalls calls;
    /** Chooses among the replicas of a shard, so that the next try goes to another. */
    private final AtomicInteger failures = new AtomicInteger();

    WorkCalls(PeerCalls calls) {
        this.calls = calls;
    }

    NodeInfo replicaOf(Shard shard) {
        List<NodeInfo> live = shard.liveNodes();
        if (live.isEmpty()) {
            throw new RetriableException("no node of shard " + shard.name() + " is running");
        }
        return live.get(Math.floorMod(failures.get(), live.size()));
    }

    /** Asks one replica of the shard. */
    <A extends Answer> A ask(Shard shard, Question question, Class<A> type, MoveWatch watch) {
        return askEach(List.of(replicaOf(shard)), question, type, watch).getFirst();
    }

    /** The answers in the order of the nodes. */
    <A extends Answer> List<A> askEach(List<NodeInfo> nodes, Question question, Class<A> type, MoveWatch watch) {
        Replies<Answer> replies = tryEach(nodes, question, watch);
        if (!replies.failures().isEmpty()) {
            failures.incrementAndGet();
            throw new RetriableException(String.valueOf(replies.failures().values().iterator().next().getMessage()));
        }
        return replies.answers().values().stream().map(type::cast).toList();
    }

    /** @throws UserException as soon as a node throws one */
    Replies<Answer> tryEach(List<NodeInfo> nodes, Question question, MoveWatch watch) {
        try (FanOut<Question, Answer> all = new FanOut<>(RebalanceMessages.SERVICE, calls, () -> watch.sent(0),
                (_, failure) -> {
                    if (failure instanceof UserException) {
                        throw failure;
                    }
                })) {
            all.open(nodes, _ -> question);
            return all.await((node, answer) -> {
                if (!(answer instanceof RebalanceMessages.Sent(long sizeBytes))) {
                    return false;
                }
                watch.sent(sizeBytes);
                all.send(node, new RebalanceMessages.Proceed());
                return true;
            });
        }
    }
}
