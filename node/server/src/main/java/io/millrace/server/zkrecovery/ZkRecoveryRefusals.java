package io.millrace.server.zkrecovery;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlSeed;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.LogTail;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeBehind;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.server.zkrecovery.MemberCalls.Member;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.zkrecovery.SavedTree;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The preconditions of a recovery. Each check throws a {@link UserException} that says what to do. Used by the leader's thread. */
record ZkRecoveryRefusals(ZkRecoveryNode node, ZkRecoveryRequest request, MemberCalls memberCalls, String clusterId) {
    private static final Logger LOG = LoggerFactory.getLogger(ZkRecoveryRefusals.class);
    private static final Pattern REPLICA = Pattern.compile("(/([^/]+)/.+)/replicas/[^/]+");
    private static final String PROBE = "probe-";
    private static final Set<String> OWN_ZNODES = Set.of("tables", "keeper-maps", "refreshes", "initial-statements");

    /** How ZooKeeper differs from what a member has applied; empty if it has all of that. */
    Optional<String> lack(Znodes znodes) {
        return memberCalls.members()
                .stream()
                .filter(member -> member.report().belongsTo(clusterId))
                .flatMap(member -> lack(znodes, member.disk(), member.report().ddlIndex()).stream())
                .findFirst();
    }

    /** The node may be ahead of the ZooKeeper server that is asked, and that lag must not trigger a recovery. */
    static Optional<String> lack(Znodes znodes, DiskReport disk, long ddlIndex) {
        return ConfirmedRead.of(znodes, () -> seemsToLack(znodes, disk, ddlIndex));
    }

    private static Optional<String> seemsToLack(Znodes znodes, DiskReport disk, long ddlIndex) {
        Optional<String> ofLogs = disk.replicas()
                .stream()
                .filter(replica -> replica.appliedIndex() != TableLog.START)
                .filter(replica -> {
                    LogTail tail = LogTail.read(znodes, replica.path(), replica.tableId().toString(),
                            replica.appliedIndex(), 1);
                    // A later statement may have dropped the table.
                    return tail instanceof LogTail.NotReached
                            || (tail instanceof LogTail.NoTable && DdlSeed.end(znodes) <= ddlIndex);
                })
                .findFirst()
                .map(replica -> "lacks entry " + replica.appliedIndex() + " of the log " + replica.path()
                        + ", which node " + disk.node() + " has applied");
        return ofLogs.or(() -> Optional
                .of("lacks statement " + ddlIndex + ", which node " + disk.node() + " has applied")
                .filter(_ -> DdlSeed.end(znodes) < ddlIndex));
    }

    /** A report has its paths from the macros. With other macros, a replica would be taken for one of another log. */
    void requireSameMacros(SavedTree witness) {
        Map<String, Set<TablePath>> logs = logsByNodeAndTable(witness);
        for (Member member : memberCalls.members()) {
            changeOfMacros(member.disk(), member.report().seat().shard(), logs).ifPresent(change -> {
                throw refusal("Node " + member.name() + " " + change + ". Set its macros back, and restart it");
            });
        }
    }

    static Optional<String> changeOfMacros(DiskReport disk, String shard, Map<String, Set<TablePath>> logs) {
        List<ReplicaReport> used = disk.replicas()
                .stream()
                .filter(replica -> replica.appliedIndex() != TableLog.START)
                .toList();
        return disk.znodeCopy()
                .stream()
                .flatMap(znodeCopy -> znodeCopy.nodes().stream())
                .flatMap(known -> known.lastSeen().stream())
                .filter(seen -> seen.name().equals(disk.node()) && !seen.shard().equals(shard) && !used.isEmpty())
                .findFirst()
                .map(seen -> "is in shard '" + shard + "' now, but its data directory is of shard '" + seen.shard()
                        + "'")
                .or(() -> used.stream()
                        .flatMap(replica -> Stream.ofNullable(logs.get(disk.node() + "/" + replica.tableId()))
                                .filter(paths -> !paths.contains(replica.path()))
                                .map(paths -> "looks for a table at " + replica.path()
                                        + ", but ZooKeeper has its replica at " + Collections.min(paths)))
                        .findFirst());
    }

    /** The logs that have a replica of the node. Damaged znodes are skipped, as they may be what is to be repaired. */
    static Map<String, Set<TablePath>> logsByNodeAndTable(SavedTree tree) {
        Map<String, Set<TablePath>> logs = new HashMap<>();
        tree.znodes().forEach((path, znode) -> {
            Matcher replica = REPLICA.matcher(path);
            if (replica.matches() && !TablePath.isReserved(replica.group(2))) {
                TablePath table = new TablePath(replica.group(1));
                try {
                    tree.text(table.log())
                            .ifPresent(head -> logs.computeIfAbsent(
                                    ReplicaState.CODEC.parse(znode.text(), path).node() + "/"
                                            + LogHead.CODEC.parse(head, table.log()).incarnation(),
                                    _ -> new HashSet<>()).add(table));
                } catch (CorruptionException e) {
                    LOG.debug("The replica at {} is not compared with the macros: {}", path, e.getMessage());
                }
            }
        });
        return logs;
    }

    void requireOneCluster() {
        for (Member member : memberCalls.members()) {
            String other = member.report().clusterId();
            if (other.isEmpty() && !member.report().belongsTo(clusterId)) {
                throw refusal("Node " + member.name()
                        + " has an empty data directory. Stop it, and ask a node that has data, with --without "
                        + member.name());
            }
            if (other.isEmpty() && member.report().decodeCatalog().formatLevel() < Catalog.COMPLETE) {
                throw new UserException(ErrorCode.SUPPORT_IS_DISABLED, "The data directory of node " + member.name()
                        + " is of format level 1, and may lack statements. Start it once with the ZooKeeper that it had, or leave it out with --without");
            }
            if (!member.report().belongsTo(clusterId)) {
                throw refusal("Node " + member.name() + " belongs to cluster " + other + ", and node " + node.name()
                        + " to " + clusterId
                        + ". If one of them has missed an earlier recovery or move, ask the other, and leave it out with --without");
            }
        }
    }

    /** The root must be free, or this cluster's. */
    void requireReplaceable(Znodes znodes, Optional<ClusterRoot> root) {
        String place = node.zooKeeperText();
        if (root.isEmpty()) {
            znodes.children("/")
                    .stream()
                    .filter(name -> !TablePath.isReserved(name) && !OWN_ZNODES.contains(name)
                            && !name.startsWith(PROBE))
                    .findFirst()
                    .ifPresent(name -> {
                        throw refusal(place + " has no cluster, but the znode /" + name
                                + ". Delete it, or choose another zookeeper.root");
                    });
            return;
        }
        String found = switch (root.get()) {
            case ClusterRoot.Live live -> live.id();
            case ClusterRoot.Recovering recovering -> recovering.formerId();
            case ClusterRoot.Moved moved -> moved.formerId();
        };
        if (root.get() instanceof ClusterRoot.Moved moved && request.from().isEmpty()) {
            throw refusal("The cluster in " + place + " has moved to " + moved.to()
                    + ". Name that in the configuration, and restart the node."
                    + " If the move was interrupted, repeat it with --from");
        }
        if (root.get() instanceof ClusterRoot.Live && found.equals(clusterId) && request.from().isPresent()) {
            throw refusal(place
                    + " has this cluster already, or an older copy of it. Run the command without --from, or choose another zookeeper.root");
        }
        if (found.equals(clusterId) || node.memory().formerIds().contains(found)) {
            return;
        }
        // A node with an empty disk founds a cluster in an empty ZooKeeper. That cluster may be replaced as long as nobody has used it.
        if (!(root.get() instanceof ClusterRoot.Live) || DdlSeed.end(znodes) != DdlLog.START) {
            throw refusal(place + " has another cluster, " + found
                    + ". Choose another zookeeper.root, or delete that cluster's znodes");
        }
        List<String> live = Members.live(znodes).stream().map(NodeInfo::name).toList();
        if (!live.isEmpty()) {
            throw refusal(
                    place + " has another cluster, " + found + ", with the running nodes " + String.join(", ", live)
                            + ". If they have started with empty disks, stop them, and leave them out with --without");
        }
    }

    void requireNoOtherClusterIn(SavedTree tree) {
        tree.znodes()
                .keySet()
                .stream()
                .filter(path -> path.endsWith(ClusterRoot.PATH) && !path.equals(ClusterRoot.PATH))
                .findFirst()
                .ifPresent(path -> {
                    throw refusal("There is another cluster below the root, at " + path
                            + ". Choose a zookeeper.root that is this cluster's alone");
                });
    }

    /** Comparing addresses is not enough: each node may reach ZooKeeper by another name. */
    void requireOneZooKeeper(Znodes znodes) {
        List<Member> others = memberCalls.members()
                .stream()
                .filter(member -> !member.name().equals(node.name()))
                .toList();
        if (others.isEmpty()) {
            return;
        }
        String probe = "/" + PROBE + UUID.randomUUID();
        znodes.multi(List.of(new ZnodeOp.Create(probe, "", ZnodeOp.CreateMode.EPHEMERAL)));
        List<String> answers = MemberCalls.onAll(others,
                member -> memberCalls.ask(member, ZkRecoveryCall.Kind.PROBE, probe));
        for (int i = 0; i < others.size(); i++) {
            if (!answers.get(i).isEmpty()) {
                throw refusal("Node " + others.get(i).name() + " " + answers.get(i)
                        + ". All nodes need the section zookeeper of node " + node.name()
                        + ", " + node.zooKeeperText() + ". Correct the configuration, and restart the node");
            }
        }
    }

    /**
     * @param topology its text, if it is known
     * @param further  nodes that the cluster has, whether the topology lists them or not
     */
    void requireAllNodes(Collection<TopologyNode> seats, Optional<String> topology, List<String> further) {
        if (topology.isEmpty() && further.isEmpty() && request.addresses().isEmpty()
                && node.config().zooKeeper() != null) {
            throw refusal(
                    "No disk remembers which nodes the cluster has. Run millrace admin recover with --node HOST:PORT for each of them, even if there is only one");
        }
        if (request.leftOut().contains(node.name())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Node " + node.name() + " cannot leave itself out. Ask another node");
        }
        List<String> names = Stream.concat(seats.stream().map(TopologyNode::node), further.stream())
                .distinct()
                .sorted()
                .toList();
        request.leftOut()
                .stream()
                .filter(name -> !names.contains(name) && memberCalls.lastSeen(name).isEmpty())
                .findFirst()
                .ifPresent(name -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "--without names " + name + ", but the nodes are " + String.join(", ", names));
                });
        List<String> missing = names.stream()
                .filter(name -> memberCalls.member(name).isEmpty() && !request.leftOut().contains(name))
                .toList();
        for (String name : missing) {
            memberCalls.lastSeen(name).filter(seen -> seen.formatLevel() < FormatLevel.PREVIOUS).ifPresent(seen -> {
                throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                        "Node " + name + " runs " + NodeBehind.releaseName(seen.release(), seen.formatLevel())
                                + ", which cannot take part in a recovery. Stop it, and leave it out with --without "
                                + name);
            });
        }
        if (!missing.isEmpty()) {
            throw new UserException(ErrorCode.TOO_FEW_LIVE_REPLICAS, "Not all nodes answer: "
                    + missing.stream().map(memberCalls::whySilent).collect(Collectors.joining("; "))
                    + ". Start them. With millrace admin recover, give a changed address with --node HOST:PORT, or go on without them: "
                    + missing.stream().map(name -> "--without " + name).collect(Collectors.joining(" ")));
        }
        if (request.from().isPresent()) {
            return; // the logs of all shards are copied
        }
        Set<String> withDisk = memberCalls.members()
                .stream()
                .map(member -> member.report().seat().shard())
                .collect(Collectors.toSet());
        seats.stream()
                .filter(seat -> !withDisk.contains(seat.shard())
                        && topology.filter(text -> TopologyNode.isEmptied(text, seat.shard())).isEmpty())
                .findFirst()
                .ifPresent(seat -> {
                    throw new UserException(ErrorCode.TOO_FEW_LIVE_REPLICAS,
                            "All nodes of shard " + seat.shard() + " are left out, so its rows would be"
                                    + " missing. Start one of them, such as " + seat.node()
                                    + ", or restore a backup into a new cluster");
                });
    }

    /** A node with a session has checked the tree that it is connected to, and would go on with the next one. */
    void awaitNoOtherSession(Znodes znodes) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, node.zooKeeper().sessionTimeout().multipliedBy(2));
        Retry retry = Retry.every(Duration.ofMillis(100));
        while (true) {
            Optional<String> other = Members.live(znodes)
                    .stream()
                    .map(NodeInfo::name)
                    .filter(name -> memberCalls.member(name).isEmpty())
                    .findFirst();
            if (other.isEmpty()) {
                return;
            }
            if (!retry.pause(deadline)) {
                throw refusal("Node " + other.get()
                        + " does not take part, but is still connected to ZooKeeper. Stop it, and run the command again");
            }
        }
    }

    static UserException refusal(String why) {
        return new UserException(ErrorCode.KEEPER_EXCEPTION, why);
    }
}
