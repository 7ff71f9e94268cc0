package io.millrace.incremental.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.table.CheckedTables;
import io.millrace.database.table.definition.Definitions;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ResultTable;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Gives the CREATE of an incremental view the definition of its hidden table, and leaves it to the task that logs any view. Thread-safe. */
public record CreateIncrementalView(CheckedTables tables, Supplier<Catalog> catalog,
        StatementTasks tasks) implements StatementTask<DdlStatement.CreateMaterializedView> {

    private static final Set<String> ENGINES = Set.of("MergeTree", "ReplacingMergeTree", "ReplicatedMergeTree",
            "ReplicatedReplacingMergeTree");

    @Override
    public boolean takes(DdlStatement.CreateMaterializedView view, QueryContext context) {
        return view.refresh() != null && view.refresh().isIncremental();
    }

    @Override
    public QueryResult run(DdlStatement.CreateMaterializedView view, StatementCall call) {
        return tasks.runAfter(this, withTable(view, new Planning(call.context(), tables, catalog.get())), call);
    }

    static DdlStatement withTable(DdlStatement.CreateMaterializedView view, Planning planning) {
        if (view.target() != null) {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "An INCREMENTAL view keeps its result in a hidden table of its own, and takes one TO for another table");
        }
        ViewShape shape = planning.shapeOf(view.query(), planning.context().principal());
        return new DdlStatement.CreateMaterializedView(view.orReplace(), view.ifNotExists(), view.name(), view.uuid(),
                view.cluster(), null,
                view.definition().withColumns(columns(view.definition().columns(), shape)),
                storage(view.storage(), shape), false, view.refresh(), view.query(),
                view.comment(), view.security());
    }

    /** The statement may list columns, as SHOW CREATE does, to give them codecs and comments. */
    private static List<DdlStatement.ColumnDefinition> columns(List<DdlStatement.ColumnDefinition> written,
            ViewShape shape) {
        Map<String, DdlStatement.ColumnDefinition> columns = new LinkedHashMap<>();
        ResultTable.definitionsOf(shape).forEach(column -> columns.put(column.name(), column));
        for (DdlStatement.ColumnDefinition column : written.stream()
                .filter(each -> !ResultTable.HIDDEN.contains(each.name()))
                .toList()) {
            int position = shape.columns().indexOf(column.name());
            if (position < 0 || column.type() == null || column.defaultKind() != null || column.ttl() != null
                    || column.nullable() != null
                    || !column.type().equals(Definitions.written(shape.columns()).get(position).type())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "An INCREMENTAL view has the columns of its query, with their types, and column "
                                + column.name()
                                + " is defined otherwise. Leave the list of columns out, and use CAST in the query");
            }
            columns.put(column.name(), column);
        }
        return List.copyOf(columns.values());
    }

    private static DdlStatement.Storage storage(DdlStatement.Storage written, ViewShape shape) {
        if (written.engine() != null && !ENGINES.contains(written.engine().name())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "An INCREMENTAL view keeps plain values in a table of its own choice, and no "
                            + written.engine().name() + ". Leave ENGINE out");
        }
        if (written.partitionBy() != null || !written.ttl().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "An INCREMENTAL view takes no PARTITION BY and no TTL: it equals its query, and each round is one part, so that nobody sees half of it."
                            + " Give them to its source, or to a table after TO");
        }
        DdlStatement.Key orderBy = Optional.ofNullable(written.orderBy())
                .or(() -> Optional.ofNullable(written.primaryKey()))
                .orElseGet(() -> new DdlStatement.Key(
                        shape.keyNames()
                                .stream()
                                .map(name -> new DdlStatement.KeyElement(Expression.Identifier.of(name), false))
                                .toList(),
                        shape.key().size() == 1 ? DdlStatement.KeyForm.BARE : DdlStatement.KeyForm.TUPLE));
        List<Integer> key = ResultTable.keyOf(shape, orderBy);
        Stream<TableSetting> needed = Stream.concat(
                Stream.of(TableSetting.FORCE_SELECT_FINAL,
                        TableSetting.ALLOW_EXPERIMENTAL_REPLACING_MERGE_WITH_CLEANUP),
                Stream.of(TableSetting.ALLOW_NULLABLE_KEY)
                        .filter(_ -> key.stream()
                                .anyMatch(position -> TypeTraits.contains(shape.columns().field(position).type(),
                                        DataType::isNullable))));
        Map<String, Setting> settings = new LinkedHashMap<>();
        Stream.concat(written.settings().stream(),
                needed.map(setting -> new Setting(setting.settingName(), (Literal) SqlParser.parseExpression("1"))))
                .forEach(setting -> settings.put(setting.name(), setting));
        return new DdlStatement.Storage(ResultTable.ENGINE, null, written.primaryKey(), orderBy, written.sampleBy(),
                List.of(), List.copyOf(settings.values()));
    }
}
