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
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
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
 * Builds the SQL statements that carry out a plan, which says how the rows, columns and key of a mirror (a copy of a source table) must
 * change (step 4 in {@code package-info}). They are derived from the tables as they are now, so a plan that a crash has interrupted can be
 * continued. Nothing is run here.
 *
 * @param key the key that the mirror's table must have afterwards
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

    /**
     * Whether the table that stores the source's rows already has the columns that the planned schema change gives it, so that the change
     * must not be repeated after a crash. The statement that changes the columns also writes the plan's number into the comment of the
     * version column, and this method looks for that comment. The types of the key's columns may still be the old ones, since a later
     * REBUILD TABLE changes those.
     */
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

    /**
     * Whether the planned schema change needs the rows to be copied into a new table. ALTER and REBUILD TABLE suffice unless a column of
     * the sorting key is renamed, is dropped, or both leaves the key and gets another type, unless rows must move to other shards, or unless a log gets a key.
     */
    boolean needsCopy() {
        return !key.isEmpty() && (plan.endsLog() || !sortingKey().stream().allMatch(this::staysInPlace)
                || shardingColumns().stream()
                        .anyMatch(
                                name -> !key.contains(name)
                                        || plan.column(name).filter(PlannedColumn::isRetyped).isPresent()));
    }

    /**
     * Whether a column of the present sorting key can be handled without copying the table. It must keep its name and values. It must not
     * both leave the key and get another type, because the ALTER would convert it while it is still in the sorting key.
     */
    private boolean staysInPlace(String name) {
        return plan.column(name)
                .filter(column -> column.origin().equals(name) && (key.contains(name) || !column.isRetyped()))
                .isPresent();
    }

    /**
     * Returns those of the source's columns that the target table stores after the planned schema change: the new ones, and those that the
     * table has now. A column that the user's materialized view leaves out of the table stays out.
     */
    private List<PlannedColumn> stored() {
        return plan.columns()
                .stream()
                .filter(column -> column.origin().isEmpty() || mirror.local().column(column.origin()).isPresent())
                .toList();
    }

    /** Returns the statement that rounds the decimals which will get fewer digits. The source does that, and a conversion would cut them. */
    Optional<MirrorStep> rounding() {
        String updates = stored().stream()
                .filter(column -> column.isRetyped() && !sortingKey().contains(column.origin()))
                .flatMap(column -> TypeTraits
                        .plain(mirror.local().column(column.origin()).orElseThrow().type()) instanceof DecimalType from
                        && TypeTraits.plain(DataTypes.parse(column.type())) instanceof DecimalType to
                        && to.scale() < from.scale()
                                ? Stream.of("%s = round(%<s, %d)".formatted(SqlText.identifier(column.origin()),
                                        to.scale()))
                                : Stream.empty())
                .collect(Collectors.joining(", "));
        return updates.isEmpty() ? Optional.empty()
                : Optional.of(new WhileUnchanged("ALTER TABLE " + local() + " ON CLUSTER default UPDATE " + updates
                        + " WHERE 1 SETTINGS mutations_sync = 1"));
    }

    MirrorStep alterTable() {
        List<String> actions = new ArrayList<>();
        plan.dropped().forEach(name -> actions.add("DROP COLUMN IF EXISTS " + SqlText.identifier(name)));
        List<PlannedColumn> stored = stored();
        List<PlannedColumn> renamed = stored.stream()
                .filter(column -> !column.origin().isEmpty() && !column.origin().equals(column.name()))
                .toList();
        // Columns are renamed through temporary names, since one column may take the old name of another.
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

    /**
     * Returns the statements that give the table its new key, or the new types of its key's columns, by REBUILD TABLE. The list is empty if
     * the table has them already. Before a change of the key, an OPTIMIZE removes old versions of rows and the rows that record deletes,
     * which would come back as rows under the new key.
     */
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

    /**
     * Returns the statements that create a copy of the mirror's table with the planned columns and key, and fill it with the current rows.
     * The materialized view that writes to the table is detached meanwhile, so no change is written that the copy would miss.
     *
     * @param id the UUID that the copy gets
     */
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
        String rows = " FINAL";
        if (plan.endsLog()) {
            values.put(ChangeColumns.DELETED, ChangeColumns.OPERATION + " = 'd'");
            rows = key.stream()
                    .map(name -> plan.column(name).orElseThrow().origin())
                    .filter(origin -> !origin.isEmpty())
                    .map(origin -> " AND " + SqlText.identifier(origin) + " IS NOT NULL")
                    .collect(Collectors.joining("", " WHERE 1", ""));
        }
        statements.add(new WhileUnchanged(
                "INSERT INTO " + SqlText.name(into) + " (" + MirrorDesign.list(List.copyOf(values.keySet()))
                        + ") SELECT "
                        + String.join(", ", values.values()) + " FROM " + SqlText.name(mirror.target().name())
                        + rows + MirrorTables.ALL_ROWS));
        return statements;
    }

    MirrorStep exchange(UUID copy) {
        return new MirrorStep.ExchangeWithCopy(
                "EXCHANGE TABLES " + local() + " AND " + SqlText.name(copyNames().getLast()), copy);
    }

    /**
     * Returns the columns of the mirror's table that the planned schema change does not mention: the bookkeeping columns named
     * {@code _cdc_*}, and those that the user has added to the table.
     */
    private Stream<CatalogColumn> unplannedColumns() {
        return mirror.local()
                .columns()
                .stream()
                .filter(column -> !plan.dropped().contains(column.name())
                        && plan.columns().stream().noneMatch(planned -> planned.origin().equals(column.name())));
    }

    /**
     * Returns the CREATE TABLE statement for the copy of the mirror's table. The copy has the planned columns and key, and keeps the
     * table's engine, indexes, TTL and settings. A log that gets a key keeps only its indexes.
     */
    private String createCopy(QualifiedName name, UUID id) {
        var planned = (DdlStatement.CreateTable) SqlParser.parse(stored().stream()
                .map(PlannedColumn::definition)
                .collect(Collectors.joining(", ", "CREATE TABLE t (", ", " + ChangeColumns.VERSION + " UInt256 COMMENT "
                        + SqlText.string(planComment())
                        + (plan.endsLog() ? ", " + ChangeColumns.DELETED + " UInt8)" : ")")
                        + MirrorDesign.keyedStorage(key))))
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
                plan.endsLog() ? planned.storage()
                        : new DdlStatement.Storage(storage.engine(), storage.partitionBy(), null,
                                planned.storage().orderBy(), storage.sampleBy(), storage.ttl(), storage.settings()),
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

    /**
     * Returns the statement that creates the mirror's Distributed table anew, so that it has the new columns. The result is empty if the
     * mirror has no Distributed table.
     *
     * @param isCopied whether the schema change has copied the rows into a new table, and not altered the table in place. Only then do they
     *     lie on the shards that the new key says, so otherwise the old sharding key stays
     */
    Optional<MirrorStep> replaceDistributed(boolean isCopied) {
        return !mirror.isSharded() ? Optional.empty()
                : Optional.of(
                        new WhileUnchanged("CREATE OR REPLACE "
                                + MirrorDesign.distributed(mirror.target().name(), mirror.local().name(),
                                        isCopied ? MirrorDesign.shardingKey(key) : shardingKey())));
    }

    /**
     * Returns the ALTER that gives the mirror's Kafka table the planned columns. A Kafka table stores no rows, so all columns of the source
     * are simply dropped and added again.
     */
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
        if (plan.endsLog()) {
            actions.add("DROP COLUMN IF EXISTS " + ChangeColumns.OPERATION);
            Stream.of(ChangeColumns.DELETED, ChangeColumns.OMITTED)
                    .forEach(name -> actions
                            .add("ADD COLUMN IF NOT EXISTS " + name + " " + ChangeColumns.field(name).type().text()));
        }
        return new WhileUnchanged(
                "ALTER TABLE " + SqlText.name(mirror.queue().name()) + " " + String.join(", ", actions));
    }

    /**
    * Returns the statement that gives the view of a log a query that also fits the table with a key, so that the view can be attached again. No
    * message is read meanwhile.
    */
    Optional<MirrorStep> prepareView() {
        return withQuery("SELECT " + ChangeColumns.VERSION + " FROM " + SqlText.name(mirror.queue().name()));
    }

    /** Returns the statement that gives the view of a former log the query of a mirror with a key. */
    Optional<MirrorStep> alterView() {
        MirrorDesign design = new MirrorDesign(new MirrorDesign.Names(mirror.local().name(), mirror.target().name(),
                mirror.queue().name(), mirror.view().name()), List.of(), key, false);
        return withQuery(design.query());
    }

    private Optional<MirrorStep> withQuery(String query) {
        return plan.endsLog()
                ? Optional.of(new WhileUnchanged(
                        "ALTER TABLE " + SqlText.name(mirror.view().name()) + " MODIFY QUERY " + query))
                : Optional.empty();
    }
}
