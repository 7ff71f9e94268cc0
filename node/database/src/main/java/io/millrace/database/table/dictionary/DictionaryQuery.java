package io.millrace.database.table.dictionary;

import io.millrace.catalog.definer.Definers;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.sql.access.Need;
import io.millrace.sql.bulk.TextKey;
import io.millrace.sql.execution.BlockCast;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.ToTimeCalls;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TopicTables;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** SOURCE(CLICKHOUSE): a table of this cluster, or a query. */
record DictionaryQuery(DictionaryDefinition meaning) implements DictionarySource {
    private static final Logger LOG = LoggerFactory.getLogger(DictionaryQuery.class);
    private static final Set<String> OPTIONS = Set.of("DB", "TABLE", "WHERE", "QUERY", "INVALIDATE_QUERY", "HOST",
            "PORT", "USER", "PASSWORD", "UPDATE_FIELD", "UPDATE_LAG");
    private static final String WANTED_KEYS = "_wanted_dictionary_keys";

    @Override
    public void check() {
        meaning.requireOptions(meaning.clauses().source(), "Source", OPTIONS::contains, _ -> false);
        if (!option("HOST").stream().allMatch(Set.of("localhost", "127.0.0.1", "::1")::contains)
                || !option("PORT").stream().allMatch(Set.of("9000", "tcpPort()")::contains)) {
            throw meaning.unsupported("A source on another HOST or PORT");
        }
        if (option("TABLE").isPresent() == option("QUERY").isPresent()) {
            throw meaning.error(ErrorCode.BAD_ARGUMENTS, "The source needs either TABLE or QUERY");
        }
        if (option("QUERY").isPresent()
                && (option("WHERE").isPresent() || !meaning.clauses().expressions().isEmpty())) {
            throw meaning.unsupported("QUERY together with WHERE or EXPRESSION");
        }
        if (!option("UPDATE_LAG").stream().allMatch(seconds -> seconds.matches("\\d+"))) {
            throw meaning.error(ErrorCode.BAD_ARGUMENTS,
                    "UPDATE_LAG must be a number of seconds, not " + option("UPDATE_LAG").orElseThrow());
        }
        query();
        invalidateQuery();
        updateField();
    }

    /** Other errors are left to the load: the source may be made later. */
    void checkRights(QueryContext context, TableResolver tables) {
        for (Query each : Stream.concat(Stream.of(query()), invalidateQuery().stream()).toList()) {
            try {
                SelectExecutor.describe(each, context, tables);
            } catch (UserException e) {
                if (Definers.isRefusal(e)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public Optional<Need> need() {
        return Optional.empty();
    }

    @Override
    public String text() {
        return "ClickHouse: " + meaning.sourceDatabase() + "." + option("TABLE").orElse("");
    }

    @Override
    public Optional<Object> version(Reading reading) {
        return invalidateQuery().flatMap(query -> {
            catchUp(reading);
            try (SelectResult result = SelectExecutor.execute(query, reading.context(), reading.tables())) {
                Block row = result.next();
                if (row == null || row.rowCount() > 1 || result.next() != null || row.schema().size() > 1) {
                    throw new UserException(ErrorCode.INCORRECT_RESULT_OF_SCALAR_SUBQUERY,
                            "INVALIDATE_QUERY must give one row with one column");
                }
                return Optional.of(new TextKey().copyOf(new Column[] {ColumnShapes.flat(row.column(0))}, 0));
            } catch (UserException e) {
                reading.context().checkRunning();
                LOG.warn("Dictionary {} is loaded, because its INVALIDATE_QUERY fails: {}", meaning.table().fullName(),
                        e.getMessage());
                return Optional.empty();
            }
        });
    }

    @Override
    public BlockStream open(Reading reading) {
        return run(newestWinning(query(), reading), reading);
    }

    /**
     * The rows that have one of the keys.
     *
     * @param keys the key columns
     */
    BlockStream open(Block keys, Reading reading) {
        Query all = query();
        Schema given = SelectExecutor.describe(all, reading.context(), reading.tables());
        cast(given, reading.context()); // refuses too few columns
        List<Expression> compared = new ArrayList<>();
        for (Field key : keys.schema().fields()) {
            Field column = given.field(isByName(given) ? given.indexOf(key.name()) : compared.size());
            Expression value = option("TABLE").isPresent() ? expressionOf(key)
                    : Expression.Identifier.of(column.name());
            // Without a cast, the primary key of the source can skip rows.
            DataType type = TypeTraits.plain(column.type());
            boolean isComparable = type.equals(key.type()) || (type.isWholeNumber() && key.type().isWholeNumber());
            compared.add(isComparable ? value : SmallRows.cast(value, key.type()));
        }
        Expression wanted = Expression.FunctionCall.of("in",
                compared.size() == 1 ? compared.getFirst() : new Expression.TupleExpression(compared),
                new Expression.Subquery(Query.Select.allOf(FromItem.Table.of(QualifiedName.of(WANTED_KEYS)))));
        Query some = option("TABLE").isPresent()
                ? tableQuery(where().<Expression> map(where -> Expression.FunctionCall.of("and", where, wanted))
                        .orElse(wanted))
                : SmallRows.select(List.of(new Expression.Asterisk(List.of(), List.of())),
                        new FromItem.QuerySource(all, null), wanted);
        return run(some, new Reading(reading.context(), new WithKeys(reading.tables(), keys), reading.storage()));
    }

    /** The tables of the node, and the wanted keys as one more. */
    private record WithKeys(TableResolver tables, Block keys) implements ForwardingResolver, TableSource {
        @Override
        public Optional<TableSource> table(String database, String name) {
            return name.equals(WANTED_KEYS) ? Optional.of(this) : tables.table(database, name);
        }

        @Override
        public TopicTables topics(String function) {
            return tables.topics(function);
        }

        @Override
        public TableDefinition definition() {
            return TableDefinition.plain("system", WANTED_KEYS, "Memory", keys.schema().fields());
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            Block picked = SmallRows.pick(keys, request.columns());
            return BlockStream.of(picked.schema(), List.of(picked));
        }
    }

    private BlockStream run(Query query, Reading reading) {
        catchUp(reading);
        SelectResult result = SelectExecutor.execute(query, reading.context(), reading.tables());
        try {
            return SmallRows.map(result, meaning.schema(), cast(result.schema(), reading.context())::apply);
        } catch (UserException e) {
            result.close();
            throw e;
        }
    }

    private BlockCast cast(Schema given, QueryContext context) {
        return isByName(given) ? BlockCast.byName(given, meaning.schema(), context.serverZone())
                : BlockCast.byPosition(given, meaning.schema(), CastSettings.of(context));
    }

    private boolean isByName(Schema given) {
        return option("TABLE").isEmpty()
                && meaning.schema().fields().stream().allMatch(field -> given.indexOf(field.name()) >= 0);
    }

    private void catchUp(Reading reading) {
        option("TABLE")
                .flatMap(name -> new TableOpener(reading.tables(), reading.context().principal())
                        .open(QualifiedName.of(meaning.sourceDatabase(), name)))
                .ifPresent(source -> ReplicaCatchUp.await(source, reading.storage()));
    }

    private Query query() {
        // ClickHouse puts the wanted keys in the place of {condition}. Here they filter the result.
        return option("QUERY")
                .map(text -> select("QUERY",
                        meaning.layout().fetchesKeys() || updateField().isPresent() ? text.replace("{condition}", "1")
                                : text))
                .orElseGet(() -> tableQuery(where().orElse(null)));
    }

    private Optional<Expression> updateField() {
        return option("UPDATE_FIELD").filter(text -> !text.isBlank()).map(SqlParser::parseExpression);
    }

    /**
    * ClickHouse reads only the rows whose UPDATE_FIELD is recent, and lets them replace older ones. Here each load reads all rows, in the order
    * in which the layout keeps the newest row of a key. A QUERY with {condition} need not return that field, and is then taken as it is.
    */
    private Query newestWinning(Query all, Reading reading) {
        Expression field = updateField().orElse(null);
        if (field == null) {
            return all;
        }
        Query.Select rows = option("TABLE").isPresent() ? (Query.Select) all
                : Query.Select.allOf(new FromItem.QuerySource(all, null));
        if (option("QUERY").filter(text -> text.contains("{condition}")).isPresent()
                && SelectExecutor.describe(all, reading.context(), reading.tables())
                        .indexOf(SqlText.format(field)) < 0) {
            return all;
        }
        Query.OrderBy order = new Query.OrderBy(field, meaning.layout() != DictionaryLayout.FLAT,
                meaning.layout() == DictionaryLayout.FLAT, null);
        return new Query.Select(List.of(), false, rows.columns(), rows.from(), null, rows.where(), null, null,
                List.of(order), null, null, null, List.of());
    }

    private Query tableQuery(@Nullable Expression where) {
        return SmallRows.select(meaning.schema().fields().stream().map(this::expressionOf).toList(),
                FromItem.Table.of(QualifiedName.of(meaning.sourceDatabase(), option("TABLE").orElseThrow())), where);
    }

    private Expression expressionOf(Field field) {
        return meaning.clauses().expressions().getOrDefault(field.name(), Expression.Identifier.of(field.name()));
    }

    private Optional<Expression> where() {
        return option("WHERE").map(SqlParser::parseExpression);
    }

    private Optional<Query> invalidateQuery() {
        return option("INVALIDATE_QUERY").map(text -> select("INVALIDATE_QUERY", text));
    }

    private Query select(String option, String text) {
        Statement parsed = ToTimeCalls.renamed(SqlParser.parse(text).statement(),
                meaning.settings().get(QuerySettings.USE_LEGACY_TO_TIME));
        if (parsed instanceof Statement.SelectStatement select) {
            return select.query();
        }
        throw meaning.error(ErrorCode.INCORRECT_QUERY, "The " + option + " of the source must be a SELECT");
    }

    private Optional<String> option(String name) {
        return meaning.clauses().source().option(name);
    }
}
