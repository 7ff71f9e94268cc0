package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.merge.MergeProgress;
import io.millrace.storage.mergescheduler.RunningMerge;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.VisiblePart;
import io.millrace.storage.tier.DiskMove;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** {@code system.merges} and {@code moves}: the merges, and the moves to another disk, that run on this node. */
final class MergeTables {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfUnfilteredTables()
            .quoting("partition partition_id source_part_names result_part_name source_part_paths result_part_path");

    private MergeTables() {}

    static RowTable merges(NodeFacts node, StorageFacts storage, Ticker ticker) {
        return new RowTable("merges", SHOWN, """
                database String
                table String
                elapsed Float64
                progress Float64
                num_parts UInt64
                source_part_names Array(String)
                result_part_name String
                source_part_paths Array(String)
                partition_id String
                partition String
                is_mutation UInt8
                total_size_bytes_compressed UInt64
                total_size_bytes_uncompressed UInt64
                total_size_marks UInt64
                bytes_read_uncompressed UInt64
                rows_read UInt64
                bytes_written_uncompressed UInt64
                rows_written UInt64
                memory_usage UInt64
                merge_type String
                merge_algorithm String
                result_part_path String
                columns_written UInt64
                thread_id UInt64
                """, (sink, scan) -> {
            for (RunningMerge merge : storage.merges().running()) {
                node.catalog()
                        .tables()
                        .filter(table -> table.uuid().equals(merge.tableId()))
                        .forEach(table -> row(table, merge, sourcesOf(merge, node),
                                new PartitionValues(node, storage, table, scan), ticker.nanoTime(), sink));
            }
        });
    }

    static RowTable moves(NodeFacts node, StorageFacts storage, Ticker ticker) {
        return new RowTable("moves", Disclosure.GRANTED.rowsOfUnfilteredTables().quoting("part_name"), """
                database String
                table String
                elapsed Float64
                target_disk_name String
                target_disk_path String
                part_name String
                part_size UInt64
                thread_id UInt64
                """, (sink, _) -> {
            for (DiskMove move : node.tiers().moves().running()) {
                node.catalog()
                        .tables()
                        .filter(table -> table.uuid().equals(move.tableId()))
                        .forEach(table -> sink.row(table.database(), table.name().name(),
                                (ticker.nanoTime() - move.startedAtNs()) / 1e9,
                                node.storageOf(table).diskOf(move.target().cold()),
                                move.target()
                                        .cold()
                                        .map(disk -> storage.locationOf(disk, node))
                                        .orElse(node.dataDirectory() + "/"),
                                move.part().name(), move.part().sizeBytes(), move.threadId()));
            }
        });
    }

    private static List<VisiblePart> sourcesOf(RunningMerge merge, NodeFacts node) {
        return node.replica(merge.tableId())
                .map(replica -> merge.sources()
                        .stream()
                        .flatMap(source -> replica.storage().index().describe(source.partId()).stream())
                        .toList())
                .orElse(List.of());
    }

    private static void row(TableEntry table, RunningMerge merge, List<VisiblePart> sources, PartitionValues partitions,
            long nowNs, RowSink sink) {
        MergeProgress done = merge.progress();
        boolean isMutation = merge.reason() == RunningMerge.Reason.MUTATION;
        Optional<MergeProgress.Output> output = done.output();
        List<Path> files = sources.stream().flatMap(part -> part.stored().file().stream()).toList();
        String resultPath = output.filter(_ -> !files.isEmpty())
                .map(result -> files.getFirst().resolveSibling(result.part() + ".sst").toString())
                .orElse("");
        sink.row(table.database(), table.name().name(), (nowNs - merge.startedAtNs()) / 1e9,
                Math.min(1, done.rowsRead() / (double) Math.max(1, merge.sourceRows())),
                merge.sources().size(), merge.sources().stream().map(PartFact::name).toList(), merge.resultName(),
                files, merge.partition(),
                partitions.text(merge.partition()), isMutation, merge.sourceBytes(),
                sources.stream().mapToLong(part -> part.stored().valueBytes()).sum(),
                merge.sources().stream().mapToLong(part -> PartLayout.granuleCount(part.rowCount())).sum(),
                done.bytesRead(), done.rowsRead(), done.bytesWritten(), done.rowsWritten(), done.memoryBytes(),
                isMutation ? "" : "Regular", isMutation ? "" : "Horizontal", resultPath,
                output.map(MergeProgress.Output::columnCount).orElse(0),
                output.map(MergeProgress.Output::threadId).orElse(0L));
    }
}
