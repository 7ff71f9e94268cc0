package io.millrace.sql.execution;

import io.millrace.sql.analysis.ExpressionAnalyzer;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.ChangedCalls;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.json.JsonSpans;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Expressions over the columns of a schema: PARTITION BY, ORDER BY, defaults. A plain column reference gives the column itself.
 * Immutable, thread-safe.
 */
public final class CompiledExpressions {
    private final List<Expression> expressions;
    private final @Nullable List<DataType> wanted;
    private final Supplier<ExpressionAnalyzer> analyzers;
    private final boolean perQuery;
    private final Program program;

    /** @param evaluated what is run for the bound expressions: the same, but each JSON text is parsed once */
    private record Program(Layout layout, List<Bound> bound, List<Bound> evaluated, boolean perQuery) {}

    private CompiledExpressions(List<Expression> expressions, @Nullable List<DataType> wanted,
            Supplier<ExpressionAnalyzer> analyzers, boolean isOnce) {
        this.expressions = List.copyOf(expressions);
        this.wanted = wanted == null ? null : List.copyOf(wanted);
        this.analyzers = analyzers;
        this.program = compile();
        this.perQuery = !isOnce && program.perQuery();
    }

    /**
     * @param contexts asked once now, and again for each block when an expression looks at the clock
     * @throws io.millrace.values.error.UserException what is wrong with an expression
     */
    public static CompiledExpressions compile(List<Expression> expressions, Schema schema,
            Supplier<QueryContext> contexts) {
        return new CompiledExpressions(expressions, null, () -> new ExpressionAnalyzer(schema, contexts.get()), false);
    }

    /** The same, each result cast to a type. */
    public static CompiledExpressions compile(List<Expression> expressions, List<DataType> types, Schema schema,
            Supplier<QueryContext> contexts) {
        return new CompiledExpressions(expressions, types, () -> new ExpressionAnalyzer(schema, contexts.get()), false);
    }

    /**
     * For defaults and constraints, which may look into the dictionaries of the context. Each block sees these as they are then.
     *
     * @param types null to cast nothing
     */
    public static CompiledExpressions compileWithDictionaries(List<Expression> expressions,
            @Nullable List<DataType> types,
            Schema schema, Supplier<QueryContext> contexts) {
        return new CompiledExpressions(expressions, types,
                () -> ExpressionAnalyzer.withDictionaries(schema, contexts.get()), false);
    }

    /**
     * Subqueries may read these tables. They run now, and never again.
     *
     * @param types null to cast nothing
     */
    public static CompiledExpressions compileOnce(List<Expression> expressions, @Nullable List<DataType> types,
            Schema schema, QueryContext context, TableResolver tables) {
        return new CompiledExpressions(expressions, types, () -> new ExpressionAnalyzer(schema, context, tables), true);
    }

    private Program compile() {
        ExpressionAnalyzer analyzer = analyzers.get();
        List<Bound> bound = new ArrayList<>();
        for (int i = 0; i < expressions.size(); i++) {
            Bound one = analyzer.bind(expressions.get(i));
            bound.add(wanted == null ? one : analyzer.cast(one, wanted.get(i)));
        }
        return new Program(new Layout(analyzer.slots()), bound, analyzer.parseJsonOnce(bound), analyzer.isPerQuery());
    }

    /** Names (as ClickHouse writes them) and types of the results, in order. */
    public List<Field> fields() {
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < expressions.size(); i++) {
            fields.add(new Field(SqlText.expression(expressions.get(i)), program.bound().get(i).type()));
        }
        return fields;
    }

    /** The name of a function that is among the {@link ChangedCalls} here. */
    public Optional<String> changedCall() {
        List<Bound> parts = new ArrayList<>();
        Parts.each(program.bound(), parts::add);
        return parts.stream()
                .filter(ChangedCalls::isOne)
                .findFirst()
                .map(part -> ((Bound.Call) part).function().name());
    }

    /** Whether they parse JSON, and give the same values when they are compiled together with others, which then parses each text once. */
    public boolean gainsFromOthers() {
        return program.bound().stream().noneMatch(Bound::isVolatile) && program.bound()
                .stream()
                .anyMatch(each -> Parts.any(each,
                        part -> part instanceof Bound.Call call && JsonSpans.serves(call.function())));
    }

    /** Names of the schema's columns that the expressions read. */
    public Set<String> requiredColumns() {
        Set<String> names = new LinkedHashSet<>();
        Parts.slotsOf(program.bound()).forEach(slot -> names.add(slot.name()));
        return names;
    }

    /** One full column per expression. The block's columns are found by name; those not required may be missing. */
    public List<Column> apply(Block block) {
        Program now = perQuery ? compile() : program;
        Evaluator evaluator = evaluator(now, block);
        return now.evaluated().stream().map(b -> Columns.full(evaluator.evaluate(b))).toList();
    }

    /** The same, but a column whose value is found to be one for all rows may be constant. */
    public List<Column> applyOrConstant(Block block) {
        Program now = perQuery ? compile() : program;
        Evaluator evaluator = evaluator(now, block);
        return now.bound()
                .stream()
                .map(b -> OneValue.of(b, block)
                        .<Column> map(c -> c)
                        .orElseGet(() -> Columns.full(evaluator.evaluate(b))))
                .toList();
    }

    /**
     * For each expression its value, if that follows from these columns alone and is the same at all times.
     *
     * @param known one row, with any of the schema's columns
     * @throws io.millrace.values.error.UserException what would be thrown for every row that has these values
     */
    public List<Optional<Column>> constants(Block known) {
        List<Bound.Slot> slots = program.layout().slots();
        KnownValues values = KnownValues.of(slots, slots.stream().map(Bound.Slot::name).toList(), known);
        return program.bound().stream().map(b -> perQuery ? Optional.<Column> empty() : values.valueOf(b)).toList();
    }

    private static Evaluator evaluator(Program now, Block block) {
        List<Bound.Slot> slots = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        for (Bound.Slot slot : now.layout().slots()) {
            int at = block.schema().indexOf(slot.name());
            if (at >= 0) {
                slots.add(slot);
                columns.add(block.column(at));
            }
        }
        return new Evaluator(new Batch(new Layout(slots), columns, block.rowCount()));
    }
}
