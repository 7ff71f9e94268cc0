package io.millrace.rebalance.job;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.rebalance.move.MoveWatch;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Asks nodes for {@link RebalanceWork}. All of it may be asked again, so a lost node is a {@link RetriableException}. For any thread. */
final class WorkCalls {
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LOOK_UP_EVERY = Duration.ofMillis(200);
    /** Each call is a connection, and a thread here and there. */
    private static final int MOST_AT_ONCE = 32;

    private final PeerCalls calls;
    private final Ticker ticker;
    /** Chooses among the replicas of a shard, so that the next try goes to another. */
    private final AtomicInteger failures = new AtomicInteger();

    /** Both by the node's name. */
    record Replies(Map<String, Fields> answers, Map<String, String> failures) {}

    WorkCalls(PeerCalls calls, Ticker ticker) {
        this.calls = calls;
        this.ticker = ticker;
    }

    NodeInfo replicaOf(Shard shard) {
        List<NodeInfo> live = shard.liveNodes();
        if (live.isEmpty()) {
            throw new RetriableException("no node of shard " + shard.name() + " is running");
        }
        return live.get(Math.floorMod(failures.get(), live.size()));
    }

    Fields ask(NodeInfo node, Fields request, MoveWatch watch) {
        return askEach(List.of(node), request, watch).getFirst();
    }

    /** The answers in the order of the nodes. */
    List<Fields> askEach(List<NodeInfo> nodes, Fields request, MoveWatch watch) {
        Replies replies = tryEach(nodes, request, watch);
        if (!replies.failures().isEmpty()) {
            failures.incrementAndGet();
            throw new RetriableException(replies.failures().values().iterator().next());
        }
        return List.copyOf(replies.answers().values());
    }

    Replies tryEach(List<NodeInfo> nodes, Fields request, MoveWatch watch) {
        Replies replies = new Replies(new LinkedHashMap<>(), new HashMap<>());
        byte[] message = RebalanceMessages.encode(request);
        for (int from = 0; from < nodes.size(); from += MOST_AT_ONCE) {
            List<PeerCall> open = new ArrayList<>();
            try {
                for (NodeInfo node : nodes.subList(from, Math.min(nodes.size(), from + MOST_AT_ONCE))) {
                    watch.sent(0);
                    attempt(node.name(), replies, () -> {
                        open.add(calls.open(node, RebalanceMessages.SERVICE, Deadline.after(ticker, OPEN_TIMEOUT)));
                        open.getLast().send(message);
                    });
                }
                open.forEach(call -> attempt(call.peer(), replies,
                        () -> replies.answers().put(call.peer(), await(call, watch))));
            } finally {
                open.forEach(PeerCall::close);
            }
        }
        return replies;
    }

    private static void attempt(String node, Replies replies, Runnable action) {
        try {
            action.run();
        } catch (PeerLostException | RetriableException e) {
            replies.failures().put(node, String.valueOf(e.getMessage()));
        }
    }

    private Fields await(PeerCall call, MoveWatch watch) {
        while (true) {
            Optional<Fields> message = call.poll(Deadline.after(ticker, LOOK_UP_EVERY)).map(RebalanceMessages::decode);
            if (message.isEmpty()) {
                watch.sent(0);
            } else if (message.get().has(RebalanceMessages.SENT)) {
                watch.sent(message.get().longValue(RebalanceMessages.SENT));
                call.send(RebalanceMessages.encode(new Fields()));
            } else {
                return message.get();
            }
        }
    }
}
