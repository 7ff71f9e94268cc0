package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.detached.FrozenParts;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartEvents;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code system.parts}: the parts on this node. {@code system.detached_parts}: detached parts, and damaged files that are kept. */
final class PartTables {
    /** The name of a part begins with its partition, and the checksum of a small part gives its values away. */
    private static final Disclosure PARTS = Disclosure.GRANTED.rowsOfUnfilteredTables().quoting("""
            partition partition_id name path hash_of_all_files content_checksum min_date max_date min_time max_time""");
    private static final Disclosure DETACHED = Disclosure.GRANTED.rowsOfUnfilteredTables()
            .quoting("partition_id name path");
    private static final Logger LOG = LoggerFactory.getLogger(PartTables.class);

    private PartTables() {}

    static RowTable parts(NodeFacts node, StorageFacts storage) {
        return new RowTable("parts", PARTS, """
                partition String
                name String
                uuid UUID
                part_type String
                active UInt8
                marks UInt64
                rows UInt64
                bytes_on_disk UInt64
                modification_time DateTime
                partition_id String
                min_block_number Int64
                max_block_number Int64
                level UInt32
                database String
                table String
                engine String
                path String
                hash_of_all_files String
                content_checksum String
                origin String
                data_compressed_bytes UInt64
                data_uncompressed_bytes UInt64
                primary_key_bytes_in_memory UInt64
                data_version UInt64
                disk_name String
                min_date Date
                max_date Date
                min_time DateTime
                max_time DateTime
                remove_time DateTime
                refcount UInt32
                is_frozen UInt8
                visible UInt8
                files UInt64
                marks_bytes UInt64
                primary_key_size UInt64
                primary_key_bytes_in_memory_allocated UInt64
                secondary_indices_compressed_bytes UInt64
                secondary_indices_uncompressed_bytes UInt64
                secondary_indices_marks_bytes UInt64
                has_lightweight_delete UInt8
                projections Array(String)
                bytes UInt64 ALIAS bytes_on_disk
                marks_size UInt64 ALIAS marks_bytes
                part_name String ALIAS name
                """, (sink, scan) -> node.forEachReplica((t, replica) -> {
            if (!t.isDetached()) {
                Set<String> frozen = scan.request().columns().contains("is_frozen")
                        ? new FrozenParts(storage.files(), t.uuid()).partNames()
                        : Set.of();
                new PartRows(t, node.storageOf(t), part -> storage.pathOf(part, node),
                        new PartitionValues(node, storage, t, scan), frozen, replica.storage().layout(),
                        sink)
                        .addAll(replica.storage(), storage.store().events());
            }
        }));
    }

    static RowTable detachedParts(NodeFacts node, StorageFacts storage) {
        return new RowTable("detached_parts", DETACHED, """
                database String
                table String
                partition_id Nullable(String)
                name String
                bytes_on_disk UInt64
                modification_time DateTime
                disk String
                path String
                reason Nullable(String)
                min_block_number Nullable(Int64)
                max_block_number Nullable(Int64)
                level Nullable(UInt32)
                """, (sink, scan) -> node.forEachReplica((t, replica) -> {
            foldersOf(t, new DetachedParts(storage.files(), t.uuid()), sink);
            damagedPartsOf(t, replica, sink);
        }));
    }

    private static void foldersOf(TableEntry table, DetachedParts detached, RowSink sink) {
        BiConsumer<PartFolder, String> add = (part, reason) -> sink.row(table.database(), table.name().name(),
                part.partition(), part.name(), part.sizeBytes(),
                Instant.ofEpochMilli(part.path().toFile().lastModified()), "default", part.path(), reason,
                part.minBlock(), part.maxBlock(), part.level());
        detached.list().forEach(part -> add.accept(part, ""));
        for (DetachedParts.Stage stage : DetachedParts.Stage.values()) {
            detached.list(stage).forEach(part -> add.accept(part, stage.word()));
        }
    }

    private static void damagedPartsOf(TableEntry t, TableReplica replica, RowSink sink) {
        for (PartRecord part : replica.storage().partSet()) {
            replica.storage().damaged().file(part.partId()).ifPresent(file -> {
                PartFact f = part.fact();
                try {
                    sink.row(t.database(), t.name().name(), f.tablePartition(), "broken_" + f.name(), Files.size(file),
                            Files.getLastModifiedTime(file).toInstant(), "default", file.toString(), "broken",
                            f.minBlock(), f.maxBlock(), f.level());
                } catch (IOException e) {
                    LOG.debug("File {} of a damaged part went just now", file, e);
                }
            });
        }
    }

    private static long indexBytes(VisiblePart part) {
        return directory(part).indexes()
                .stream()
                .filter(listed -> !listed.isProjection())
                .mapToLong(IndexDirectory.Listed::sizeBytes)
                .sum();
    }

    private static List<String> projections(VisiblePart part, TableLayout layout) {
        IndexDirectory stored = layout.projections().isEmpty() ? IndexDirectory.EMPTY : directory(part);
        return layout.projections()
                .stream()
                .filter(each -> stored.find(each).isPresent())
                .map(ProjectionRecipe::name)
                .toList();
    }

    private static IndexDirectory directory(VisiblePart part) {
        try {
            return part.stored().readIndexes();
        } catch (CorruptionException e) {
            LOG.debug("Part {} is damaged and cannot tell its indexes", part.name(), e);
            return IndexDirectory.EMPTY;
        }
    }

    private record PartRows(TableEntry table, StorageNames disks, Function<VisiblePart, String> paths,
            PartitionValues partitions, Set<String> frozen, TableLayout layout,
            RowSink sink) {
        /** Inactive parts come first: one that leaves the table in between is then left out, not listed twice. */
        void addAll(TableStorage storage, PartEvents events) {
            for (PartEvents.Outdated part : events.outdated(table.uuid())) {
                if (!part.stored().isDamaged() && part.stored().tryRetain()) {
                    try {
                        PartRecord was = part.record();
                        add(new VisiblePart(part.stored(), was.fact(), was.origin(), was.changedAtMs()), false,
                                part.sinceMs());
                    } finally {
                        part.stored().release();
                    }
                }
            }
            try (PartSnapshot snapshot = storage.snapshot()) {
                snapshot.parts().forEach(part -> add(part, true, 0));
            }
        }

        private void add(VisiblePart part, boolean isActive, long removedAtMs) {
            PartFact f = part.fact();
            StoredPart stored = part.stored();
            PartitionValues.Range range = partitions.range(part);
            Object indexBytes = RowSink.lazy(() -> indexBytes(part));
            int otherReferences = stored.referenceCount() - 1;
            sink.row(partitions.text(part), part.name(), new UUID(f.partId().high(), f.partId().low()), "SST", isActive,
                    PartLayout.granuleCount(f.rowCount()), f.rowCount(), f.sizeBytes(),
                    Instant.ofEpochMilli(part.changedAtMs()), f.tablePartition(), f.minBlock(), f.maxBlock(), f.level(),
                    table.database(), table.name().name(), table.engineName(),
                    paths.apply(part), f.fileChecksum(), f.contentChecksum().toString(),
                    part.origin(), f.sizeBytes(), stored.valueBytes(), stored.markBytes(),
                    Math.max(f.minBlock(), f.dataVersion()), disks.diskOf(f), range.minDate(), range.maxDate(),
                    range.minTime(), range.maxTime(), Instant.ofEpochMilli(removedAtMs), otherReferences,
                    frozen.contains(part.name()), isActive, 1, stored.markBytes(), stored.markBytes(),
                    stored.markBytes(), indexBytes, indexBytes, 0, false,
                    RowSink.lazy(() -> projections(part, layout)));
        }
    }
}
