package io.millrace.storage.sweep;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeBehind;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts a sweeper's questions to the nodes, its own too. For any thread. */
record NeedsPoll(ReplicaContext context, PeerCalls calls) {
    private static final Logger LOG = LoggerFactory.getLogger(NeedsPoll.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(2);

    /** Step 1: those that no live node is known to need. */
    List<ColdObject> withoutNeeded(List<ColdObject> objects) {
        List<ColdObject> left = new ArrayList<>(objects);
        for (NodeInfo node : left.isEmpty() ? List.<NodeInfo> of() : context.members().live()) {
            try {
                Set<PartId> needed = left.isEmpty() ? Set.of() : ask(node, NeedsQuestion.about(left, false)).needed();
                left.removeIf(object -> needed.contains(object.part()));
            } catch (RetriableException e) {
                LOG.debug("Step 2 will ask again: {}", e.getMessage());
            }
        }
        return left;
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
        NeedsQuestion question = NeedsQuestion.about(objects, true);
        List<NeedsAnswer> answers = nodes.stream().map(node -> ask(node, question)).toList();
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

    private NeedsAnswer ask(NodeInfo node, NeedsQuestion question) {
        if (node.formatLevel() < FormatLevel.CURRENT) {
            throw new RetriableException(NodeBehind.refusal("The sweep of S3", List.of(NodeBehind.running(node))));
        }
        try (PeerCall call = calls.open(node, NodeNeeds.SERVICE, Deadline.after(context.ticker(), CONNECT_TIMEOUT))) {
            call.send(question.encode());
            NeedsAnswer answer = NeedsAnswer.decode(call.receive(Deadline.after(context.ticker(), ANSWER_TIMEOUT)));
            if (!answer.node().equals(node.name())) {
                throw new PeerLostException("its address is that of node " + answer.node());
            }
            return answer;
        } catch (PeerLostException | RetriableException | UserException e) {
            throw new RetriableException("node " + node.name() + " does not say what it needs: " + e.getMessage(), e);
        }
    }
}
