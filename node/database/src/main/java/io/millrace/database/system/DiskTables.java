package io.millrace.database.system;

import io.millrace.catalog.deadletter.ViewErrorMode;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.database.activity.IdleLimits;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.analysis.scope.InnerSettings;
import io.millrace.sql.syntax.Privilege;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.mergescheduler.RunningMerge;
import io.millrace.storage.store.DiskRoom;
import io.millrace.storage.sweep.SweepState;
import io.millrace.storage.tier.PolicyDisk;
import io.millrace.storage.tier.PolicyVolume;
import io.millrace.storage.tier.StoragePolicy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code system.disks}, {@code storage_policies} and {@code warnings}. Every local disk is shown as {@code default}. */
final class DiskTables {
    /** Readable by all, because clickhouse-client reads the warnings when it starts. They may name any table. */
    private static final Disclosure WARNINGS = Disclosure.OPEN.where((viewer,
            row) -> Disclosure.isGranted(viewer, row.systemTable()) && viewer.may(Need.global(Privilege.SHOW_TABLES)));
    private static final String MISSING_PARTS = "Queries of table {} may fail, because {}";
    private static final String IGNORED_SETTING = "The definition of {} has the setting {}, which is ignored there";
    private static final String COPIED = "The nodes {} run on copies of one data directory, so upgrades and the DDL log"
            + " wait for only one of them. Stop each copy, delete its file installation_id, and start it again";
    private static final String DEFAULT = StorageNames.DEFAULT;
    /** The greatest UInt64, which ClickHouse gives as the room of a bucket. */
    private static final long UNLIMITED = -1;

    private DiskTables() {}

    static RowTable disks(NodeFacts node, StorageFacts storage) {
        return new RowTable("disks", Disclosure.GRANTED, """
                name String
                path String
                free_space UInt64
                total_space UInt64
                unreserved_space UInt64
                keep_free_space UInt64
                type String
                object_storage_type String
                metadata_type String
                is_encrypted UInt8
                is_read_only UInt8
                is_write_once UInt8
                is_remote UInt8
                is_broken UInt8
                cache_path String
                is_sweeper UInt8
                objects_to_delete UInt64
                deleted_objects UInt64
                deletion_held_by String
                """, (sink, _) -> {
            DiskRoom room = node.diskRoom();
            long freeBytes = room.freeBytes();
            long reservedBytes = storage.merges()
                    .running()
                    .stream()
                    .filter(merge -> merge.sources().stream().noneMatch(PartFact::isCold))
                    .mapToLong(RunningMerge::sourceBytes)
                    .sum();
            sink.row(DEFAULT, node.dataDirectory() + "/", freeBytes, room.totalBytes(),
                    Math.max(0, freeBytes - reservedBytes), room.keepFreeBytes(), "Local", "None", "None", false, false,
                    false, false, false, "", false, 0L, 0L, "");
            new TreeMap<>(node.tiers().policies().disks())
                    .forEach((name, disk) -> disk.cold()
                            .ifPresent(cold -> addColdDisk(name, storage.coldDisk(cold),
                                    storage.sweeps().stateOf(cold), sink)));
        });
    }

    private static void addColdDisk(String name, ColdDisk disk, SweepState sweep, RowSink sink) {
        sink.row(name, disk.objects().location() + "/", UNLIMITED, UNLIMITED, UNLIMITED, 0, "ObjectStorage", "S3",
                "Local",
                false, false, false, true, disk.isAway(),
                disk.cacheSpace().map(cache -> cache.directory() + "/").orElse(""), sweep.isSweeper(),
                sweep.waitingCount(), sweep.deletedCount(), sweep.objection().orElse(""));
    }

    static RowTable storagePolicies(NodeFacts node) {
        return new RowTable("storage_policies", Disclosure.GRANTED, """
                policy_name String
                volume_name String
                volume_priority UInt64
                disks Array(String)
                volume_type Enum8('JBOD' = 0, 'SINGLE_DISK' = 1, 'UNKNOWN' = 2)
                max_data_part_size UInt64
                move_factor Float32
                prefer_not_to_merge UInt8
                perform_ttl_move_on_insert UInt8
                load_balancing Enum8('ROUND_ROBIN' = 0, 'LEAST_USED' = 1)
                """,
                (sink, _) -> {
                    Map<String, StoragePolicy> policies = new TreeMap<>(node.tiers().policies().policies());
                    names(node).flatMap(names -> names.policy().filter(StoragePolicy::hasColdDisk).stream())
                            .forEach(policy -> policies.putIfAbsent(policy.name(), policy));
                    volumesByPolicy(node)
                            .forEach((name, volumes) -> policies.putIfAbsent(name, localPolicy(name, volumes)));
                    policies.values().forEach(policy -> addVolumes(policy, sink));
                });
    }

    private static void addVolumes(StoragePolicy policy, RowSink sink) {
        int priority = 1;
        for (PolicyVolume volume : policy.volumes()) {
            List<String> disks = volume.disks()
                    .stream()
                    .map(disk -> disk.cold().isPresent() ? disk.name() : DEFAULT)
                    .distinct()
                    .toList();
            sink.row(policy.name(), volume.name(), priority++, disks, "JBOD", volume.maxPartBytes(),
                    policy.moveFactor(),
                    volume.prefersNotToMerge(), disks.equals(List.of(DEFAULT)), "ROUND_ROBIN");
        }
    }

    /** How a policy works that is not configured. */
    private static StoragePolicy localPolicy(String name, Set<String> volumes) {
        return new StoragePolicy(name, (volumes.isEmpty() ? Set.of(DEFAULT) : volumes).stream()
                .map(volume -> new PolicyVolume(volume, List.of(PolicyDisk.DEFAULT), 0, false))
                .toList(), 0);
    }

    /** The default, and all that tables name. */
    private static Map<String, Set<String>> volumesByPolicy(NodeFacts node) {
        Map<String, Set<String>> policies = new TreeMap<>(Map.of(DEFAULT, new LinkedHashSet<>(Set.of(DEFAULT))));
        names(node).forEach(
                names -> policies.computeIfAbsent(names.policyName(), _ -> new LinkedHashSet<>())
                        .addAll(names.volumes()));
        return policies;
    }

    static RowTable warnings(NodeFacts node, StorageFacts storage, IdleLimits limits,
            Supplier<List<ShardWarning>> others, Supplier<List<ShardWarning>> ofAccess) {
        return new RowTable("warnings", WARNINGS, """
                message String
                message_format_string LowCardinality(String)
                """, (sink, scan) -> {
            node.rescueMessage().ifPresent(message -> sink.row(message, "This node is in rescue mode, because {}"));
            copiedDirectories(node).forEach(nodes -> sink.row(COPIED.replace("{}", nodes), COPIED));
            names(node).flatMap(names -> names.warning().stream())
                    .forEach(message -> sink.row(message, StorageNames.WARNING));
            missingParts(node, scan.viewer()).forEach(message -> sink.row(message, MISSING_PARTS));
            new ColdWarnings(node, storage).addTo(sink, scan.viewer());
            node.shardWarnings().forEach(warning -> sink.row(warning.message(), warning.format()));
            others.get().forEach(warning -> sink.row(warning.message(), warning.format()));
            limits.warnings().forEach(message -> sink.row(message, IdleLimits.FORMAT));
            ignoredSettings(node).forEach(warning -> sink.row(warning.message(), warning.format()));
            if (Stream.of(Privilege.SHOW_USERS, Privilege.SHOW_ROLES).map(Need::global).allMatch(scan.viewer()::may)) {
                ofAccess.get().forEach(warning -> sink.row(warning.message(), warning.format()));
            }
        });
    }

    private static Stream<ShardWarning> ignoredSettings(NodeFacts node) {
        return node.catalog()
                .tables()
                .flatMap(table -> InnerSettings.ignoredIn(table.create())
                        .stream()
                        .filter(name -> !node.customSettings().has(name) && !name.equals(ViewErrorMode.SETTING))
                        .map(name -> ShardWarning.of(IGNORED_SETTING, table.name(), name)));
    }

    private static Stream<String> missingParts(NodeFacts node, Principal viewer) {
        return node.catalog()
                .tables()
                .flatMap(table -> node.replica(table.uuid())
                        .flatMap(replica -> Stream
                                .concat(replica.changes().lostParts().stream(),
                                        replica.storage().index().absent().stream())
                                .filter(part -> !part.isCold())
                                .findFirst()
                                .map(replica.changes()::whyAbsent))
                        // The name of a part has the value of its partition.
                        .map(why -> viewer.seesAllOf(List.of(table.name())) ? why : "this node lacks a part")
                        .map(why -> MISSING_PARTS.replace("{}", "%s").formatted(table.name(), why))
                        .stream());
    }

    /** The names of live nodes with one installation id, for each such id. */
    private static Stream<String> copiedDirectories(NodeFacts node) {
        return node.members()
                .stream()
                .collect(Collectors.groupingBy(NodeInfo::installationId, TreeMap::new,
                        Collectors.mapping(NodeInfo::name, Collectors.toList())))
                .values()
                .stream()
                .filter(names -> names.size() > 1)
                .map(names -> String.join(", ", names));
    }

    private static Stream<StorageNames> names(NodeFacts node) {
        return node.catalog()
                .tables()
                .filter(table -> table.kind().has(TableKind.Feature.REPLICA))
                .map(node::storageOf);
    }
}
