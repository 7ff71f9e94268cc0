package io.millrace.server.system;

import io.millrace.server.catalog.CatalogColumn;
import io.millrace.server.catalog.DatabaseEntry;
import io.millrace.server.catalog.DroppedTable;
import io.millrace.server.catalog.TableEntry;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code system.databases}, {@code tables} and {@code columns}. */
final class CatalogTables {
    private CatalogTables() {}

    static RowTable databases(NodeFacts node) {
        return new RowTable("databases", """
                name String
                engine String
                data_path String
                metadata_path String
                uuid UUID
                engine_full String
                comment String
                """, (sink, scan) -> {
            for (DatabaseEntry d : node.catalog().databases().values()) {
                if (!d.name().equals(SystemTables.DATABASE)) {
                    sink.row(d.name(), "Replicated", "", "", d.uuid(), "Replicated", "");
                }
            }
            sink.row(SystemTables.DATABASE, "Atomic", "", "", new java.util.UUID(0, 0), "Atomic", "");
        });
    }

    static RowTable droppedTables(NodeFacts node) {
        return new RowTable("dropped_tables", """
                index UInt32
                database String
                table String
                uuid UUID
                engine String
                metadata_dropped_path String
                table_dropped_time DateTime
                """, (sink, scan) -> {
            int index = 0;
            for (DroppedTable dropped : node.catalog().dropped()) {
                TableEntry t = dropped.table();
                sink.row(index++, t.database(), t.name().name(), t.uuid(), t.engineName(), "",
                        Instant.ofEpochMilli(dropped.keptUntilMs()));
            }
        });
    }

    static RowTable tables(NodeFacts node) {
        return new RowTable("tables", """
                database String
                name String
                uuid UUID
                engine String
                is_temporary UInt8
                create_table_query String
                engine_full String
                as_select String
                partition_key String
                sorting_key String
                primary_key String
                sampling_key String
                total_rows Nullable(UInt64)
                total_bytes Nullable(UInt64)
                comment String
                metadata_version Int32
                reason_not_usable String
                """, (sink, scan) -> {
            ShownStatements shown = new ShownStatements(node.catalog(), node::viewColumns);
            node.catalog().tables().filter(t -> !t.isDetached()).forEach(t -> row(node, shown, t, sink));
            node.systemTables()
                    .forEach(t -> sink.row(t.database(), t.name(), t.uuid(), t.engine(), 0, "", "", "", "", "", "", "",
                            null,
                            null, "", 0, ""));
        });
    }

    private static void row(NodeFacts node, ShownStatements shown, TableEntry t, RowSink sink) {
        Optional<TableDefinition> definition = node.definition(t);
        Optional<NodeFacts.RowsAndBytes> size = node.size(t);
        sink.row(t.database(), t.name().name(), t.uuid(), t.engineName(), 0, shown.line(t), shown.engineFull(t),
                t.query().map(query -> ShownStatements.line(SecretText.hideInUrls(SqlText.format(query)))).orElse(""),
                definition.map(d -> text(d.partitionKey())).orElse(""),
                definition.map(d -> list(d.sortingKey())).orElse(""),
                definition.map(d -> list(d.primaryKey())).orElse(""), text(t.storage().sampleBy()),
                size.<Object> map(NodeFacts.RowsAndBytes::rows).orElse(null),
                size.<Object> map(NodeFacts.RowsAndBytes::bytes).orElse(null), t.comment(), t.schemaVersion(),
                node.reasonNotUsable(t).orElse(""));
    }

    static RowTable columns(NodeFacts node) {
        return new RowTable("columns", """
                database String
                table String
                name String
                type String
                position UInt64
                default_kind String
                default_expression String
                data_compressed_bytes UInt64
                data_uncompressed_bytes UInt64
                marks_bytes UInt64
                comment String
                is_in_partition_key UInt8
                is_in_sorting_key UInt8
                is_in_primary_key UInt8
                is_in_sampling_key UInt8
                compression_codec String
                character_octet_length Nullable(UInt64)
                numeric_precision Nullable(UInt64)
                numeric_precision_radix Nullable(UInt64)
                numeric_scale Nullable(UInt64)
                datetime_precision Nullable(UInt64)
                """, (sink, scan) -> {
            // Sizes cost a look at every part.
            boolean wantsSizes = scan.request().columns().stream().anyMatch(name -> name.endsWith("compressed_bytes"));
            node.catalog()
                    .tables()
                    .filter(t -> !t.isDetached())
                    .forEach(t -> columnsOf(node, t, wantsSizes ? PartColumnTable.sums(node, t) : Map.of(), sink));
            node.systemTables().forEach(t -> columnsOf(t, sink));
        });
    }

    private static void columnsOf(TableDefinition system, RowSink sink) {
        long position = 1;
        for (ColumnDefinition c : system.columns()) {
            Numeric numeric = Numeric.of(c.type());
            sink.row(system.database(), system.name(), c.name(), c.declaredType().text(), position++,
                    c.expression() == null ? "" : c.kind().name(), text(c.expression()), 0, 0, 0, c.comment(),
                    0, 0, 0, 0, "", null, numeric.precision(), numeric.radix(), numeric.scale(),
                    numeric.dateTimePrecision());
        }
    }

    private static void columnsOf(NodeFacts node, TableEntry t, Map<Integer, PartColumnTable.Sizes> sizes,
            RowSink sink) {
        Optional<TableDefinition> definition = node.definition(t);
        long position = 1;
        for (CatalogColumn c : t.columns()) {
            DdlStatement.ColumnDefinition written = c.written();
            PartColumnTable.Sizes size = sizes.getOrDefault(c.id(), PartColumnTable.Sizes.NONE);
            Numeric numeric = Numeric.of(c.type());
            sink.row(t.database(), t.name().name(), c.name(), c.declaredType().text(), position++,
                    written.defaultKind() == null ? "" : written.defaultKind().name(),
                    text(written.defaultExpression()), size.compressedBytes(), size.uncompressedBytes(), 0,
                    written.comment() == null ? "" : written.comment(),
                    definition.map(
                            d -> mentions(d.partitionKey() == null ? List.of() : List.of(d.partitionKey()), c.name()))
                            .orElse(false),
                    definition.map(d -> mentions(d.sortingKey(), c.name())).orElse(false),
                    definition.map(d -> mentions(d.primaryKey(), c.name())).orElse(false),
                    mentions(Stream.ofNullable(t.storage().sampleBy()).toList(), c.name()), codec(ShownCodecs.of(c)),
                    null,
                    numeric.precision(),
                    numeric.radix(), numeric.scale(), numeric.dateTimePrecision());
        }
    }

    private static String codec(List<Expression> codecs) {
        return codecs.isEmpty() ? "" : "CODEC(" + list(codecs) + ")";
    }

    private static boolean mentions(List<Expression> keys, String column) {
        return keys.stream().anyMatch(key -> mentions(key, column));
    }

    private static boolean mentions(Expression key, String column) {
        return switch (key) {
            case Expression.Identifier i -> i.joined().equals(column) || i.joined().startsWith(column + ".");
            case Expression.FunctionCall f -> mentions(f.arguments(), column);
            case Expression.TupleExpression t -> mentions(t.elements(), column);
            case Expression.Cast c -> mentions(c.value(), column);
            default -> false;
        };
    }

    private static String list(List<Expression> expressions) {
        return expressions.stream().map(SqlText::format).collect(Collectors.joining(", "));
    }

    private static String text(@Nullable Expression expression) {
        return expression == null ? "" : SqlText.format(expression);
    }
}
