package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.MixedSigns;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Structure;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;

/** The table function {@code values(['a UInt8, b String',] (1, 'x'), (2, 'y'))}: constants as a table. */
final class InlineValues {
    private final Analyzer analyzer;
    private final ExpressionBinder binder;

    InlineValues(Analyzer analyzer, ExpressionBinder binder) {
        this.analyzer = analyzer;
        this.binder = binder;
    }

    TableSource table(Expression.FunctionCall call) {
        List<Expression> arguments = call.arguments();
        boolean structured = arguments.size() > 1 && arguments.getFirst() instanceof Literal.StringLiteral s
                && s.value()
                        .trim()
                        .indexOf(' ') > 0;
        List<List<Bound>> rows = new ArrayList<>();
        for (Expression row : structured ? arguments.subList(1, arguments.size()) : arguments) {
            rows.add(binder.bindAll(row instanceof Expression.TupleExpression t ? t.elements() : List.of(row)));
        }
        if (rows.isEmpty()) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Table function 'values' requires 1 or more arguments");
        }
        List<Field> fields = structured
                ? Structure.asInTable(Structure.parse(((Literal.StringLiteral) arguments.getFirst()).value(), "values",
                        ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE), analyzer.context().settings()).fields()
                : inferred(rows);
        if (fields.size() == 1 && TypeTraits.plain(fields.getFirst().type()) instanceof TupleType) {
            // The parentheses were those of the one value, not of a row.
            rows.replaceAll(row -> row.size() == 1 ? row : List.of(binder.calls().call("tuple", row)));
        }
        return new Constants("values", new Block(new Schema(fields), columns(fields, rows), rows.size()));
    }

    private List<Field> inferred(List<List<Bound>> rows) {
        List<Field> fields = new ArrayList<>();
        int width = rows.getFirst().size();
        for (int c = 0; c < width; c++) {
            int at = c;
            List<Bound> values = rows.stream().filter(r -> r.size() == width).map(r -> r.get(at)).toList();
            List<DataType> types = MixedSigns.aligned(values, analyzer).stream().map(Bound::type).toList();
            fields.add(new Field("c" + (c + 1), Supertype.of(types)));
        }
        return fields;
    }

    private List<Column> columns(List<Field> fields, List<List<Bound>> rows) {
        List<Column> columns = new ArrayList<>();
        for (int c = 0; c < fields.size(); c++) {
            ColumnBuilder out = fields.get(c).type().newBuilder(rows.size());
            for (List<Bound> row : rows) {
                if (row.size() != fields.size()
                        || !(analyzer.cast(row.get(c), fields.get(c).type()) instanceof Bound.Constant value)) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "Table function values takes rows of " + fields.size()
                                    + " constants each");
                }
                out.appendFrom(value.value(), 0);
            }
            columns.add(out.build());
        }
        return columns;
    }

    record Constants(String function, Block block) implements TableSource {
        @Override
        public TableDefinition definition() {
            return TableDefinition.plain("_table_function", function, "Values", block.schema().fields());
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            return BlockStream.scanning(List.of(block), request, context);
        }
    }
}
