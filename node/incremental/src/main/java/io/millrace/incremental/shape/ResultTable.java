package io.millrace.incremental.shape;

import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hidden table in which a view keeps its result. It has the query's columns, and then those that {@code SELECT *} does not show. A row that
 * has left the result is replaced by one that is marked as deleted. So is a group that HAVING refuses, which keeps its state.
 */
public final class ResultTable {

    /** The {@link GroupState} of a view that has one. */
    public static final String STATE = IncrementalResults.STATE;
    public static final String DELETED = IncrementalResults.DELETED;
    public static final String VERSION = IncrementalResults.VERSION;
    public static final List<String> HIDDEN = IncrementalResults.HIDDEN;

    /** Its path has no shard, so every node has the whole result. */
    public static final DdlStatement.Engine ENGINE = new DdlStatement.Engine("ReplicatedReplacingMergeTree",
            List.of(new Literal.StringLiteral("/views/{uuid}"), new Literal.StringLiteral("{replica}"),
                    Expression.Identifier.of(VERSION), Expression.Identifier.of(DELETED)));

    private ResultTable() {}

    /** Its columns, in the order in which rounds have them. */
    public static Schema columnsOf(ViewShape shape) {
        return new Schema(Stream
                .of(shape.columns().fields().stream(),
                        shape.state().map(state -> new Field(STATE, state.type())).stream(),
                        Stream.of(new Field(DELETED, NumberType.UINT8), new Field(VERSION, NumberType.UINT64)))
                .flatMap(each -> each)
                .toList());
    }

    /** Its columns as CREATE writes them. */
    public static List<DdlStatement.ColumnDefinition> definitionsOf(ViewShape shape) {
        return Definitions.written(columnsOf(shape))
                .stream()
                .map(column -> !HIDDEN.contains(column.name()) ? column
                        : new DdlStatement.ColumnDefinition(column.name(), column.type(), null,
                                DdlStatement.DefaultKind.MATERIALIZED,
                                SqlParser.parseExpression(column.name().equals(STATE)
                                        ? defaultOf(new Field(STATE, shape.state().orElseThrow().type()))
                                        : "0"),
                                null, List.of(), null))
                .toList();
    }

    /**
     * Returns the positions of the columns by which the stored rows are sorted and replace each other.
     *
     * @throws UserException BAD_ARGUMENTS (36) if that order does not fit the query
     */
    public static List<Integer> keyOf(ViewShape shape, DdlStatement.Key orderBy) {
        List<Integer> key = orderBy.elements()
                .stream()
                .map(element -> element.expression() instanceof Expression.Identifier name
                        ? shape.columns().indexOf(name.joined())
                        : -1)
                .toList();
        if (key.contains(-1) || !key.containsAll(shape.key())
                || (shape.grouping().isPresent() && !shape.key().containsAll(key))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The ORDER BY of this INCREMENTAL view must have the columns " + listed(shape.keyNames())
                            + (shape.grouping().isPresent() ? " and no others"
                                    : ", and may have further columns of the view")
                            + ", in any order");
        }
        key.forEach(position -> ShapeAnalysis.requireExactKey(shape.columns().field(position).type(),
                "its column " + shape.columns().field(position).name()));
        return key.stream().distinct().toList();
    }

    public static String listed(List<String> columns) {
        return columns.stream().map(SqlText::identifier).collect(Collectors.joining(", ", "(", ")"));
    }

    static String defaultOf(Field field) {
        return "defaultValueOfTypeName(" + SqlText.string(field.declaredType().text()) + ")";
    }

    /** Binds the condition after IMMUTABLE WHERE. The slots begin with those of the query's columns. */
    public static Bound bind(Expression condition, ViewShape shape, List<Bound.Slot> slots, Planning planning) {
        return planning.bind(condition,
                TableDefinition.plain("", "the view", "MaterializedView", shape.columns().fields()),
                column -> slots.get(shape.columns().indexOf(column.name())));
    }

    /** @throws UserException if the condition after IMMUTABLE WHERE is none over the view's columns */
    static void checkImmutable(Expression condition, ViewShape shape, Planning planning) {
        if (SyntaxTrees.any(condition, Expression.Subquery.class::isInstance) || DictionaryUses.areIn(condition)
                || ExpressionTraits.parts(condition).anyMatch(ResultTable::readsTable)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "IMMUTABLE WHERE can read only the columns of the view, and no table or dictionary");
        }
        var _ = planning.holds(bind(condition, shape,
                shape.columns().fields().stream().map(field -> planning.slot(field.type(), field.name())).toList(),
                planning));
    }

    private static boolean readsTable(Expression part) {
        return part instanceof Expression.FunctionCall call && (call.name().startsWith("joinGet")
                || (ExpressionTraits.isMembership(call)
                        && call.arguments().getLast() instanceof Expression.Identifier));
    }
}
