package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.pipelines.mirror.MirrorStep.WhileUnchanged;
import io.millrace.pipelines.mirror.TablePlan.PlannedColumn;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The statements that carry out a plan, for the tables as they are now (step 4). Pure.
 *
 * @param key the one that the table is to have
 */
record PlanStatements(MirrorTables mirror, TablePlan plan, List<String> key) {
    private String local() {
        return SqlText.name(mirror.local().name());
    }

    MirrorStep deletion() {
        return new WhileUnchanged("ALTER TABLE " + local() + " ON CLUSTER default DELETE WHERE " + plan.deletion()
                + " SETTINGS mutations_sync = 1");
    }

    private String planComment() {
        return "Orders the changes. The columns are those of plan " + plan.number() + " of the mirror";
    }

    /** Whether the table has the plan's columns, apart from the types in its key. */
    boolean hasColumns() {
        return mirror.local()
                .column(ChangeColumns.VERSION)
                .filter(column -> planComment().equals(column.written().comment()))
                .isPresent();
    }

    private List<String> sortingKey() {
        return Objects.requireNonNullElse(mirror.local().storage().orderBy(), DdlStatement.Key.NONE)
                .elements()
                .stream()
                .flatMap(element -> columnsIn(element.expression()))
                .toList();
    }

    private String shardingKey() {
        return SqlText.format(mirror.target().engine().orElseThrow().argumentList().getLast());
    }

    private List<String> shardingColumns() {
        return !mirror.isSharded() ? List.of()
                : columnsIn(mirror.target().engine().orElseThrow().argumentList().getLast()).toList();
    }

    private static Stream<String> columnsIn(Expression expression) {
        return switch (expression) {
            case Expression.Identifier name -> Stream.of(name.joined());
            case Expression.FunctionCall call -> call.arguments().stream().flatMap(PlanStatements::columnsIn);
            default -> Stream.empty();
        };
    }

    /** REBUILD neither renames a column of the key, nor moves a row to another shard. */
    boolean needsCopy() {
        return !key.isEmpty() && (!sortingKey().stream().allMatch(this::staysInPlace) || shardingColumns().stream()
                .anyMatch(
                        name -> !key.contains(name) || plan.column(name).filter(PlannedColumn::isRetyped).isPresent()));
    }

    /** A column that leaves the key would be converted by the ALTER, when it is still in the sorting key. */
    private boolean staysInPlace(String name) {
        return plan.column(name)
                .filter(column -> column.origin().equals(name) && (key.contains(name) || !column.isRetyped()))
                .isPresent();
    }

    /** The columns that the view leaves out of the table stay out. */
    private List<PlannedColumn> stored() {
        return plan.columns()
                .stream()
                .filter(column -> column.origin().isEmpty() || mirror.local().column(column.origin()).isPresent())
                .toList();
    }

    MirrorStep alterTable() {
        List<String> actions = new ArrayList<>();
        plan.dropped().forEach(name -> actions.add("DROP COLUMN IF EXISTS " + SqlText.identifier(name)));
        List<PlannedColumn> stored = stored();
        List<PlannedColumn> renamed = stored.stream()
                .filter(column -> !column.origin().isEmpty() && !column.origin().equals(column.name()))
                .toList();
        // In two steps, since one may take the name of another.
        renamed.forEach(column -> actions.add(rename(column.origin(), "_cdc_renamed_" + renamed.indexOf(column))));
        renamed.forEach(column -> actions.add(rename("_cdc_renamed_" + renamed.indexOf(column), column.name())));
        List<String> origins = stored.stream().map(PlannedColumn::origin).filter(origin -> !origin.isEmpty()).toList();
        boolean isReordered = !origins
                .equals(mirror.local().columns().stream().map(CatalogColumn::name).filter(origins::contains).toList());
        for (int i = 0; i < stored.size(); i++) {
            PlannedColumn column = stored.get(i);
            String place = i == 0 ? " FIRST" : " AFTER " + SqlText.identifier(stored.get(i - 1).name());
            boolean isRetyped = column.isRetyped() && !key.contains(column.name());
            if (column.origin().isEmpty()) {
                actions.add("ADD COLUMN " + column.definition() + place);
            } else if (isRetyped || isReordered) {
                String type = isRetyped ? column.type()
                        : mirror.local().column(column.origin()).orElseThrow().declaredType().text();
                actions.add("MODIFY COLUMN " + SqlText.identifier(column.name()) + " " + type + place);
            }
        }
        actions.add("COMMENT COLUMN " + ChangeColumns.VERSION + " " + SqlText.string(planComment()));
        return new WhileUnchanged("ALTER TABLE " + local() + " " + String.join(", ", actions));
    }

    private static String rename(String from, String to) {
        return "RENAME COLUMN " + SqlText.identifier(from) + " TO " + SqlText.identifier(to);
    }

    /** None if the table has its key. Under another key, old versions and delete markers would come back as rows. */
    List<MirrorStep> rebuild() {
        String types = key.stream()
                .flatMap(name -> plan.column(name).filter(PlannedColumn::isRetyped).stream())
                .filter(column -> !mirror.local()
                        .column(column.name())
                        .orElseThrow()
                        .declaredType()
                        .text()
                        .equals(column.type()))
                .map(column -> "MODIFY COLUMN " + SqlText.identifier(column.name()) + " " + column.type())
                .collect(Collectors.joining(", "));
        boolean hasOtherKey = !key.isEmpty() && !sortingKey().equals(key);
        MirrorStep rebuild = new MirrorStep.Rebuild("REBUILD TABLE " + local() + " " + types
                + (hasOtherKey ? " ORDER BY " + MirrorDesign.tuple(key) : "")
                + " SETTINGS keep_former_table_seconds = 0");
        return hasOtherKey
                ? List.of(new WhileUnchanged("OPTIMIZE TABLE " + local() + " ON CLUSTER default FINAL CLEANUP"),
                        rebuild)
                : types.isEmpty() ? List.of() : List.of(rebuild);
    }

    /** They fill a second table, which gets this UUID. Nothing is written meanwhile. */
    List<MirrorStep> copy(UUID id) {
        QualifiedName copy = copyNames().getLast();
        QualifiedName into = mirror.isSharded() ? copyNames().getFirst() : copy;
        List<MirrorStep> statements = new ArrayList<>(dropCopies());
        statements.add(new WhileUnchanged(createCopy(copy, id)));
        if (mirror.isSharded()) {
            statements.add(new WhileUnchanged(
                    "CREATE " + MirrorDesign.distributed(into, copy, MirrorDesign.shardingKey(key))));
        }
        Map<String, String> values = new LinkedHashMap<>();
        stored().stream()
                .filter(column -> !column.origin().isEmpty())
                .forEach(column -> values.put(column.name(), column.cast(SqlText.identifier(column.origin()))));
        unplannedColumns().filter(column -> column.written().defaultKind() == null
                || column.written().defaultKind() == DdlStatement.DefaultKind.DEFAULT)
                .forEach(column -> values.put(column.name(), SqlText.identifier(column.name())));
        statements.add(new WhileUnchanged(
                "INSERT INTO " + SqlText.name(into) + " (" + MirrorDesign.list(List.copyOf(values.keySet()))
                        + ") SELECT "
                        + String.join(", ", values.values()) + " FROM " + SqlText.name(mirror.target().name())
                        + " FINAL" + MirrorTables.ALL_ROWS));
        return statements;
    }

    MirrorStep exchange(UUID copy) {
        return new MirrorStep.ExchangeWithCopy(
                "EXCHANGE TABLES " + local() + " AND " + SqlText.name(copyNames().getLast()), copy);
    }

    /** The format's columns, and those that the user has added to the table. */
    private Stream<CatalogColumn> unplannedColumns() {
        return mirror.local()
                .columns()
                .stream()
                .filter(column -> !plan.dropped().contains(column.name())
                        && plan.columns().stream().noneMatch(planned -> planned.origin().equals(column.name())));
    }

    /** With the engine, indexes, TTL and settings of the table. */
    private String createCopy(QualifiedName name, UUID id) {
        var planned = (DdlStatement.CreateTable) SqlParser.parse(stored().stream()
                .map(PlannedColumn::definition)
                .collect(Collectors.joining(", ", "CREATE TABLE t (", ", " + ChangeColumns.VERSION + " UInt256 COMMENT "
                        + SqlText.string(planComment()) + ") ENGINE = MergeTree ORDER BY " + MirrorDesign.tuple(key))))
                .statement();
        DdlStatement.TableElements elements = mirror.local().elements();
        DdlStatement.Storage storage = mirror.local().storage();
        return SqlText.format(new DdlStatement.CreateTable(DdlStatement.CreateMode.CREATE, false, false, name, id,
                null,
                new DdlStatement.TableElements(
                        Stream.concat(planned.definition().columns().stream(),
                                unplannedColumns().filter(column -> !column.name().equals(ChangeColumns.VERSION))
                                        .map(CatalogColumn::written))
                                .toList(),
                        elements.indexes(), elements.constraints(), elements.projections()),
                new DdlStatement.Storage(storage.engine(), storage.partitionBy(), null, planned.storage().orderBy(),
                        storage.sampleBy(), storage.ttl(), storage.settings()),
                null, mirror.local().comment().isEmpty() ? null : mirror.local().comment()));
    }

    List<QualifiedName> copyNames() {
        return mirror.copyNames();
    }

    List<MirrorStep> dropCopies() {
        return copyNames().stream()
                .<MirrorStep> map(name -> new WhileUnchanged(
                        "DROP TABLE IF EXISTS " + SqlText.name(name) + " SYNC SETTINGS max_table_size_to_drop = 0"))
                .toList();
    }

    /** Empty on one shard. Only copied rows lie where the new key says. */
    Optional<MirrorStep> replaceDistributed(boolean isCopied) {
        return !mirror.isSharded() ? Optional.empty()
                : Optional.of(
                        new WhileUnchanged("CREATE OR REPLACE "
                                + MirrorDesign.distributed(mirror.target().name(), mirror.local().name(),
                                        isCopied ? MirrorDesign.shardingKey(key) : shardingKey())));
    }

    /** A Kafka table stores nothing, so a renamed column is a new one. */
    MirrorStep alterQueue() {
        List<String> actions = new ArrayList<>();
        mirror.queue()
                .columns()
                .stream()
                .map(CatalogColumn::name)
                .filter(name -> !ChangeColumns.includes(name))
                .forEach(name -> actions.add("DROP COLUMN " + SqlText.identifier(name)));
        plan.columns()
                .reversed()
                .forEach(column -> actions
                        .add("ADD COLUMN " + SqlText.identifier(column.name()) + " " + column.type() + " FIRST"));
        return new WhileUnchanged(
                "ALTER TABLE " + SqlText.name(mirror.queue().name()) + " " + String.join(", ", actions));
    }
}
