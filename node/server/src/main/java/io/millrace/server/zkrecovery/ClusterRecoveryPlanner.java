package io.millrace.server.zkrecovery;

import io.millrace.catalog.access.AccessEntity;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.ddl.CatalogSnapshot;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlSeed;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.coordination.table.TableSchema;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.distributed.ShardRemains;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.server.zkrecovery.MemberCalls.Member;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.journal.ZnodeCopy;
import io.millrace.storage.zkrecovery.ClusterSuccessor;
import io.millrace.storage.zkrecovery.NewTree;
import io.millrace.storage.zkrecovery.RecoveredTree;
import io.millrace.storage.zkrecovery.SavedTree;
import io.millrace.storage.zkrecovery.ZkRecoveryPlan;
import io.millrace.storage.zkrecovery.ZkRecoveryPlanner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes a {@link ClusterRecoveryPlan} of the reports that were gathered last. It calls no node. */
record ClusterRecoveryPlanner(MemberCalls memberCalls, String clusterId) {
    private static final int MAX_NAMED = 20;

    ClusterRecoveryPlan move(SavedTree old, String from) {
        Optional<String> topology = old.text(TopologyNode.TOPOLOGY);
        // The topology may still have nodes that were dropped.
        List<TopologyNode> seats = seats(topology).stream()
                .filter(seat -> memberCalls.member(seat.node()).isPresent()
                        || old.text(KnownWriter.path(seat.node())).isPresent())
                .toList();
        return new ClusterRecoveryPlan(seats, topology,
                List.of("All " + old.znodes().size() + " znodes are copied from " + from
                        + ", which is closed to the nodes."),
                List.of(), ZkRecoveryPlan.Doubts.NONE, nextId -> {
                    NewTree tree = NewTree.copyOf(old, nextId);
                    tree.put(ClusterSuccessor.path(clusterId),
                            new ClusterSuccessor(clusterId, nextId, ClusterSuccessor.Kind.MOVED, -1, names(), List.of())
                                    .encode());
                    return tree;
                });
    }

    /**
     * @param witness   what ZooKeeper has of this cluster
     * @param isOutdated whether nodes may have gone on with an older copy of ZooKeeper
     * @param rerun      see {@link ZkRecoveryChoices#run}
     */
    ClusterRecoveryPlan fromDisks(SavedTree witness, boolean isOutdated, Set<String> rerun) {
        Member furthest = memberCalls.members()
                .stream()
                .max(Comparator.comparingLong(member -> member.report().ddlIndex()))
                .orElseThrow();
        Catalog catalog = furthest.report().decodeCatalog();
        Map<UUID, TableEntry> logs = CatalogLogs.of(catalog);
        Map<QualifiedName, Set<String>> groups = groups(catalog);
        Map<UUID, ZkRecoveryPlanner.Table> tables = new HashMap<>();
        Set<UUID> dropped = catalog.dropped().stream().map(each -> each.table().uuid()).collect(Collectors.toSet());
        logs.forEach((id, table) -> tables.put(id,
                new ZkRecoveryPlanner.Table(
                        table.name() + (dropped.contains(table.uuid()) ? " [dropped, waits for UNDROP]" : ""),
                        groups.getOrDefault(table.name(), Set.of()))));
        // Most Kafka tables have no outbox, and their DROP would leave a log behind.
        Set<UUID> used = usedLogs();
        logs.forEach((id, table) -> {
            if (table.kind().has(TableKind.Feature.OUTBOX) && !used.contains(id)) {
                tables.remove(id);
            }
        });
        ZkRecoveryPlan plan = ZkRecoveryPlanner.plan(memberCalls.members().stream().map(Member::disk).toList(),
                witness.znodes(), tables, rerun);

        Optional<String> topology = Optional.ofNullable(plan.znodes().get(TopologyNode.TOPOLOGY));
        List<TopologyNode> seats = seats(topology);
        List<String> lines = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        lines.add("The definitions are those of node " + furthest.name() + ": " + catalog.tables().count()
                + " tables, views and dictionaries.");
        plan.lines().forEach(line -> (line.isWarning() ? warnings : lines).add(line.text()));
        if (topology.isEmpty()) {
            warnings.add(
                    "No disk remembers which nodes the cluster has. One that is not listed above cannot return with its rows.");
        }
        ShardRemains.named(catalog.tables().filter(table -> table.kind() == TableKind.KEEPER_MAP))
                .ifPresent(names -> warnings.add("Only ZooKeeper had the rows of " + names + ". They "
                        + (witness.znodes().isEmpty() ? "are lost." : "are as this ZooKeeper has them now.")));
        ShardRemains.named(catalog.tables().filter(table -> table.kind() == TableKind.MEMORY))
                .ifPresent(names -> lines.add("The nodes start again, which empties " + names + "."));
        if (catalog.stagedTables().findAny().isPresent()) {
            warnings.add(
                    "A RESTORE was under way, and is given up. If it was just ending, its offsets may be set although its tables are not."
                            + " Run it again, with replace_existing_tables = 1 if the tables are there.");
        }
        CommonRights rights = CommonRights.of(catalog.directory(), isOutdated ? directories() : List.of());
        if (!rights.withdrawn().isEmpty()) {
            warnings.add("Not every node has these grants, so they are withdrawn. Repeat those that are right: "
                    + String.join("; ", rights.withdrawn()));
        }
        if (isOutdated) {
            warnings.addAll(lostTables(logs.keySet(), furthest.name()));
            warnings.addAll(otherRights(catalog.directory(), furthest.name()));
        }
        String absent = seats.stream()
                .map(TopologyNode::node)
                .filter(name -> memberCalls.member(name).isEmpty())
                .collect(Collectors.joining(" or "));
        if (!absent.isEmpty() && !catalog.directory().isEmpty()) {
            warnings.add("A REVOKE or DROP USER that only " + absent
                    + " had applied is undone. Repeat the latest changes of users and rights.");
        }
        List<String> ofOutputs = absent.isEmpty() && plan.forkedNodes().isEmpty() ? List.of()
                : doublesInOutputs(catalog, used);
        warnings.addAll(ofOutputs);
        ZkRecoveryPlan.Doubts doubts = new ZkRecoveryPlan.Doubts(plan.doubts().statements(),
                plan.doubts().mayDoubleRows() || !ofOutputs.isEmpty());
        long lastIndex = Math.max(Math.max(0, catalog.ddlIndex()),
                Optional.ofNullable(witness.znodes().get(DdlSeed.LOG))
                        .map(log -> log.children().createdEver() - 1L)
                        .orElse(0L));
        Set<QualifiedName> swapped = catalog.tables()
                .filter(view -> view.refresh().isPresent())
                .flatMap(view -> Stream.concat(view.target().stream(), view.innerTable().stream()))
                .collect(Collectors.toSet());
        Map<UUID, Map<String, Map<String, String>>> replicas = new HashMap<>();
        return new ClusterRecoveryPlan(seats, topology, lines, warnings, doubts, nextId -> new RecoveredTree(
                new ClusterSuccessor(clusterId, nextId,
                        isOutdated ? ClusterSuccessor.Kind.OUTDATED : ClusterSuccessor.Kind.EMPTIED,
                        catalog.ddlIndex(), names(), List.copyOf(plan.forkedNodes())),
                furthest.report().formerIds(), plan,
                CatalogSnapshot.of(catalog.with(rights.directory()).at(lastIndex + 1)), seats, witness)
                .build(log -> {
                    TableEntry table = Objects.requireNonNull(logs.get(log.tableId()));
                    return new RecoveredTree.Table(schema(table),
                            replicas.computeIfAbsent(log.tableId(), _ -> replicas(table, seats))
                                    .getOrDefault(log.path().path(), Map.of()),
                            swapped.contains(table.name()));
                }));
    }

    private static List<String> doublesInOutputs(Catalog catalog, Set<UUID> usedLogs) {
        Optional<String> lakes = ShardRemains.named(catalog.tables().filter(table -> table.kind() == TableKind.ICEBERG))
                .map(names -> "the Iceberg tables of " + names);
        Optional<String> topics = ShardRemains
                .named(catalog.tables()
                        .filter(table -> table.kind() == TableKind.KAFKA
                                && usedLogs.contains(ShardRemains.logId(table))))
                .map(names -> "the topics of " + names);
        return Stream.concat(lakes.stream(), topics.stream())
                .map(outputs -> "No rows are taken out of " + outputs
                        + ". If a node that is left out, or whose history does not go on, has sent them rows, their outboxes stop"
                        + " until SYSTEM FLUSH OUTBOX allows duplicates.")
                .toList();
    }

    /** The logs of which some disk has a trace. */
    private Set<UUID> usedLogs() {
        return memberCalls.members()
                .stream()
                .map(Member::disk)
                .flatMap(disk -> disk.replicas()
                        .stream()
                        .filter(replica -> replica.appliedIndex() != TableLog.START || !replica.parts().isEmpty()
                                || disk.znodeCopy()
                                        .filter(znodeCopy -> znodeCopy.znodes().containsKey(replica.path().schema()))
                                        .isPresent()))
                .map(ReplicaReport::tableId)
                .collect(Collectors.toSet());
    }

    private List<String> names() {
        return memberCalls.members().stream().map(Member::name).toList();
    }

    private List<TopologyNode> seats(Optional<String> topology) {
        SortedMap<String, TopologyNode> seats = new TreeMap<>();
        // A node has a fence before it enters the topology.
        memberCalls.members()
                .stream()
                .flatMap(member -> member.disk().znodeCopy().stream())
                .max(Comparator.<ZnodeCopy, Boolean> comparing(znodeCopy -> znodeCopy.clusterId().equals(clusterId))
                        .thenComparingLong(ZnodeCopy::takenAtMs))
                .stream()
                .flatMap(znodeCopy -> znodeCopy.nodes().stream())
                .flatMap(node -> node.lastSeen().stream())
                .forEach(
                        seen -> seats.put(seen.name(),
                                new TopologyNode(seen.name(), seen.shard(), seen.installationId())));
        topology.map(TopologyNode::in).orElse(List.of()).forEach(seat -> seats.put(seat.node(), seat));
        Set<String> disks = memberCalls.members()
                .stream()
                .map(member -> member.report().installationId())
                .collect(Collectors.toSet());
        seats.values().removeIf(seat -> disks.contains(seat.installationId())); // it may run under another name now
        memberCalls.members().forEach(member -> seats.put(member.name(), member.report().seat()));
        return List.copyOf(seats.values());
    }

    /** A node that is behind has tables that were dropped since. After a rollback they may be of another history instead. */
    private List<String> lostTables(Set<UUID> kept, String source) {
        return memberCalls.members()
                .stream()
                .flatMap(member -> ShardRemains
                        .named(CatalogLogs.of(member.report().decodeCatalog())
                                .entrySet()
                                .stream()
                                .filter(each -> !kept.contains(each.getKey()))
                                .map(Map.Entry::getValue))
                        .map(names -> "Node " + member.name() + " has " + names + ", which node " + source
                                + " has not. Their parts are detached.")
                        .stream())
                .toList();
    }

    /** The users and roles of the nodes that have applied any statement. */
    private List<Directory> directories() {
        return memberCalls.members()
                .stream()
                .filter(member -> member.report().ddlIndex() != DdlLog.START)
                .map(member -> member.report().decodeCatalog().directory())
                .toList();
    }

    /** A node that is behind differs too. After a rollback, what it has may be of another history, and newer. */
    private List<String> otherRights(Directory kept, String source) {
        List<String> warnings = new ArrayList<>();
        for (Member member : memberCalls.members()) {
            Directory own = member.report().decodeCatalog().directory();
            List<String> titles = Stream.concat(unlike(own, kept), unlike(kept, own)).distinct().toList();
            if (!titles.isEmpty()) {
                warnings.add("Node " + member.name() + " differs from node " + source + " in "
                        + String.join(", ", titles.subList(0, Math.min(titles.size(), MAX_NAMED)))
                        + (titles.size() > MAX_NAMED ? " and " + (titles.size() - MAX_NAMED) + " more" : "")
                        + ". Passwords, row policies, profiles and quotas are those of node " + source
                        + ". Repeat a change of them that it lacks.");
            }
        }
        return warnings;
    }

    private static Stream<String> unlike(Directory one, Directory other) {
        return one.entities()
                .filter(each -> other.all(each.kind()).get(each.fullName()).filter(each::equals).isEmpty())
                .map(each -> AccessEntity.title(each.kind(), each.fullName()));
    }

    /** By path: the node of each replica. */
    private Map<String, Map<String, String>> replicas(TableEntry table, List<TopologyNode> seats) {
        Map<String, Map<String, String>> byPath = new HashMap<>();
        for (TopologyNode node : seats) {
            memberCalls.member(node.node())
                    .map(member -> member.report().macros())
                    .or(() -> memberCalls.lastSeen(node.node()).map(NodeInfo::macros))
                    .flatMap(macros -> CatalogLogs.seat(table, new Macros(macros)))
                    .ifPresent(seat -> byPath.computeIfAbsent(seat.path().path(), _ -> new TreeMap<>())
                            .putIfAbsent(seat.replica(), node.node()));
        }
        return byPath;
    }

    /** An outbox's schema text is its sender id. The plan has the former one, if a disk has recorded it. */
    private static TableSchema schema(TableEntry table) {
        return table.kind().has(TableKind.Feature.OUTBOX) ? new TableSchema(0, Outbox.newSenderId(UUID.randomUUID()))
                : new TableSchema(table.schemaVersion(), SqlText.format(table.create()));
    }

    private static Optional<QualifiedName> behind(Catalog catalog, TableEntry table) {
        return table.kind() == TableKind.DISTRIBUTED ? ShardingKey.tableBehind(catalog, table).map(TableEntry::name)
                : Optional.empty();
    }

    /** For each table, the consumer groups whose messages reach it. */
    private Map<QualifiedName, Set<String>> groups(Catalog catalog) {
        Map<String, String> ofKafka = new HashMap<>();
        memberCalls.members().forEach(member -> ofKafka.putAll(member.report().groups()));
        Map<QualifiedName, List<QualifiedName>> next = new HashMap<>();
        catalog.tables().forEach(table -> {
            ViewSources.of(table)
                    .ifPresent(source -> next.computeIfAbsent(source, _ -> new ArrayList<>()).add(table.name()));
            Stream.of(table.target(), table.innerTable(), behind(catalog, table))
                    .flatMap(Optional::stream)
                    .forEach(target -> next.computeIfAbsent(table.name(), _ -> new ArrayList<>()).add(target));
        });
        Map<QualifiedName, Set<String>> groups = new HashMap<>();
        catalog.tables()
                .forEach(source -> Optional.ofNullable(ofKafka.get(source.uuid().toString())).ifPresent(group -> {
                    Deque<QualifiedName> open = new ArrayDeque<>(next.getOrDefault(source.name(), List.of()));
                    while (!open.isEmpty()) {
                        QualifiedName reached = open.pop();
                        // What is written to a Kafka table comes back through that table's own group.
                        if (groups.computeIfAbsent(reached, _ -> new HashSet<>()).add(group)
                                && catalog.entry(reached).filter(table -> table.kind() == TableKind.KAFKA).isEmpty()) {
                            open.addAll(next.getOrDefault(reached, List.of()));
                        }
                    }
                }));
        return groups;
    }
}
