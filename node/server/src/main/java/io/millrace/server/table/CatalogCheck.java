package io.millrace.server.table;

import io.millrace.server.catalog.Catalog;
import io.millrace.server.catalog.TableEntry;
import io.millrace.server.catalog.TableKind;
import io.millrace.server.catalog.ViewSources;
import io.millrace.server.system.SystemTables;
import io.millrace.server.table.definition.Definitions;
import io.millrace.server.table.definition.TableServices;
import io.millrace.server.table.definition.TargetColumns;
import io.millrace.server.table.engine.KafkaTable;
import io.millrace.server.table.engine.LiveTable;
import io.millrace.server.table.engine.PlainTable;
import io.millrace.server.table.engine.TableOpener;
import io.millrace.server.table.engine.ViewTable;
import io.millrace.server.table.insert.InsertPlanner;
import io.millrace.server.table.kafka.KafkaSettingNames;
import io.millrace.server.table.mergetree.AddedColumns;
import io.millrace.server.table.mergetree.MergeTreeDefinition;
import io.millrace.server.table.mergetree.MergeTreeRows;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * What is checked of a statement before it is logged: whether its tables could run, on a catalog that is not in force yet. Used for
 * one statement, by whoever asks.
 */
final class CatalogCheck {
    private final Catalog before;
    private final Catalog after;
    private final Map<UUID, LiveTable> running;
    private final TableServices services;
    private final TableOpener opener;
    private final TableResolver resolver;

    /**
     * @param running  by the tables' ids
     * @param resolver by the catalog that is in force
     */
    CatalogCheck(Catalog before, Catalog after, Map<UUID, LiveTable> running, TableServices services,
            TableOpener opener,
            TableResolver resolver) {
        this.before = before;
        this.after = after;
        this.running = running;
        this.services = services;
        this.opener = opener;
        this.resolver = resolver;
    }

    void check(TableEntry entry) {
        switch (entry.kind()) {
            case MERGE_TREE -> {
                MergeTreeDefinition meaning = MergeTreeDefinition.of(entry, services.macros());
                requireOwnPath(entry, meaning);
                TableDefinition definition = TableOpener.mergeTreeDefinition(entry, meaning);
                new MergeTreeRows(meaning, services.contexts());
                checkColumns(definition);
                new AddedColumns(entry, meaning.layout(), services.contexts()); // as every node will make them
            }
            case KAFKA -> {
                if (before.tables().noneMatch(table -> table.uuid().equals(entry.uuid()))) {
                    // One that is attached again may be of a release that took any name.
                    KafkaSettingNames.require(KafkaSettingNames.of(entry));
                }
                KafkaTable table = (KafkaTable) opener.open(entry, null);
                Consumption.check(table, services);
                table.access().close();
            }
            case NULL, MEMORY -> checkColumns(Definitions.of(entry, List.of()));
            case VIEW ->
                SelectExecutor.describe(ViewTable.query(entry), services.contexts().get(), resolver);
            case MATERIALIZED_VIEW -> checkView(entry);
            case UNREADABLE -> entry.requireReadable();
        }
    }

    /** Of a table that is created: the same row must have the same key and be in the same partition, always and everywhere. */
    void checkKeys(TableEntry entry) {
        if (entry.kind() == TableKind.MERGE_TREE) {
            MergeTreeDefinition meaning = MergeTreeDefinition.of(entry, services.macros());
            meaning.partitionKey().forEach(key -> requireDeterministic(key, "Partition key"));
            meaning.sortingKey().forEach(key -> requireDeterministic(key, "Sorting key"));
        }
    }

    private static void requireDeterministic(Expression expression, String key) {
        List<Expression> inner = switch (expression) {
            case Expression.FunctionCall call -> {
                FunctionDefinition function = BuiltInFunctions.registry().find(call.name());
                if (function != null && (function.has(Trait.VOLATILE) || function.has(Trait.PER_QUERY))) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "Expression must be deterministic but it contains non-deterministic part `"
                                    + SqlText.format(call) + "`: for " + key);
                }
                yield call.arguments();
            }
            case Expression.TupleExpression tuple -> tuple.elements();
            case Expression.ArrayExpression array -> array.elements();
            case Expression.Cast cast -> List.of(cast.value());
            case Expression.Lambda lambda -> List.of(lambda.body());
            default -> List.of(); // a column or a constant
        };
        inner.forEach(each -> requireDeterministic(each, key));
    }

    private void requireOwnPath(TableEntry entry, MergeTreeDefinition meaning) {
        after.tables()
                .filter(t -> t.kind() == TableKind.MERGE_TREE && !t.uuid().equals(entry.uuid()))
                .filter(t -> MergeTreeDefinition.path(t, services.macros()).filter(meaning.path()::equals).isPresent())
                .findFirst()
                .ifPresent(other -> {
                    throw new UserException(ErrorCode.REPLICA_ALREADY_EXISTS, "Path " + meaning.path()
                            + " in ZooKeeper belongs to table " + other.name() + "; choose another one for "
                            + entry.name());
                });
    }

    private void checkColumns(TableDefinition definition) {
        new TargetColumns(definition, services.zone(), services.contexts())
                .complete(new Block(new Schema(List.of()), List.of(), 0), null);
        for (ColumnDefinition column : definition.columns()) {
            if (column.kind() == ColumnDefinition.Kind.ALIAS && column.expression() != null) {
                Schema all = new Schema(definition.columns()
                        .stream()
                        .filter(c -> c.kind() != ColumnDefinition.Kind.ALIAS)
                        .map(c -> new Field(c.name(), c.type()))
                        .toList());
                CompiledExpressions.compile(List.of(column.expression()), List.of(column.type()), all,
                        services.contexts());
            }
        }
    }

    private void checkView(TableEntry view) {
        QualifiedName source = ViewSources.of(view).orElseThrow();
        // Resolved under the catalog as it will be; a view of a table made in the same statement is its own inner table.
        InsertPlanner planner = new InsertPlanner(after, this::liveIn, resolver, services.zone(),
                services.contexts());
        if (!SystemTables.DATABASE.equals(source.database()) && after.attached(source).isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Unknown table expression identifier '" + source + "' in scope "
                            + SqlText.format(view.query().orElseThrow()));
        }
        planner.plan(after.require(source));
    }

    private LiveTable liveIn(TableEntry entry) {
        LiveTable table = running.get(entry.uuid());
        if (table != null) {
            return table;
        }
        if (entry.kind() == TableKind.MERGE_TREE) {
            // Not running yet, and a check must not start it.
            return new PlainTable(entry,
                    TableOpener.mergeTreeDefinition(entry, MergeTreeDefinition.of(entry, services.macros())));
        }
        return opener.open(entry, null);
    }
}
