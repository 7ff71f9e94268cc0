package io.millrace.storage.sweep;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.Replies;
import io.millrace.storage.call.Service;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts a sweeper's questions to the nodes, its own too. For any thread. */
record NeedsPoll(ReplicaContext context, PeerCalls calls) {
    private static final Logger LOG = LoggerFactory.getLogger(NeedsPoll.class);
    private static final Service<NeedsQuestion, NeedsAnswer> SERVICE = new Service<>(NodeNeeds.SERVICE,
            NeedsQuestion.CODEC, NeedsAnswer.CODEC, Duration.ofSeconds(5));
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(2);

    /** Step 1: those that no live node is known to need. */
    List<ColdObject> withoutNeeded(List<ColdObject> objects) {
        if (objects.isEmpty()) {
            return List.of();
        }
        List<NodeInfo> nodes = context.members().live();
        Replies<NeedsAnswer> replies = ask(nodes, NeedsQuestion.about(objects, false));
        replies.failures().forEach((node, e) -> LOG.debug("Step 2 will ask node {} again: {}", node, e.getMessage()));
        Set<PartId> needed = new HashSet<>();
        replies.answers().values().forEach(answer -> needed.addAll(answer.needed()));
        return objects.stream().filter(object -> !needed.contains(object.part())).toList();
    }

    /**
     * Step 2: the answers of all registered nodes.
     *
     * @throws RetriableException one is missing
     */
    List<NeedsAnswer> askAll(Collection<ColdObject> objects) {
        List<String> registered = registered();
        List<NodeInfo> nodes = registered.stream()
                .map(name -> context.members()
                        .find(name)
                        .orElseThrow(() -> new RetriableException("node " + name + " is stopped or in rescue mode."
                                + " Start it, or remove it with SYSTEM DROP REPLICA if it will not return")))
                .toList();
        Replies<NeedsAnswer> replies = ask(nodes, NeedsQuestion.about(objects, true));
        List<NeedsAnswer> answers = registered.stream().map(node -> answerOf(node, replies)).toList();
        if (!registered().equals(registered)) {
            throw new RetriableException("a node has joined or was removed just now");
        }
        return answers;
    }

    private List<String> registered() {
        return context.fence().readSettled(() -> {
            ConfirmedRead.passThroughLeader(context.znodes());
            return KnownWriter.names(context.znodes());
        });
    }

    private Replies<NeedsAnswer> ask(List<NodeInfo> nodes, NeedsQuestion question) {
        return SERVICE.askAll(calls, nodes, question, ANSWER_TIMEOUT, () -> {});
    }

    private static NeedsAnswer answerOf(String node, Replies<NeedsAnswer> replies) {
        NeedsAnswer answer = replies.answers().get(node);
        if (answer != null && answer.node().equals(node)) {
            return answer;
        }
        RuntimeException cause = answer == null ? Objects.requireNonNull(replies.failures().get(node))
                : new PeerLostException("its address is that of node " + answer.node());
        throw new RetriableException("node " + node + " does not say what it needs: " + cause.getMessage(), cause);
    }
}
