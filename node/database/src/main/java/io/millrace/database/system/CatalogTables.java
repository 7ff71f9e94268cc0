package io.millrace.database.system;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.DatabaseEntry;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code system.databases}, {@code tables} and {@code columns}. */
final class CatalogTables {
    private static final Disclosure TABLES = Disclosure.OPEN
            .withholding(
                    """
                    create_table_query engine_full as_select partition_key sorting_key primary_key sampling_key reason_not_usable""",
                    (viewer, row) -> seesDefinition(viewer, row.text("database"), row.text("name")))
            .withholding("total_rows total_bytes total_bytes_uncompressed parts active_parts total_marks",
                    (viewer, row) -> viewer.rowFilter(row.text("database"), row.text("name")).isEmpty())
            .withholding("target_database target_table",
                    (viewer, row) -> viewer.maySee(row.text("target_database"), row.text("target_table")))
            .withholding("data_paths", (viewer, _) -> Disclosure.isGranted(viewer, "disks"));
    private static final Disclosure COLUMNS = Disclosure.OPEN
            // A temporary table has no database, and is the viewer's own.
            .where((viewer, row) -> row.text("database").isEmpty()
                    || viewer.maySee(row.text("database"), row.text("table"), row.text("name")))
            .withholding("default_expression",
                    (viewer, row) -> row.text("database").isEmpty()
                            || seesDefinition(viewer, row.text("database"), row.text("table")))
            .withholding("data_compressed_bytes data_uncompressed_bytes", Disclosure::isUnfiltered);

    private CatalogTables() {}

    /** What SHOW CREATE needs. */
    static boolean seesDefinition(Principal viewer, String database, String table) {
        return viewer.may(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(database, table)));
    }

    static RowTable databases(NodeFacts node) {
        return new RowTable("databases", Disclosure.OPEN.where((viewer, row) -> viewer.maySee(row.text("name"))), """
                name String
                engine String
                data_path String
                metadata_path String
                uuid UUID
                engine_full String
                comment String
                is_external UInt8
                database String ALIAS name
                """, (sink, scan) -> {
            for (DatabaseEntry d : node.catalog().databases().values()) {
                if (!d.name().equals(SystemTables.DATABASE)) {
                    sink.row(d.name(), "Replicated", "", "", d.uuid(), "Replicated", "", false);
                }
            }
            sink.row(SystemTables.DATABASE, "Atomic", "", "", new UUID(0, 0), "Atomic", "", false);
            SystemTables.STANDARD_DATABASES.stream()
                    .filter(name -> node.catalog().database(name).isEmpty())
                    .forEach(name -> sink.row(name, "Memory", "", "", new UUID(0, 0), "Memory", "", false));
        });
    }

    static RowTable droppedTables(NodeFacts node) {
        return new RowTable("dropped_tables", Disclosure.GRANTED.rowsOfTables(), """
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

    static RowTable detachedTables(NodeFacts node) {
        return new RowTable("detached_tables", Disclosure.GRANTED.rowsOfTables(), """
                database String
                table String
                uuid UUID
                metadata_path String
                is_permanently UInt8
                """,
                (sink, _) -> node.catalog()
                        .tables()
                        .filter(TableEntry::isDetached)
                        .forEach(t -> sink.row(t.database(), t.name().name(), t.uuid(), "", true)));
    }

    static RowTable tables(NodeFacts node) {
        return new RowTable("tables", TABLES, """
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
                data_paths Array(String)
                metadata_path String
                metadata_modification_time DateTime
                dependencies_database Array(String)
                dependencies_table Array(String)
                storage_policy String
                total_bytes_uncompressed Nullable(UInt64)
                parts Nullable(UInt64)
                active_parts Nullable(UInt64)
                total_marks Nullable(UInt64)
                lifetime_rows Nullable(UInt64)
                lifetime_bytes Nullable(UInt64)
                has_own_data UInt8
                target_database String
                target_table String
                definer String
                table String ALIAS name
                """, (sink, scan) -> {
            ShownStatements shown = new ShownStatements(node.catalog(), node::viewColumns);
            List<TableEntry> attached = node.catalog().tables().filter(t -> !t.isDetached()).toList();
            Map<Optional<QualifiedName>, List<TableEntry>> viewsBySource = attached.stream()
                    .collect(Collectors.groupingBy(ViewSources::of));
            Predicate<TableEntry> isSeen = t -> scan.viewer().maySee(t.database(), t.name().name());
            attached.stream()
                    .filter(isSeen)
                    .forEach(t -> row(node, shown, t,
                            viewsBySource.getOrDefault(Optional.of(t.name()), List.of())
                                    .stream()
                                    .filter(isSeen)
                                    .toList(),
                            sink));
            Stream.concat(node.systemTables().stream().filter(t -> scan.viewer().maySee(t.database(), t.name())),
                    scan.context().temporaryTables().values().stream().map(TableSource::definition))
                    .forEach(t -> sink.row(t.database(), t.name(), t.uuid(), t.engine(), t.database().isEmpty(), "", "",
                            "", "", "", "", "",
                            null, null, "", 0, "",
                            List.of(), "", 0, List.of(), List.of(), "", null, null, null, null, null, null, false, "",
                            "", ""));
        });
    }

    /** What needs the analysis of a view, or a look at parts, is lazy: most queries only list names. */
    private static void row(NodeFacts node, ShownStatements shown, TableEntry t, List<TableEntry> views, RowSink sink) {
        boolean isOnDisk = t.kind().has(TableKind.Feature.REPLICA);
        Object parts = sumOfParts(node, t, _ -> 1);
        sink.row(t.database(), t.name().name(), t.uuid(), t.engineName(), 0, RowSink.lazy(() -> shown.line(t)),
                RowSink.lazy(() -> shown.engineFull(t)),
                RowSink.lazy(() -> t.query().map(ShownStatements::line).orElse("")),
                key(node, t, d -> partitionKey(t.storage().partitionBy(), d)),
                key(node, t, d -> orderKey(t.storage().orderBy(), d.sortingKey())),
                key(node, t,
                        d -> orderKey(
                                t.storage().primaryKey() != null ? t.storage().primaryKey() : t.storage().orderBy(),
                                d.primaryKey())),
                text(t.storage().sampleBy()),
                RowSink.lazy(() -> node.size(t).map(NodeFacts.RowsAndBytes::rows)),
                RowSink.lazy(() -> node.size(t).map(NodeFacts.RowsAndBytes::bytes)), t.comment(), t.schemaVersion(),
                RowSink.lazy(() -> node.reasonNotUsable(t).orElse("")),
                isOnDisk ? List.of(node.dataDirectory().toAbsolutePath().normalize() + "/") : List.of(), "", 0,
                views.stream().map(TableEntry::database).toList(),
                views.stream().map(view -> view.name().name()).toList(),
                t.kind().has(TableKind.Feature.PARTS) ? node.storageOf(t).policyName() : "",
                sumOfParts(node, t, part -> part.stored().valueBytes()), parts, parts,
                sumOfParts(node, t, part -> PartLayout.granuleCount(part.fact().rowCount())), null, null, isOnDisk,
                t.target().map(QualifiedName::database).orElse(""), t.target().map(QualifiedName::name).orElse(""),
                t.definer().orElse(""));
    }

    private static Object key(NodeFacts node, TableEntry t, Function<TableDefinition, String> text) {
        return t.kind().isView() ? "" : RowSink.lazy(() -> node.definition(t).map(text).orElse(""));
    }

    private static String partitionKey(DdlStatement.@Nullable Key written, TableDefinition table) {
        return written == null ? text(table.partitionKey()) : switch (written.form()) {
            case BARE -> list(written.expressions());
            case PARENTHESES -> "(" + list(written.expressions()) + ")";
            case TUPLE -> "tuple(" + list(written.expressions()) + ")";
        };
    }

    /** As in ClickHouse, parentheses stay only around a single expression. */
    private static String orderKey(DdlStatement.@Nullable Key written, List<Expression> key) {
        boolean isEnclosed = written != null && written.form() == DdlStatement.KeyForm.PARENTHESES && key.size() == 1
                && !written.elements().stream().allMatch(DdlStatement.KeyElement::descending);
        return isEnclosed ? "(" + list(key) + ")" : list(key);
    }

    private static Object sumOfParts(NodeFacts node, TableEntry t, ToLongFunction<VisiblePart> of) {
        return RowSink
                .lazy(() -> node.replica(t.uuid()).filter(_ -> t.kind().has(TableKind.Feature.PARTS)).map(replica -> {
                    try (PartSnapshot snapshot = replica.storage().snapshot()) {
                        return snapshot.parts().stream().mapToLong(of).sum();
                    }
                }));
    }

    static RowTable columns(NodeFacts node) {
        return new RowTable("columns", COLUMNS, """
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
                column String ALIAS name
                """, (sink, scan) -> {
            // Sizes cost a look at every part.
            boolean wantsSizes = scan.request().columns().stream().anyMatch(name -> name.endsWith("compressed_bytes"));
            node.catalog()
                    .tables()
                    .filter(t -> !t.isDetached() && scan.viewer().maySee(t.database(), t.name().name()))
                    .forEach(t -> columnsOf(node, t, wantsSizes ? PartColumnTable.sums(node, t) : Map.of(), sink));
            node.systemTables().forEach(t -> columnsOf(t, sink));
            scan.context().temporaryTables().values().forEach(t -> columnsOf(t.definition(), sink));
        });
    }

    private static void columnsOf(TableDefinition table, RowSink sink) {
        long position = 1;
        for (ColumnDefinition c : table.columns()) {
            Numeric numeric = Numeric.of(c.type());
            sink.row(table.database(), table.name(), c.name(), c.declaredType().text(), position++,
                    c.expression() == null ? "" : c.kind().name(), text(c.expression()), 0, 0, 0, c.comment(),
                    0, 0, 0, 0, "", Numeric.octetLength(c.type()), numeric.precision(), numeric.radix(),
                    numeric.scale(),
                    numeric.dateTimePrecision());
        }
    }

    private static void columnsOf(NodeFacts node, TableEntry t, Map<Integer, PartColumnTable.Sizes> sizes,
            RowSink sink) {
        if (t.kind().isView() && t.columns().isEmpty()) {
            List<Field> fields = node.viewColumns(t)
                    .stream()
                    .map(c -> new Field(c.name(), DataTypes.parse(SqlText.type(Objects.requireNonNull(c.type())))))
                    .toList();
            columnsOf(TableDefinition.plain(t.database(), t.name().name(), t.engineName(), fields), sink);
            return;
        }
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
                    Numeric.octetLength(c.type()),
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
