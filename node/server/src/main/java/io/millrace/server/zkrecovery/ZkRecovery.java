package io.millrace.server.zkrecovery;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.Replies;
import io.millrace.storage.zkrecovery.ClusterSuccessor;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/** The recoveries that this node leads, one at a time. For any thread. */
public final class ZkRecovery {
    public enum Outcome {
        /** Nothing was changed. */
        PLANNED,
        /** The tree is complete, and the nodes start again. */
        RECOVERED,
        /** As RECOVERED, but by an earlier command. */
        RECOVERED_BEFORE,
        /** There is nothing to recover. */
        SOUND
    }

    private final ZkRecoveryNode node;
    private final PeerCalls calls;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /** @param calls to the nodes' {@code RescueAcceptor}s */
    public ZkRecovery(ZkRecoveryNode node, PeerCalls calls) {
        this.node = node;
        this.calls = calls;
    }

    /** @throws UserException the recovery is refused or has failed; the message says what to do. ABORTED if a plain retry may help */
    public Outcome run(ZkRecoveryRequest request, ZkRecoveryListener listener) {
        try {
            return node.restart().isBegun() ? Outcome.RECOVERED_BEFORE : lead(request, listener);
        } catch (UserException e) {
            if (node.restart().isBegun()) { // the restart has ended the calls
                return Outcome.RECOVERED_BEFORE;
            }
            throw e;
        }
    }

    private Outcome lead(ZkRecoveryRequest request, ZkRecoveryListener listener) {
        if (isRunning.getAndSet(true)) {
            throw busy(node.name());
        }
        try (Znodes znodes = node.connect(); MemberCalls memberCalls = new MemberCalls(node, calls)) {
            ConfirmedRead.passThroughLeader(znodes);

            memberCalls.callAll(request.addresses(), idIfKnownIn(znodes).isPresent() ? Members.live(znodes) : List.of(),
                    request.leftOut());
            // Another server gets the identity of this node only while a move can be under way.
            try (FormerZooKeeper former = request.from()
                    .filter(_ -> node.fence().rescue().isOn())
                    .map(from -> FormerZooKeeper.open(from, node))
                    .orElse(null)) {
                String clusterId = node.memory()
                        .clusterId()
                        .or(() -> memberCalls.members()
                                .stream()
                                .map(member -> member.report().clusterId())
                                .filter(id -> !id.isEmpty())
                                .findFirst())
                        .or(() -> idIfKnownIn(former == null ? znodes : former.znodes()))
                        .orElseGet(() -> UUID.randomUUID().toString());
                return new ZkRecoveryRun(node, request, listener, znodes, memberCalls, clusterId)
                        .run(Optional.ofNullable(former));
            }
        } catch (PeerLostException | ConflictException e) {
            throw new UserException(ErrorCode.ABORTED,
                    "The recovery was interrupted: " + e.getMessage() + ". Run it again", e);
        } catch (RetriableException | UnknownOutcomeException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The recovery cannot use ZooKeeper: " + e.getMessage() + ". Run it again when ZooKeeper answers",
                    e);
        } finally {
            isRunning.set(false);
        }
    }

    /** The id of that tree's cluster, if it has this data directory. */
    private Optional<String> idIfKnownIn(Znodes znodes) {
        return Members.readClusterId(znodes)
                .filter(_ -> KnownWriter.list(znodes)
                        .stream()
                        .anyMatch(known -> known.installationId().equals(node.fence().installationId())));
    }

    static UserException busy(String leader) {
        return new UserException(ErrorCode.ABORTED,
                "Another recovery is running on node " + leader + ". Wait for its end");
    }

    /**
     * The progress of the nodes that took part in the last recovery.
     *
     * @throws RetriableException ZooKeeper cannot be read now
     */
    public List<NodeProgress> progress() {
        if (node.fence().rescue().isOn()) {
            return List.of(new NodeProgress(node.name(), "it is still in rescue mode", List.of()));
        }
        String clusterId = node.memory()
                .clusterId()
                .orElseThrow(
                        () -> new RetriableException("node " + node.name() + " has not stored the id of its cluster"));
        List<String> known = KnownWriter.names(node.session());
        List<String> names = ClusterSuccessor.last(node.session(), clusterId)
                .map(ClusterSuccessor::nodes)
                .orElse(List.of())
                .stream()
                .filter(known::contains)
                .toList();
        List<NodeInfo> live = Members.live(node.session())
                .stream()
                .filter(each -> names.contains(each.name()))
                .toList();
        try (MemberCalls members = new MemberCalls(node, calls)) {
            Replies<MemberAnswer> replies = members.askProgress(live, clusterId).requireNoUserError();
            return names.stream().map(name -> progressOf(name, replies)).toList();
        }
    }

    private static NodeProgress progressOf(String name, Replies<MemberAnswer> replies) {
        if (replies.answers().get(name) instanceof NodeProgress progress) {
            return progress;
        }
        RuntimeException failure = replies.failures().get(name);
        return new NodeProgress(name,
                failure == null ? "it has not joined the cluster yet" : String.valueOf(failure.getMessage()),
                List.of());
    }
}
