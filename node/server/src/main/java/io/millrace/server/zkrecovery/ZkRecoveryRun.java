package io.millrace.server.zkrecovery;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import io.millrace.server.zkrecovery.MemberCalls.Member;
import io.millrace.server.zkrecovery.ZkRecovery.Outcome;
import io.millrace.server.zkrecovery.ZkRecoveryListener.NodeState;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.zkrecovery.ClusterSuccessor;
import io.millrace.storage.zkrecovery.NewTree;
import io.millrace.storage.zkrecovery.SavedTree;
import io.millrace.storage.zkrecovery.TreeWriter;
import io.millrace.storage.zkrecovery.ZkRecoveryFailpoints;
import io.millrace.values.error.UserException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 1 to 7 on the leader, once the nodes are called. Used once, by one thread. */
final class ZkRecoveryRun {
    private static final Logger LOG = LoggerFactory.getLogger(ZkRecoveryRun.class);

    private final ZkRecoveryNode node;
    private final ZkRecoveryRequest request;
    private final ZkRecoveryListener listener;
    private final Znodes znodes;
    private final MemberCalls memberCalls;
    private final String clusterId;
    private final ZkRecoveryRefusals refusals;
    private final Set<String> told = new HashSet<>();

    /** @param znodes a session of its own with the ZooKeeper that is to be written */
    ZkRecoveryRun(ZkRecoveryNode node, ZkRecoveryRequest request, ZkRecoveryListener listener, Znodes znodes,
            MemberCalls memberCalls, String clusterId) {
        this.node = node;
        this.request = request;
        this.listener = listener;
        this.znodes = znodes;
        this.memberCalls = memberCalls;
        this.clusterId = clusterId;
        this.refusals = new ZkRecoveryRefusals(node, request, memberCalls, clusterId);
    }

    /** @param former present in a move */
    Outcome run(Optional<FormerZooKeeper> former) {
        Optional<Versioned<ClusterRoot>> seen = ClusterRoot.read(znodes);
        Optional<ClusterRoot> root = seen.map(Versioned::value);
        if (node.isToAdopt(znodes)) {
            node.restart().begin();
            return Outcome.RECOVERED_BEFORE;
        }
        boolean isOwn = root.equals(Optional.of(new ClusterRoot.Live(clusterId)));
        memberCalls.members()
                .stream()
                .map(member -> member.report().leader())
                .filter(leader -> !leader.isEmpty() && !leader.equals(node.name()))
                .findFirst()
                .ifPresent(leader -> {
                    throw ZkRecovery.busy(leader);
                });
        Optional<String> finding = memberCalls.members()
                .stream()
                .filter(member -> member.report().belongsTo(clusterId) && !member.report().finding().isEmpty())
                .findFirst()
                .map(member -> "Node " + member.name() + " is in rescue mode, because " + member.report().finding()
                        + ".")
                .or(() -> isOwn ? refusals.lack(znodes).map(lack -> "ZooKeeper " + lack + ".")
                        : Optional.of("The cluster is not in " + node.zooKeeperText() + "."));
        if (finding.isEmpty()) {
            return sound();
        }
        refusals.requireOneCluster();
        refusals.requireReplaceable(znodes, root);
        refusals.requireOneZooKeeper(znodes);
        return request.from().isEmpty() ? recoverFromDisks(seen, finding.get())
                : move(seen, former.orElseThrow(this::notMoving));
    }

    private UserException notMoving() {
        return ZkRecoveryRefusals.refusal("Node " + node.name() + " works with " + node.zooKeeperText()
                + ". To move the cluster, name the new ZooKeeper in the configuration of all nodes, restart them, and give the old one with --from");
    }

    private Outcome sound() {
        if (node.adopted().isPresent() || memberCalls.members()
                .stream()
                .anyMatch(member -> !ClusterSuccessor.between(znodes, member.report().clusterId(), clusterId)
                        .isEmpty())) {
            return Outcome.RECOVERED_BEFORE;
        }
        if (request.from().isPresent()) {
            throw notMoving();
        }
        tell(memberCalls.members().stream().map(member -> member.report().seat()).toList(), List.of(),
                memberCalls.silent()
                        .stream()
                        .map(name -> "Node " + name + " was not asked: " + memberCalls.whySilent(name))
                        .toList());
        return Outcome.SOUND;
    }

    private Outcome recoverFromDisks(Optional<Versioned<ClusterRoot>> seen, String finding) {
        Optional<ClusterRoot> root = seen.map(Versioned::value);
        boolean isOwn = root.equals(Optional.of(new ClusterRoot.Live(clusterId)));
        Optional<ClusterRoot.Recovering> begun = root.filter(ClusterRoot.Recovering.class::isInstance)
                .map(ClusterRoot.Recovering.class::cast)
                .filter(mark -> mark.formerId().equals(clusterId) && !mark.savedOn().isEmpty());
        SavedTree earlier = begun.map(this::savedTree).orElse(SavedTree.EMPTY);
        boolean isOutdated = isOwn || begun.isPresent();
        ClusterRecoveryPlanner planner = new ClusterRecoveryPlanner(memberCalls, clusterId);

        SavedTree found = SavedTree.read(znodes);
        refusals.requireNoOtherClusterIn(found);
        refusals.requireSameMacros(isOwn ? found : earlier);
        ClusterRecoveryPlan plan = planner.fromDisks(isOwn ? found : earlier, isOutdated, request.choices().run());
        refusals.requireAllNodes(plan.seats(), plan.topology(), List.of());
        List<String> warnings = new ArrayList<>(plan.warnings());
        if (!isOutdated && node.config().zooKeeper() != null
                && Files.isDirectory(FormerZooKeeper.embeddedDirectory(node))) {
            warnings.add("Node " + node.name()
                    + " has the directory of an embedded ZooKeeper. If the cluster has used that until now, add --from embedded. Otherwise it can be deleted.");
        }
        tell(plan.seats(), Stream.concat(Stream.of(finding), plan.lines().stream()).toList(), warnings);
        if (!request.isApplied()) {
            tell(List.of(), List.of(), request.choices().missingFor(plan.doubts()));
            return Outcome.PLANNED;
        }
        request.choices().requireFor(plan.doubts());
        stopNodes(znodes);
        do {
            found = SavedTree.read(znodes);
        } while (haveDisksChanged());
        plan = planner.fromDisks(isOwn ? found : earlier, isOutdated, request.choices().run());
        refusals.requireAllNodes(plan.seats(), plan.topology(), List.of());
        tell(List.of(), List.of(), plan.warnings());
        request.choices().requireFor(plan.doubts());

        Optional<UUID> saved = save(found, root);
        ClusterRoot.Recovering mark = isOwn
                ? new ClusterRoot.Recovering(clusterId, node.name(), saved.orElseThrow().toString())
                : begun.orElse(new ClusterRoot.Recovering(clusterId, "", ""));
        return replace(seen, mark, plan);
    }

    private SavedTree savedTree(ClusterRoot.Recovering mark) {
        String text = memberCalls.member(mark.savedOn())
                .map(member -> memberCalls.ask(member, ZkRecoveryCall.Kind.SAVED_TREE, mark.savedAs()))
                .orElse("");
        if (text.isEmpty()) {
            tell(List.of(), List.of(),
                    List.of("An interrupted recovery has saved the old tree on node " + mark.savedOn()
                            + ", which does not give it now. What only that tree had is lost."));
        }
        return text.isEmpty() ? SavedTree.EMPTY : SavedTree.decode(text, mark.savedAs() + " on node " + mark.savedOn());
    }

    private Outcome move(Optional<Versioned<ClusterRoot>> seen, FormerZooKeeper former) {
        Znodes old = former.znodes();
        ConfirmedRead.passThroughLeader(old);
        Optional<Versioned<ClusterRoot>> oldRoot = ClusterRoot.read(old);
        if (oldRoot.map(Versioned::value)
                .filter(root -> root.equals(new ClusterRoot.Live(clusterId))
                        || (root instanceof ClusterRoot.Moved moved && moved.formerId().equals(clusterId)))
                .isEmpty()) {
            throw ZkRecoveryRefusals.refusal("Cluster " + clusterId + " is not in " + former.text()
                    + ". Correct --from; without it, the recovery uses the disks alone");
        }
        refusals.lack(old).ifPresent(lack -> {
            throw ZkRecoveryRefusals.refusal("The cluster cannot move, because " + former.text() + " " + lack
                    + ". Without --from, the recovery uses the disks alone");
        });
        SavedTree found = SavedTree.read(znodes);
        refusals.requireNoOtherClusterIn(found);
        SavedTree source = SavedTree.read(old);
        refusals.requireNoOtherClusterIn(source);
        refusals.requireSameMacros(source);
        ClusterRecoveryPlanner planner = new ClusterRecoveryPlanner(memberCalls, clusterId);
        ClusterRecoveryPlan plan = planner.move(source, former.text());
        refusals.requireAllNodes(plan.seats(), plan.topology(), KnownWriter.names(old));
        tell(plan.seats(), plan.lines(), plan.warnings());
        if (!request.isApplied()) {
            return Outcome.PLANNED;
        }
        stopNodes(old);
        var _ = TreeWriter.claim(old, oldRoot, new ClusterRoot.Moved(clusterId, node.zooKeeperText()));
        refusals.awaitNoOtherSession(old);
        done("Closed " + former.text() + ".", ZkRecoveryFailpoints.AFTER_CLOSING_OLD);
        var _ = save(found, seen.map(Versioned::value));
        return replace(seen, new ClusterRoot.Recovering(clusterId, "", ""),
                planner.move(SavedTree.read(old), former.text()));
    }

    // step 2
    private void stopNodes(Znodes inUse) {
        node.failpoints().reach(ZkRecoveryFailpoints.AFTER_PLAN);
        refusals.awaitNoOtherSession(inUse);
        for (Member member : memberCalls.members()) {
            String other = memberCalls.ask(member, ZkRecoveryCall.Kind.STOP, clusterId);
            if (!other.isEmpty()) {
                throw ZkRecovery.busy(other);
            }
        }
        memberCalls.reportAgain();
        refusals.requireOneCluster(); // another recovery may have ended meanwhile
        done("All nodes have stopped writing.", ZkRecoveryFailpoints.AFTER_STOP);
    }

    /** A replica still applies the entries that it had read before it lost its session. */
    private boolean haveDisksChanged() {
        List<Long> before = appliedIndexes();
        memberCalls.reportAgain();
        return !before.equals(appliedIndexes());
    }

    private List<Long> appliedIndexes() {
        return memberCalls.members()
                .stream()
                .flatMap(member -> Stream.concat(Stream.of(member.report().ddlIndex()),
                        member.disk().replicas().stream().map(replica -> replica.appliedIndex()).sorted()))
                .toList();
    }

    // step 3
    private Optional<UUID> save(SavedTree found, Optional<ClusterRoot> root) {
        Optional<UUID> name = Optional.of(UUID.randomUUID())
                .filter(_ -> !found.znodes().isEmpty()
                        && root.filter(ClusterRoot.Recovering.class::isInstance).isEmpty());
        SavedTrees files = new SavedTrees(node.config().path());
        name.ifPresent(file -> {
            files.save(file, found);
            listener.step("What ZooKeeper had is saved in " + files.file(file) + " on node " + node.name() + ".");
        });
        node.failpoints().reach(ZkRecoveryFailpoints.AFTER_SAVE);
        return name;
    }

    private Outcome replace(Optional<Versioned<ClusterRoot>> seen, ClusterRoot.Recovering mark,
            ClusterRecoveryPlan plan) {
        String nextId = UUID.randomUUID().toString();
        NewTree tree = plan.tree().apply(nextId);
        TreeWriter writer = TreeWriter.claim(znodes, seen, mark); // step 4
        refusals.awaitNoOtherSession(znodes);
        node.failpoints().reach(ZkRecoveryFailpoints.AFTER_CLAIM);
        writer.clear(); // step 5
        node.failpoints().reach(ZkRecoveryFailpoints.AFTER_CLEAR);
        node.failpoints().reach(ZkRecoveryFailpoints.BEFORE_WRITE);
        writer.write(tree); // step 6
        done("Wrote " + tree.size() + " znodes.", ZkRecoveryFailpoints.AFTER_WRITE);
        writer.finish(nextId); // step 7
        node.failpoints().reach(ZkRecoveryFailpoints.AFTER_ID);
        // This node comes last, because its restart ends the calls.
        memberCalls.members()
                .stream()
                .sorted(Comparator.comparing(member -> member.name().equals(node.name())))
                .forEach(this::tellToAdopt);
        return Outcome.RECOVERED;
    }

    private void tellToAdopt(Member member) {
        try {
            var _ = memberCalls.ask(member, ZkRecoveryCall.Kind.ADOPT, "");
        } catch (PeerLostException | RetriableException e) {
            LOG.info("Node {} finds the rebuilt ZooKeeper by itself: {}", member.name(), e.getMessage());
        }
    }

    private void done(String step, String failpoint) {
        LOG.info("Recovery of ZooKeeper: {}", step);
        listener.step(step);
        node.failpoints().reach(failpoint);
    }

    private void tell(List<TopologyNode> seats, List<String> lines, List<String> warnings) {
        List<String> fresh = warnings.stream().filter(told::add).toList();
        if (request.isApplied()) {
            lines.forEach(line -> LOG.info("Recovery of ZooKeeper: {}", line));
            fresh.forEach(warning -> LOG.warn("Recovery of ZooKeeper: {}", warning));
        }
        listener.plan(seats.stream()
                .map(seat -> new NodeState(seat.node(), seat.shard(), memberCalls.member(seat.node())
                        .map(member -> member.report().finding().isEmpty() ? "running" : "in rescue mode")
                        .orElse("left out")))
                .toList(), lines, fresh);
    }
}
