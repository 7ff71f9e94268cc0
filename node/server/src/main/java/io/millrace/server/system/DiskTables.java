package io.millrace.server.system;

import io.millrace.storage.merging.MergeHistory;
import io.millrace.storage.merging.RunningMerge;
import io.millrace.storage.store.DiskRoom;
import java.util.List;

/** {@code system.disks} and {@code system.storage_policies}. A node has one disk: its data directory. */
final class DiskTables {
    private static final String DEFAULT = "default";

    private DiskTables() {}

    static RowTable disks(NodeFacts node, MergeHistory merges) {
        return new RowTable("disks", """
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

    static RowTable storagePolicies() {
        return new RowTable("storage_policies", """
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
                (sink, _) -> sink.row(DEFAULT, DEFAULT, 1, List.of(DEFAULT), "JBOD", 0, 0, false, true, "ROUND_ROBIN"));
    }
}
