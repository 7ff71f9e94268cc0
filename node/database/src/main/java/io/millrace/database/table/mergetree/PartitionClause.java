package io.millrace.database.table.mergetree;

import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.Trait;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.table.PartitionIds;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.tuple.TupleType;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the table partition that a PARTITION clause names. A number or date that does not fit is refused, not wrapped. */
public final class PartitionClause {

    private static final Expression VALUE = Expression.Identifier.of("value");
    private static final Pattern WHOLE = Pattern.compile("[-+]?\\d{1,80}");
    private static final int DATE_LENGTH = "2000-01-01".length();

    private final List<DataType> types;
    private final QueryContext context;

    /** @param context of the statement that has the clause */
    public PartitionClause(MergeTreeDefinition table, QueryContext context) {
        this.context = context;
        this.types = CompiledExpressions.compile(table.partitionKey(), table.layout().schema(), () -> context)
                .fields()
                .stream()
                .map(field -> TypeTraits.withoutLowCardinality(field.type()))
                .toList();
    }

    /**
     * The partition id; empty for ALL. The partition need not exist.
     *
     * @throws UserException the clause does not fit the partition key
     */
    public Optional<String> id(DdlStatement.PartitionChoice choice) {
        return switch (choice) {
            case DdlStatement.PartitionChoice.All _ -> Optional.empty();
            case DdlStatement.PartitionChoice.ById(String id) -> {
                if (!id.matches("[-a-zA-Z0-9]+")) {
                    throw new UserException(ErrorCode.INVALID_PARTITION_VALUE,
                            "'" + id + "' is not a partition id; see partition_id in system.parts");
                }
                yield Optional.of(id);
            }
            case DdlStatement.PartitionChoice.ByValue(Expression value) -> Optional.of(idOf(value));
        };
    }

    private String idOf(Expression written) {
        List<Expression> elements = elements(written);
        if (elements.size() != types.size()) {
            throw new UserException(ErrorCode.INVALID_PARTITION_VALUE, "PARTITION " + SqlText.format(written) + " has "
                    + elements.size() + " values, but the partition key has " + types.size());
        }
        List<Column> values = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            values.add(convert(elements.get(i), types.get(i)));
        }
        return PartitionIds.assign(types, values, 1).ids().getFirst();
    }

    private List<Expression> elements(Expression written) {
        return switch (written) {
            case Expression.TupleExpression tuple -> tuple.elements();
            case Expression.FunctionCall call when call.name().equals("tuple") -> call.arguments();
            case Literal _,Expression.ArrayExpression _,Expression.Cast _,Expression.QueryParameter _ ->
                typeOf(constant(written)) instanceof TupleType tuple
                        ? IntStream.rangeClosed(1, tuple.innerTypes().size())
                                .mapToObj(i -> call("tupleElement", written, Literal.IntegerLiteral.of(i)))
                                .toList()
                        : List.of(written);
            default -> throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: PARTITION takes a literal or a tuple. Write tuple(" + SqlText.format(written) + ")");
        };
    }

    private Column convert(Expression written, DataType type) {
        Block value = constant(written);
        DataType from = typeOf(value);
        if (value.column(0).isNull(0) || from.innerTypes().isEmpty() != type.innerTypes().isEmpty()) {
            throw misfit(ErrorCode.TYPE_MISMATCH, written, type);
        }
        Expression cast = new Expression.Cast(VALUE, SqlParser.parseType(type.text()));
        boolean isDate = type instanceof DateType;
        boolean isExact;
        if (from instanceof StringType) {
            String text = text(VALUE, value);
            boolean isWhole = type.isWholeNumber();
            if (isWhole ? !WHOLE.matcher(text).matches() : isDate && text.length() > DATE_LENGTH) {
                throw misfit(ErrorCode.TYPE_MISMATCH, written, type);
            }
            isExact = isDate ? digitsOf(text).equals(digitsOf(text(cast, value)))
                    : !isWhole || new BigInteger(text).toString().equals(text(cast, value));
        } else {
            Expression result = isDate && from instanceof NumberType ? call("toInt64", cast) : cast;
            isExact = type instanceof StringType
                    || text(call("toUInt8", call("equals", result, VALUE)), value).equals("1");
        }
        if (!isExact) {
            throw misfit(ErrorCode.ARGUMENT_OUT_OF_BOUND, written, type);
        }
        return evaluate(cast, value).column(0);
    }

    /** A date as YYYYMMDD. */
    private static String digitsOf(String date) {
        return date.replaceAll("\\b\\d\\b", "0$0").replaceAll("\\D", "");
    }

    private static UserException misfit(ErrorCode code, Expression written, DataType type) {
        return new UserException(code,
                "Partition value " + SqlText.format(written) + " is not a value of type " + type.text());
    }

    private Block constant(Expression expression) {
        ExpressionTraits.find(expression, Trait.VOLATILE).ifPresent(call -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A partition value must be constant, but it calls " + call.name());
        });
        return evaluate(expression, SmallRows.ONE_ROW);
    }

    /** One row with the column {@link #VALUE}. */
    private Block evaluate(Expression expression, Block row) {
        CompiledExpressions compiled = CompiledExpressions.compile(List.of(expression), row.schema(), () -> context);
        return new Block(new Schema(List.of(new Field("value", compiled.fields().getFirst().type()))),
                compiled.apply(row), 1);
    }

    private String text(Expression expression, Block row) {
        StringColumn text = (StringColumn) evaluate(new Expression.Cast(expression, SqlParser.parseType("String")), row)
                .column(0);
        return new String(text.bytes(), text.startAt(0), text.lengthAt(0), StandardCharsets.UTF_8);
    }

    private static DataType typeOf(Block value) {
        DataType type = TypeTraits.withoutLowCardinality(value.schema().field(0).type());
        return type instanceof NullableType nullable ? nullable.inner() : type;
    }

    private static Expression call(String function, Expression... arguments) {
        return Expression.FunctionCall.of(function, arguments);
    }
}
