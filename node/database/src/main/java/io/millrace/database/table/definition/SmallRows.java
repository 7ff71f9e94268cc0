package io.millrace.database.table.definition;

import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.Takes;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Builds the queries, blocks and streams that tables and statements need. */
public final class SmallRows {
    /** One row without columns, on which constant expressions are computed. */
    public static final Block ONE_ROW = new Block(new Schema(List.of()), List.of(), 1);

    private SmallRows() {}

    public static Query select(List<Expression> columns, FromItem from, @Nullable Expression where) {
        return new Query.Select(List.of(), false, columns, from, null, where, null, null, List.of(), null, null, null,
                List.of());
    }

    /** To exactly that type. CAST would leave a time in its own zone if the type names none. */
    public static Expression cast(Expression value, DataType type) {
        return Takes.INSTANT.test(TypeTraits.plain(type))
                ? Expression.FunctionCall.of("_CAST", value, new Literal.StringLiteral(type.text()))
                : new Expression.Cast(value, SqlParser.parseType(type.text()));
    }

    /** One row with the value of an expression that reads no column. */
    public static Column constant(Expression value, DataType type, Supplier<QueryContext> contexts) {
        return CompiledExpressions.compile(List.of(value), List.of(type), ONE_ROW.schema(), contexts)
                .apply(ONE_ROW)
                .getFirst();
    }

    /** A copy in which the given rows, in rising order, have other values. Built anew, so that no dictionary or NULL keeps an old one. */
    public static Column replace(Column old, DataType type, int[] rows, Column values) {
        int rowCount = old.rowCount();
        ColumnBuilder builder = type.newBuilder(rowCount);
        int next = 0;
        for (int row = 0; row < rowCount; row++) {
            if (next < rows.length && rows[next] == row) {
                builder.appendFrom(values, next++);
            } else {
                builder.appendFrom(old, row);
            }
        }
        return builder.build();
    }

    public static Schema schema(Schema all, List<String> names) {
        return new Schema(names.stream().map(all::field).toList());
    }

    public static Block pick(Block block, Schema wanted) {
        return new Block(wanted, wanted.fields().stream().map(field -> block.column(field.name())).toList(),
                block.rowCount());
    }

    public static Block pick(Block block, List<String> names) {
        return pick(block, schema(block.schema(), names));
    }

    public static Block filter(Block block, IntPredicate isKept) {
        int[] kept = IntStream.range(0, block.rowCount()).filter(isKept).toArray();
        return kept.length == block.rowCount() ? block : block.gather(kept, kept.length);
    }

    /** Takes ownership of the source. */
    public static BlockStream map(BlockStream source, Schema schema, UnaryOperator<Block> change) {
        return BlockStream.of(schema, () -> Optional.ofNullable(source.next()).map(change).orElse(null), source::close);
    }
}
