package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.rule.ParseJsonOnce;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Binds expressions over the columns of one schema, without a query around them: defaults, keys. Used once, by one thread. */
public final class ExpressionAnalyzer {
    private static final TableResolver NO_TABLES = new NoTables(Optional.empty());

    private record NoTables(Optional<TableResolver> ofDictionaries) implements TableResolver {
        @Override
        public Optional<TableSource> table(String database, String name) {
            return Optional.empty();
        }

        @Override
        public void requireTables(String function) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Function " + function + " reads a table, so it is not supported here");
        }

        @Override
        public TableResolver dictionaries(String function) {
            return ofDictionaries.orElseGet(() -> TableResolver.super.dictionaries(function));
        }

        @Override
        public boolean databaseExists(String database) {
            return true;
        }
    }

    private final Analyzer analyzer;
    private final ExpressionBinder binder;
    private final List<Bound.Slot> slots = new ArrayList<>();

    /** One for keys, indexes and the like, which read nothing but the row. */
    public ExpressionAnalyzer(Schema schema, QueryContext context) {
        this(schema, context, NO_TABLES);
        analyzer.noteKeys();
    }

    /** One whose expressions may look into the dictionaries of the context. */
    public static ExpressionAnalyzer withDictionaries(Schema schema, QueryContext context) {
        return new ExpressionAnalyzer(schema, context, new NoTables(context.dictionaries()));
    }

    /** @param tables what subqueries may read */
    public ExpressionAnalyzer(Schema schema, QueryContext context, TableResolver tables) {
        this.analyzer = QueryPlanner.analyzer(context, tables);
        List<NamedColumn> columns = new ArrayList<>();
        for (Field field : schema.fields()) {
            Bound.Slot slot = analyzer.newSlot(field.type(), field.name());
            slots.add(slot);
            columns.add(new NamedColumn(field.name(), field.type(), true, () -> slot));
        }
        this.binder = ExpressionBinder.over(analyzer, new ScopeTable("table", List.of(), "", columns));
    }

    /** The slot of each field, in order. */
    public List<Bound.Slot> slots() {
        return slots;
    }

    /** @throws UserException what is wrong with it; aggregates and arrayJoin are refused */
    public Bound bind(Expression expression) {
        SelectScope scope = binder.scope();
        Bound bound = scope.withoutAggregates("in an expression without a query", () -> binder.bind(expression));
        if (!scope.unfoldings().isEmpty()) {
            // ClickHouse's codes for a value of an INSERT, and for a key.
            throw new UserException(slots.isEmpty() ? ErrorCode.BAD_ARGUMENTS : ErrorCode.ILLEGAL_COLUMN,
                    "arrayJoin makes several rows, which only a query can have: " + QueryLine.of(expression));
        }
        return bound;
    }

    /** By CAST. */
    public Bound cast(Bound value, DataType type) {
        return analyzer.cast(value, type);
    }

    /** The same expressions, in which the JSON functions of one text share a pass over it. */
    public List<Bound> parseJsonOnce(List<Bound> expressions) {
        return ParseJsonOnce.apply(expressions, analyzer.context());
    }

    /** Whether a bound expression has read the clock, and so is valid for this query only. */
    public boolean isPerQuery() {
        return analyzer.isPerQuery();
    }
}
