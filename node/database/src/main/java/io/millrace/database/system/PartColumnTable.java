package io.millrace.database.system;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.DataType;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code system.parts_columns}: each column of each active part, and the sums of their sizes for {@code system.columns}. */
final class PartColumnTable {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfUnfilteredTables()
            .where((viewer, row) -> viewer.maySee(row.text("database"), row.text("table"), row.text("column")))
            .quoting("partition partition_id name path default_expression min_date max_date min_time max_time");
    private static final Logger LOG = LoggerFactory.getLogger(PartColumnTable.class);

    /** Of one column, in files and as values in memory. */
    record Sizes(long compressedBytes, long uncompressedBytes) {
        static final Sizes NONE = new Sizes(0, 0);

        Sizes plus(Sizes other) {
            return new Sizes(compressedBytes + other.compressedBytes, uncompressedBytes + other.uncompressedBytes);
        }
    }

    private record PartColumn(VisiblePart part, String path, CatalogColumn column, DataType type, int position,
            Sizes sizes) {}

    private PartColumnTable() {}

    static RowTable of(NodeFacts node, StorageFacts storage) {
        return new RowTable("parts_columns", SHOWN, """
                partition String
                name String
                uuid UUID
                part_type String
                active UInt8
                marks UInt64
                rows UInt64
                bytes_on_disk UInt64
                data_compressed_bytes UInt64
                data_uncompressed_bytes UInt64
                modification_time DateTime
                partition_id String
                min_block_number Int64
                max_block_number Int64
                level UInt32
                primary_key_bytes_in_memory UInt64
                database String
                table String
                engine String
                disk_name String
                path String
                column String
                type String
                column_position UInt64
                default_kind String
                default_expression String
                column_bytes_on_disk UInt64
                column_data_compressed_bytes UInt64
                column_data_uncompressed_bytes UInt64
                column_marks_bytes UInt64
                serialization_kind String
                marks_bytes UInt64
                min_date Date
                max_date Date
                min_time DateTime
                max_time DateTime
                data_version UInt64
                bytes UInt64 ALIAS bytes_on_disk
                part_name String ALIAS name
                """,
                (sink, scan) -> node.catalog()
                        .tables()
                        .forEach(table -> {
                            PartitionValues partitions = new PartitionValues(node, storage, table, scan);
                            StorageNames disks = node.storageOf(table);
                            forEach(node, table, each -> row(disks, each, partitions, sink));
                        }));
    }

    /** By column id. */
    static Map<Integer, Sizes> sums(NodeFacts node, TableEntry table) {
        Map<Integer, Sizes> sums = new HashMap<>();
        forEach(node, table, each -> sums.merge(each.column().id(), each.sizes(), Sizes::plus));
        return sums;
    }

    private static void forEach(NodeFacts node, TableEntry table, Consumer<PartColumn> action) {
        Optional<TableReplica> replica = node.replica(table.uuid());
        if (replica.isEmpty() || table.isDetached() || table.kind() != TableKind.MERGE_TREE) {
            return;
        }
        Map<Integer, CatalogColumn> columns = table.columns()
                .stream()
                .collect(Collectors.toMap(CatalogColumn::id, column -> column));
        try (PartSnapshot snapshot = replica.get().storage().snapshot()) {
            for (VisiblePart part : snapshot.parts()) {
                Allowance.checkCurrent();
                try {
                    columnsOf(part, columns).forEach(action);
                } catch (CorruptionException e) {
                    LOG.debug("Part {} is damaged and about to be fetched again", part.name(), e);
                }
            }
        }
    }

    /** Without those that the table no longer has. */
    private static List<PartColumn> columnsOf(VisiblePart part, Map<Integer, CatalogColumn> columns) {
        Map<Integer, Long> compressed = part.stored().compressedBytes();
        String path = part.stored().file().map(Path::toString).orElse("");
        List<PartColumn> found = new ArrayList<>();
        for (ManifestColumn stored : part.manifest().columns()) {
            CatalogColumn column = columns.get(stored.id());
            if (column != null) {
                found.add(new PartColumn(part, path, column,
                        stored.type().equals(column.type()) ? column.declaredType() : stored.type(), found.size() + 1,
                        new Sizes(compressed.getOrDefault(stored.id(), 0L), stored.sizeBytes())));
            }
        }
        return found;
    }

    private static void row(StorageNames disks, PartColumn each, PartitionValues partitions, RowSink sink) {
        TableEntry table = disks.table();
        VisiblePart part = each.part();
        PartFact fact = part.fact();
        PartitionValues.Range range = partitions.range(part);
        DdlStatement.ColumnDefinition written = each.column().written();
        sink.row(partitions.text(part), part.name(),
                new UUID(fact.partId().high(), fact.partId().low()), "SST", 1, PartLayout.granuleCount(fact.rowCount()),
                fact.rowCount(), fact.sizeBytes(), fact.sizeBytes(), part.stored().valueBytes(),
                Instant.ofEpochMilli(part.changedAtMs()), fact.tablePartition(), fact.minBlock(), fact.maxBlock(),
                fact.level(), part.stored().markBytes(), table.database(), table.name().name(), table.engineName(),
                disks.diskOf(fact), each.path(), each.column().name(), each.type().text(), each.position(),
                written.defaultKind() == null ? "" : written.defaultKind().name(),
                written.defaultExpression() == null ? "" : SqlText.format(written.defaultExpression()),
                each.sizes().compressedBytes(), each.sizes().compressedBytes(), each.sizes().uncompressedBytes(), 0,
                "Default", part.stored().markBytes(), range.minDate(), range.maxDate(), range.minTime(),
                range.maxTime(), Math.max(fact.minBlock(), fact.dataVersion()));
    }
}
