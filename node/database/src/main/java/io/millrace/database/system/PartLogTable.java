package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.merge.MergeProgress;
import io.millrace.storage.mergescheduler.FinishedMerge;
import io.millrace.storage.mergescheduler.RunningMerge;
import io.millrace.storage.store.PartEvents;
import io.millrace.storage.tier.DiskMove;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** {@code system.part_log}: the latest events of this node's parts, since it started. One instance makes the rows of one scan. */
final class PartLogTable {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfUnfilteredTables()
            .quoting("partition partition_id part_name merged_from exception");
    private static final String COLUMNS = """
            hostname LowCardinality(String)
            event_type Enum8('NewPart' = 1, 'MergeParts' = 2, 'DownloadPart' = 3, 'RemovePart' = 4, 'MutatePart' = 5, 'MovePart' = 6)
            merge_reason Enum8('NotAMerge' = 1, 'RegularMerge' = 2, 'TTLDeleteMerge' = 3, 'TTLRecompressMerge' = 4)
            merge_algorithm Enum8('Undecided' = 0, 'Vertical' = 1, 'Horizontal' = 2)
            event_date Date
            event_time DateTime
            event_time_microseconds DateTime64(6)
            duration_ms UInt64
            database String
            table String
            table_uuid UUID
            part_name String
            partition_id String
            partition String
            part_type String
            disk_name String
            rows UInt64
            size_in_bytes UInt64
            merged_from Array(String)
            bytes_uncompressed UInt64
            read_rows UInt64
            read_bytes UInt64
            peak_memory_usage UInt64
            error UInt16
            exception String
            """;

    private final NodeFacts node;
    private final StorageFacts storage;
    private final RowSink sink;
    private final RowTable.Scan scan;
    private final Map<UUID, TableEntry> tables = new HashMap<>();
    private final Map<UUID, PartitionValues> partitions = new HashMap<>();

    /** @param part for a merge or a move, its result */
    private record Line(PartEvents.Event part, Optional<FinishedMerge> merge, Optional<DiskMove.End> move) {}

    private PartLogTable(NodeFacts node, StorageFacts storage, RowSink sink, RowTable.Scan scan) {
        this.node = node;
        this.storage = storage;
        this.sink = sink;
        this.scan = scan;
    }

    static RowTable of(NodeFacts node, StorageFacts storage) {
        return new RowTable("part_log", SHOWN, COLUMNS,
                (sink, scan) -> new PartLogTable(node, storage, sink, scan).addAll());
    }

    private void addAll() {
        node.catalog()
                .tables()
                .filter(table -> table.kind().has(TableKind.Feature.PARTS))
                .forEach(table -> tables.put(table.uuid(), table));
        Stream.of(
                storage.store()
                        .events()
                        .recent()
                        .stream()
                        .map(event -> new Line(event, Optional.empty(), Optional.empty())),
                storage.merges().recent().stream().map(PartLogTable::lineOf),
                node.tiers().moves().recent().stream().map(PartLogTable::lineOf))
                .flatMap(lines -> lines)
                .sorted(Comparator.comparingLong(line -> line.part().atMs()))
                .forEach(this::add);
    }

    private static Line lineOf(FinishedMerge end) {
        RunningMerge merge = end.merge();
        return new Line(new PartEvents.Event(PartEvents.Kind.WRITTEN, merge.startedAtMs() + end.duration().toMillis(),
                merge.tableId(), end.result().map(PartFact::name).orElseGet(merge::resultName), merge.partition(),
                end.result().map(PartFact::rowCount).orElse(0L), end.result().map(PartFact::sizeBytes).orElse(0L),
                merge.progress().bytesWritten(), end.result().flatMap(PartFact::coldDisk)),
                Optional.of(end), Optional.empty());
    }

    private static Line lineOf(DiskMove.End end) {
        DiskMove move = end.move();
        PartFact part = move.part();
        return new Line(new PartEvents.Event(PartEvents.Kind.WRITTEN, move.startedAtMs() + end.duration().toMillis(),
                move.tableId(), part.name(), part.tablePartition(), part.rowCount(), part.sizeBytes(), 0,
                move.target().cold()), Optional.empty(), Optional.of(end));
    }

    private void add(Line line) {
        PartEvents.Event part = line.part();
        TableEntry table = tables.get(part.tableId());
        if (table == null) {
            return; // dropped since
        }
        String type = typeOf(line);
        boolean isMerge = type.equals("MergeParts");
        Instant at = Instant.ofEpochMilli(part.atMs());
        MergeProgress done = line.merge().map(end -> end.merge().progress()).orElseGet(MergeProgress::new);
        Optional<RuntimeException> failure = line.merge()
                .flatMap(FinishedMerge::failure)
                .or(() -> line.move().flatMap(DiskMove.End::failure));
        sink.row(node.nodeName(), type, isMerge ? "RegularMerge" : "NotAMerge", isMerge ? "Horizontal" : "Undecided",
                scan.dayOf(at), at, at,
                line.merge()
                        .map(FinishedMerge::duration)
                        .or(() -> line.move().map(DiskMove.End::duration))
                        .map(Duration::toMillis)
                        .orElse(0L),
                table.database(), table.name().name(),
                table.uuid(), part.partName(), part.partition(),
                partitions.computeIfAbsent(table.uuid(), _ -> new PartitionValues(node, storage, table, scan))
                        .text(part.partition()),
                "SST", node.storageOf(table).diskOf(part.coldDisk()), part.rowCount(), part.sizeBytes(),
                line.merge().stream().flatMap(end -> end.merge().sources().stream()).map(PartFact::name).toList(),
                part.valueBytes(), done.rowsRead(), done.bytesRead(), done.peakMemoryBytes(),
                failure.map(cause -> codeOf(cause).number()).orElse(0),
                failure.map(RuntimeException::getMessage).orElse(""));
    }

    private static String typeOf(Line line) {
        return switch (line.part().kind()) {
            case WRITTEN -> line.merge()
                    .map(end -> end.merge().reason() == RunningMerge.Reason.MUTATION ? "MutatePart" : "MergeParts")
                    .orElse(line.move().isPresent() ? "MovePart" : "NewPart");
            case FETCHED -> "DownloadPart";
            case DELETED -> "RemovePart";
        };
    }

    private static ErrorCode codeOf(RuntimeException failure) {
        return switch (failure) {
            case UserException user -> user.code();
            case CorruptionException _ -> ErrorCode.CORRUPTED_DATA;
            default -> ErrorCode.ABORTED;
        };
    }
}
