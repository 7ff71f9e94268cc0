package io.millrace.pipelines.state;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerLostException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all nodes of all shards have answered to one question (step 2).
 *
 * @param answers this node's first
 * @param away    the names of the nodes that are stopped or gave no answer in time, in order
 */
record NodePoll<T>(List<T> answers, List<String> away) {
    private static final Logger LOG = LoggerFactory.getLogger(NodePoll.class);
    /** A page is better shown without one node than late. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    NodePoll {
        answers = List.copyOf(answers);
        away = List.copyOf(away);
    }

    /** From now on this node answers. */
    static void serve(StorageServices storage, String service, UnaryOperator<byte[]> answer) {
        storage.calls()
                .serve(service,
                        call -> call.send(answer.apply(call.receive(Deadline.after(storage.ticker(), PATIENCE)))));
    }

    /** @throws UserException QUERY_WAS_CANCELLED (394) after an interrupt */
    static <T> NodePoll<T> ask(StorageServices storage, String service, byte[] question, Function<byte[], T> decode,
            Supplier<T> own) {
        List<ShardNode> others = storage.topologies()
                .known()
                .stream()
                .flatMap(Topology::withEmptied)
                .flatMap(shard -> shard.nodes().stream())
                .filter(node -> !node.name().equals(storage.nodeName()))
                .toList();
        Deadline deadline = Deadline.after(storage.ticker(), PATIENCE);
        Map<String, byte[]> arrived = new ConcurrentHashMap<>();
        List<Task> calls = others.stream()
                .flatMap(node -> node.live().stream())
                .map(node -> storage.context().threads().startLight("ask-" + service, () -> {
                    try (PeerCall call = storage.calls().open(node, service, deadline)) {
                        call.send(question);
                        arrived.put(node.name(), call.receive(deadline));
                    } catch (PeerLostException | RetriableException | UserException e) {
                        LOG.debug("Node {} counts as away: {}", node.name(), e.getMessage());
                    }
                }))
                .toList();
        List<T> answers = new ArrayList<>(List.of(own.get()));
        await(calls, deadline);
        List<String> away = new ArrayList<>();
        for (ShardNode node : others) {
            Optional.ofNullable(arrived.get(node.name()))
                    .map(decode)
                    .ifPresentOrElse(answers::add, () -> away.add(node.name()));
        }
        return new NodePoll<>(answers, away.stream().sorted().toList());
    }

    private static void await(List<Task> calls, Deadline deadline) {
        try {
            for (Task call : calls) {
                var _ = call.join(Duration.ofNanos(Math.max(0, deadline.remainingNs())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Query was cancelled", e);
        }
    }

    int nodeCount() {
        return answers.size() + away.size();
    }
}
