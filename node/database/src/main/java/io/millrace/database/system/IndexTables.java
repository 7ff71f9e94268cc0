package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.IndexRecipe;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** {@code system.data_skipping_indices}. */
final class IndexTables {
    private static final Disclosure SHOWN = Disclosure.OPEN
            .where((viewer, row) -> CatalogTables.seesDefinition(viewer, row.text("database"), row.text("table")))
            .withholding("data_compressed_bytes data_uncompressed_bytes", Disclosure::isUnfiltered);

    private IndexTables() {}

    static RowTable indexes(NodeFacts node) {
        return new RowTable("data_skipping_indices", SHOWN, """
                database String
                table String
                name String
                type String
                type_full String
                expr String
                creation Enum8('Explicit' = 0, 'Implicit' = 1)
                granularity UInt64
                data_compressed_bytes UInt64
                data_uncompressed_bytes UInt64
                marks_bytes UInt64
                """,
                (sink, scan) -> node.catalog()
                        .tables()
                        .filter(table -> !table.isDetached() && !table.elements().indexes().isEmpty())
                        .forEach(table -> rows(table, node, scan, sink)));
    }

    private static void rows(TableEntry table, NodeFacts node, RowTable.Scan scan, RowSink sink) {
        boolean needsSizes = scan.request().columns().stream().anyMatch(name -> name.endsWith("compressed_bytes"));
        Map<String, Long> sizes = node.replica(table.uuid())
                .filter(_ -> needsSizes)
                .map(replica -> sizes(replica.storage()))
                .orElse(Map.of());
        for (DdlStatement.IndexDefinition index : table.elements().indexes()) {
            long sizeBytes = sizes.getOrDefault(index.name(), 0L);
            sink.row(table.database(), table.name().name(), index.name(), index.typeName(),
                    SqlText.format(index.type()),
                    index.expressions().stream().map(SqlText::format).collect(Collectors.joining(", ")), "Explicit",
                    index.granularity(), sizeBytes, sizeBytes, 0);
        }
    }

    private static Map<String, Long> sizes(TableStorage storage) {
        Map<String, Long> sizes = new HashMap<>();
        try (PartSnapshot snapshot = storage.snapshot()) {
            for (VisiblePart part : snapshot.parts()) {
                IndexDirectory stored = part.stored().readIndexes();
                for (IndexRecipe index : storage.layout().indexes()) {
                    stored.find(index).ifPresent(listed -> sizes.merge(index.name(), listed.sizeBytes(), Long::sum));
                }
            }
        }
        return sizes;
    }
}
