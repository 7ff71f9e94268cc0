package io.millrace.pipelines.state;

import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.call.FanOut;
import io.millrace.storage.call.Service;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
    /** The timeout for each poll: a page that lacks one node is better than a late page. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    NodePoll {
        answers = List.copyOf(answers);
        away = List.copyOf(away);
    }

    /** @throws UserException QUERY_WAS_CANCELLED (394) after an interrupt */
    static <Q, T> NodePoll<T> ask(StorageServices storage, Service<Q, T> service, Q question, Supplier<T> own) {
        List<ShardNode> others = storage.topologies()
                .known()
                .stream()
                .flatMap(Topology::withEmptied)
                .flatMap(shard -> shard.nodes().stream())
                .filter(node -> !node.name().equals(storage.nodeName()))
                .toList();
        Deadline deadline = Deadline.after(storage.ticker(), TIMEOUT);
        try (FanOut<Q, T> calls = new FanOut<>(service, storage.calls(), NodePoll::checkInterrupt,
                (node, e) -> LOG.debug("Node {} counts as away: {}", node, e.getMessage()))) {
            calls.open(others.stream().flatMap(node -> node.live().stream()).toList(), _ -> question);
            T ownAnswer = own.get();
            Map<String, T> arrived = calls.await(deadline, (_, _) -> false).answers();
            checkInterrupt();
            return new NodePoll<>(Stream.concat(Stream.of(ownAnswer), arrived.values().stream()).toList(),
                    others.stream().map(ShardNode::name).filter(name -> !arrived.containsKey(name)).sorted().toList());
        }
    }

    private static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Query was cancelled");
        }
    }

    int nodeCount() {
        return answers.size() + away.size();
    }
}
