package io.millrace.database.system;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.database.activity.IdleLimits;
import io.millrace.database.catalog.TableKind;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.Privilege;
import io.millrace.storage.background.MergeHistory;
import io.millrace.storage.background.RunningMerge;
import io.millrace.storage.store.DiskRoom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code system.disks}, {@code storage_policies} and {@code warnings}. A node has one disk: its data directory. */
final class DiskTables {
    /** Open, because clickhouse-client reads them when it starts. They name any table. */
    private static final Disclosure WARNINGS = Disclosure.OPEN.where((viewer,
            row) -> Disclosure.isGranted(viewer, row.systemTable()) && viewer.may(Need.global(Privilege.SHOW_TABLES)));
    private static final String NO_BACKUPS = "The schedule of backups has failed: {}";
    private static final String COPIED = "The nodes {} run on copies of one data directory, so upgrades and the DDL log"
            + " wait for only one of them. Stop each copy, delete its file installation_id, and start it again";
    private static final String DEFAULT = StorageNames.DEFAULT;

    private DiskTables() {}

    static RowTable disks(NodeFacts node, MergeHistory merges) {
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
                """, (sink, _) -> {
            DiskRoom room = node.diskRoom();
            long freeBytes = room.freeBytes();
            long reservedBytes = merges.running().stream().mapToLong(RunningMerge::sourceBytes).sum();
            sink.row(DEFAULT, node.dataDirectory() + "/", freeBytes, room.totalBytes(),
                    Math.max(0, freeBytes - reservedBytes), room.keepFreeBytes(), "Local", "None", "None", false, false,
                    false, false, false, "");
        });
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
                (sink, _) -> volumesByPolicy(node).forEach((policy, volumes) -> {
                    int priority = 1;
                    for (String volume : volumes.isEmpty() ? Set.of(DEFAULT) : volumes) {
                        sink.row(policy, volume, priority++, List.of(DEFAULT), "JBOD", 0, 0, false, true,
                                "ROUND_ROBIN");
                    }
                }));
    }

    /** The default, and all that tables name. */
    private static Map<String, Set<String>> volumesByPolicy(NodeFacts node) {
        Map<String, Set<String>> policies = new TreeMap<>(Map.of(DEFAULT, new LinkedHashSet<>(Set.of(DEFAULT))));
        names(node).forEach(
                names -> policies.computeIfAbsent(names.policy(), _ -> new LinkedHashSet<>()).addAll(names.volumes()));
        return policies;
    }

    static RowTable warnings(NodeFacts node, IdleLimits limits, BackupTables.Facts backups) {
        return new RowTable("warnings", WARNINGS, """
                message String
                message_format_string LowCardinality(String)
                """, (sink, _) -> {
            node.rescueMessage().ifPresent(message -> sink.row(message, "This node is in rescue mode, because {}"));
            copiedDirectories(node).forEach(nodes -> sink.row(COPIED.replace("{}", nodes), COPIED));
            names(node).flatMap(names -> names.warning().stream())
                    .forEach(message -> sink.row(message, StorageNames.WARNING));
            node.shardWarnings().forEach(warning -> sink.row(warning.message(), warning.format()));
            backups.warning().get().ifPresent(why -> sink.row(NO_BACKUPS.replace("{}", why), NO_BACKUPS));
            limits.warnings().forEach(message -> sink.row(message, IdleLimits.FORMAT));
        });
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
                .map(StorageNames::new);
    }
}
