package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.ProjectionManifest;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.storage.part.ProjectionRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code system.projections} and {@code system.projection_parts}. */
final class ProjectionTables {
    private static final Disclosure DEFINITIONS = Disclosure.GRANTED
            .where((viewer, row) -> CatalogTables.seesDefinition(viewer, row.text("database"), row.text("table")));
    private static final Disclosure PARTS = Disclosure.GRANTED.rowsOfUnfilteredTables()
            .quoting("partition partition_id parent_name exception");

    private ProjectionTables() {}

    static RowTable projections(NodeFacts node) {
        return new RowTable("projections", DEFINITIONS, """
                database String
                table String
                name String
                type Enum8('Normal' = 0, 'Aggregate' = 1)
                sorting_key Array(String)
                query String
                settings Map(String, String)
                """, (sink, scan) -> tables(node).forEach(table -> {
            for (DdlStatement.ProjectionDefinition each : table.elements().projections()) {
                Query.GroupBy groupBy = each.select().groupBy();
                List<Expression> key = groupBy == null ? each.orderBy() : groupBy.keys();
                sink.row(table.database(), table.name().name(), each.name(),
                        each.orderBy().isEmpty() ? "Aggregate" : "Normal",
                        key.stream().map(SqlText::expression).toList(), query(each), List.of());
            }
        }));
    }

    private static Stream<TableEntry> tables(NodeFacts node) {
        return node.catalog()
                .tables()
                .filter(table -> !table.isDetached() && !table.elements().projections().isEmpty());
    }

    private static String query(DdlStatement.ProjectionDefinition projection) {
        return ShownStatements.line(projection.select()) + (projection.orderBy().isEmpty() ? ""
                : projection.orderBy()
                        .stream()
                        .map(SqlText::format)
                        .collect(Collectors.joining(", ", " ORDER BY ", "")));
    }

    static RowTable parts(NodeFacts node, StorageFacts storage) {
        return new RowTable("projection_parts", PARTS, """
                partition String
                name String
                part_type String
                parent_name String
                parent_uuid UUID
                parent_part_type String
                active UInt8
                marks UInt64
                rows UInt64
                bytes_on_disk UInt64
                data_compressed_bytes UInt64
                data_uncompressed_bytes UInt64
                parent_marks UInt64
                parent_rows UInt64
                parent_bytes_on_disk UInt64
                modification_time DateTime
                partition_id String
                min_block_number Int64
                max_block_number Int64
                level UInt32
                database String
                table String
                engine String
                disk_name String
                is_broken UInt8
                exception String
                bytes UInt64 ALIAS bytes_on_disk
                part_name String ALIAS name
                """, (sink, scan) -> tables(node).forEach(table -> node.replica(table.uuid()).ifPresent(replica -> {
            PartitionValues partitions = new PartitionValues(node, storage, table, scan);
            try (PartSnapshot snapshot = replica.storage().snapshot()) {
                for (VisiblePart part : snapshot.parts()) {
                    for (ProjectionRecipe each : replica.storage().layout().projections()) {
                        part.readProjection(each)
                                .ifPresent(rows -> add(node.storageOf(table), partitions.text(part), part, each.name(),
                                        rows, sink));
                    }
                }
            }
        })));
    }

    private static void add(StorageNames disks, Object partition, VisiblePart part, String name, ProjectionRows rows,
            RowSink sink) {
        TableEntry table = disks.table();
        PartFact f = part.fact();
        ProjectionManifest manifest = rows.manifest();
        sink.row(partition, name, "SST", part.name(), new UUID(f.partId().high(), f.partId().low()), "SST", true,
                manifest.granuleCount(), manifest.rowCount(), rows.encodedBytes(), rows.encodedBytes(),
                manifest.columns().stream().mapToLong(ProjectionManifest.Stored::sizeBytes).sum(),
                PartLayout.granuleCount(f.rowCount()), f.rowCount(), f.sizeBytes(),
                Instant.ofEpochMilli(part.changedAtMs()),
                f.tablePartition(), f.minBlock(), f.maxBlock(), f.level(), table.database(), table.name().name(),
                table.engineName(), disks.diskOf(f), !manifest.failure().isEmpty(), manifest.failure());
    }
}
