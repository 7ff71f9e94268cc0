package io.millrace.database.table.index;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.AliasColumns;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.analysis.ExpressionAnalyzer;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.IndexRecipe;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** One skip index of one version of a table. Immutable; any thread. */
public final class SkipIndex implements IndexRecipe {

    private static final int VERSION = 2;
    /** Version 2 corrected the results of many functions. Indexes that call only these keep their summaries of version 1. */
    private static final Set<String> AS_IN_VERSION_1 = Set.of("lower", "upper", "length", "mapKeys", "mapValues",
            "arrayElement", "tupleElement", "tuple", "multiply");
    static final int UNKNOWN = 0;
    private static final int KNOWN = 1;

    private final DdlStatement.IndexDefinition definition;
    private final List<Bound> expressions;
    private final List<Bound.Slot> slots;
    private final List<TableColumn> columns;
    private final IndexType<?> type;
    private final Optional<TextIndexDefinition> text;
    private final String surroundings;
    private final String signature;

    private SkipIndex(DdlStatement.IndexDefinition definition, AliasColumns aliases, TableLayout layout,
            QueryContext context) {
        this.definition = definition;
        UnaryOperator<Expression> expand = each -> aliases.expand(each, "Index " + definition.name());
        List<Expression> indexed = definition.expressions().stream().map(expand).toList();
        indexed.forEach(SkipIndex::requireDeterministic);
        ExpressionAnalyzer analyzer = new ExpressionAnalyzer(layout.schema(), context);
        this.text = definition.typeName().equals("text")
                ? Optional.of(TextArguments.of(definition).over(definition.name(), indexed, expand, analyzer))
                : Optional.empty();
        // Summaries describe the preprocessed text, so only conditions on that text can use them.
        List<Expression> written = text.map(index -> List.of(index.preprocessed(index.expression()))).orElse(indexed);
        written.forEach(SkipIndex::requireDeterministic);
        this.expressions = written.stream().map(analyzer::bind).toList();
        if (expressions.isEmpty()
                || expressions.stream().anyMatch(each -> !Parts.any(each, Bound.Slot.class::isInstance))) {
            throw new UserException(ErrorCode.INCORRECT_QUERY, "A constant cannot be indexed");
        }

        this.slots = slotsOf(expressions);
        this.columns = slots.stream().map(slot -> Objects.requireNonNull(layout.column(slot.name()))).toList();
        this.type = IndexTypes.of(definition, expressions.stream().map(Bound::type).toList());
        this.surroundings = surroundingsIn(context);
        this.signature = signatureOf(written, layout);
    }

    /**
     * The layout with the indexes of the table.
     *
     * @throws UserException what is wrong with an index
     */
    public static TableLayout addAll(TableEntry table, TableLayout layout, Supplier<QueryContext> contexts) {
        if (table.elements().indexes().size() >= IndexDirectory.MAX_INDEXES) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table " + table.name() + " must have fewer than " + IndexDirectory.MAX_INDEXES + " indexes");
        }
        List<IndexRecipe> indexes = new ArrayList<>();
        for (DdlStatement.IndexDefinition index : table.elements().indexes()) {
            try {
                indexes.add(new SkipIndex(index, new AliasColumns(table), layout, contexts.get().forStoredParts()));
            } catch (UserException e) {
                throw e.withDetail(": in index " + index.name() + " of table " + table.name());
            }
        }
        return layout.withIndexes(indexes);
    }

    /** The indexes of the type {@code text}, in the order of the definition. */
    public static List<TextIndexDefinition> textIndexesOf(TableLayout layout) {
        return layout.indexes()
                .stream()
                .flatMap(recipe -> recipe instanceof SkipIndex index ? index.text.stream() : Stream.empty())
                .toList();
    }

    private static void requireDeterministic(Expression expression) {
        if (ExpressionTraits.findNondeterministic(expression).isPresent()
                || ExpressionTraits.parts(expression).anyMatch(Expression.Subquery.class::isInstance)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Expression " + SqlText.format(expression) + " must be deterministic and have no subquery");
        }
    }

    private static List<Bound.Slot> slotsOf(List<Bound> expressions) {
        Set<Bound.Slot> slots = new LinkedHashSet<>();
        expressions.forEach(expression -> Parts.each(expression, part -> {
            if (part instanceof Bound.Slot slot) {
                slots.add(slot);
            }
        }));
        return List.copyOf(slots);
    }

    private String signatureOf(List<Expression> written, TableLayout layout) {
        List<String> lines = new ArrayList<>(
                List.of(versionOf(written) + " " + SqlText.format(definition.type()) + " " + granularity()));
        written.forEach(expression -> lines.add(SqlText.format(withColumnIds(expression, layout))));
        columns.forEach(column -> lines.add(column.id() + " " + column.sinceVersion() + " " + column.type().text()));
        lines.add(surroundings);
        return String.join("\n", lines);
    }

    private static int versionOf(List<Expression> written) {
        if (ExpressionTraits.hasLaterCorrection(written)) {
            return VERSION + 1;
        }
        boolean mayDiffer = written.stream()
                .flatMap(ExpressionTraits::parts)
                .anyMatch(part -> part instanceof Expression.FunctionCall call ? !AS_IN_VERSION_1.contains(call.name())
                        : !(part instanceof Expression.Identifier || part instanceof Literal));
        return mayDiffer ? VERSION : 1;
    }

    /** So that summaries stay in use after a column is renamed. Where a name remains, a rename only invalidates them. */
    private static Expression withColumnIds(Expression expression, TableLayout layout) {
        if (expression instanceof Expression.FunctionCall call) {
            return new Expression.FunctionCall(call.name(), call.parameters(),
                    call.arguments().stream().map(argument -> withColumnIds(argument, layout)).toList());
        }
        TableColumn column = expression instanceof Expression.Identifier name ? layout.column(name.joined()) : null;
        return column == null ? expression : Expression.FunctionCall.of("#" + column.id());
    }

    /** What the values of the expressions depend on besides the row. */
    private String surroundingsIn(QueryContext context) {
        return expressions.stream().allMatch(Bound.Slot.class::isInstance) ? ""
                : context.serverZone().normalized().getId() + " " + CastSettings.forgivesAddresses(context);
    }

    /** Whether the expressions have the same values in the query as when parts are written. */
    boolean isValidIn(QueryContext query) {
        return surroundings.equals(surroundingsIn(query));
    }

    List<Bound> expressions() {
        return expressions;
    }

    IndexType<?> type() {
        return type;
    }

    @Override
    public String name() {
        return definition.name();
    }

    @Override
    public String signature() {
        return signature;
    }

    @Override
    public int granularity() {
        // ClickHouse ignores the number for text, and prints 100000000. One filter for so many rows would match everything.
        return definition.typeName().equals("text") ? 1 : Math.clamp(definition.granularity(), 1, Integer.MAX_VALUE);
    }

    @Override
    public List<TableColumn> columns() {
        return columns;
    }

    private List<Column> valuesOf(Block rows) {
        Evaluator evaluator = new Evaluator(new Batch(new Layout(slots),
                slots.stream().map(slot -> rows.column(slot.name())).toList(), rows.rowCount()));
        return expressions.stream().map(expression -> Columns.full(evaluator.evaluate(expression))).toList();
    }

    @Override
    public Summarizer newSummarizer() {
        IndexType.Collector collector = Allowance.leaving(_ -> 0, type::newCollector);
        return new Summarizer() {
            private boolean isKnown = true;

            @Override
            public void add(Block granule) {
                isKnown = isKnown && ValueErrors.attempt(() -> collector.add(valuesOf(granule))).orElse(false);
            }

            @Override
            public byte[] finish() {
                return !isKnown ? new byte[] {UNKNOWN} : Allowance.leaving(_ -> 0, () -> {
                    ByteWriter out = new ByteWriter(256);
                    out.u8(KNOWN);
                    collector.write(out);
                    return out.copyBytes();
                });
            }
        };
    }
}
