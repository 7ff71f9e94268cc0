package io.millrace.server.link;

import io.millrace.coordination.link.MedianClock;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.RoundRobin;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.Replies;
import io.millrace.storage.call.Service;
import io.millrace.storage.part.BinaryCodec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Asks the other nodes for a sign of life and for their time, through their interserver ports. Owned by the thread {@code links}. */
final class PeerProbes {
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Service<Question, Answer> SERVICE = new Service<>("link", BinaryCodec.of(Question.class),
            BinaryCodec.of(Answer.class), TIMEOUT);
    /** Each message fills a whole packet, since some links lose only those. */
    private static final String PADDING = " ".repeat(1500);
    private static final int OTHER_SHARDS_PER_ROUND = 8;
    /** A failed probe adds two to a link's score, and an answer takes one off. So a link that loses every second probe fails too. */
    private static final int FAILING_SCORE = 6;
    private static final int WORKING_SCORE = 3;

    private final PeerCalls calls;
    private final String node;
    private final RoundRobin turns = new RoundRobin(OTHER_SHARDS_PER_ROUND);
    private final Map<String, Peer> peers = new TreeMap<>();

    record Question(String padding) {}

    /** @param connectedForMs for how long the node has had ZooKeeper; negative while it has not */
    record Answer(long unixMs, long connectedForMs, boolean isDrained, String padding) {
        static Answer of(long unixMs, long connectedForMs, boolean isDrained) {
            return new Answer(unixMs, connectedForMs, isDrained, PADDING);
        }
    }

    /** One process of another node. */
    private static final class Peer {
        final NodeInfo info;
        int score;
        boolean isUnreachable;
        /** Empty if the last probe got none. A node of release 0.4 refuses the call, which shows that the link works. */
        Optional<Answer> answer = Optional.empty();
        Optional<MedianClock.Reading> clock = Optional.empty();

        Peer(NodeInfo info) {
            this.info = info;
        }

        void note(boolean isReached) {
            score = Math.clamp(score + (isReached ? -1L : 2L), 0, FAILING_SCORE);
            isUnreachable = score == FAILING_SCORE || (isUnreachable && score > WORKING_SCORE);
        }
    }

    PeerProbes(PeerCalls calls, String node) {
        this.calls = calls;
        this.node = node;
    }

    /** From now on this node answers, also while it starts or is behind in the DDL log. */
    static void serve(NodeCalls calls, Supplier<Answer> own) {
        calls.openGatesFor(SERVICE.name());
        SERVICE.serve(calls, _ -> own.get());
    }

    /** Asks the own shard and the doubtful nodes each time, and the others in turns. */
    void look(Topology topology) {
        follow(topology);
        List<Peer> asked = turns.next(peers.values(),
                peer -> peer.score > 0 || peer.info.shard().equals(topology.ownShard()));
        Replies<Answer> replies = SERVICE.askAll(calls, asked.stream().map(peer -> peer.info).toList(),
                new Question(PADDING),
                TIMEOUT, () -> {});
        long nowNs = calls.ticker().nanoTime();
        for (Peer peer : asked) {
            peer.note(!(replies.failures().get(peer.info.name()) instanceof PeerLostException));
            peer.answer = Optional.ofNullable(replies.answers().get(peer.info.name()));
            peer.answer.ifPresent(answer -> peer.clock = Optional.of(new MedianClock.Reading(answer.unixMs(), nowNs)));
        }
    }

    /** A node that ZooKeeper no longer lists is asked for as long as it answers, because it may have lost only ZooKeeper. */
    private void follow(Topology topology) {
        Set<String> kept = new HashSet<>();
        topology.withEmptied()
                .flatMap(shard -> shard.nodes().stream())
                .filter(each -> !each.name().equals(node))
                .forEach(each -> {
                    each.live()
                            .ifPresent(live -> peers.compute(each.name(),
                                    (_, known) -> known != null && known.info.equals(live) ? known : new Peer(live)));
                    Peer peer = peers.get(each.name());
                    if (each.live().isPresent() || (peer != null && peer.answer.isPresent())) {
                        kept.add(each.name());
                    }
                });
        peers.keySet().retainAll(kept);
    }

    List<String> unreachable() {
        return peers.values().stream().filter(peer -> peer.isUnreachable).map(peer -> peer.info.name()).toList();
    }

    /** The nodes whose last answer fits, by name. */
    List<String> answering(Predicate<Answer> test) {
        return peers.values()
                .stream()
                .filter(peer -> peer.answer.filter(test).isPresent())
                .map(peer -> peer.info.name())
                .toList();
    }

    /** By node, its clock as it was last read. */
    Map<String, MedianClock.Reading> clocks() {
        Map<String, MedianClock.Reading> clocks = new TreeMap<>();
        peers.forEach((name, peer) -> peer.clock.ifPresent(reading -> clocks.put(name, reading)));
        return clocks;
    }
}
