package io.millrace.server.statement;

import io.millrace.formats.input.ValuesExpressionFallback;
import io.millrace.sql.execution.BlockCast;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Expressions in VALUES: finds where one ends, computes it without any column, appends it. Owned by one INSERT. */
final class ValuesExpressions implements ValuesExpressionFallback {
    private static final Schema NOTHING = new Schema(List.of());

    private final QueryContext context;

    ValuesExpressions(QueryContext context) {
        this.context = context;
    }

    @Override
    public boolean append(byte[] source, int from, int endExclusive, Field field, ColumnBuilder to) {
        Expression expression = SqlParser
                .parseExpression(new String(source, from, endExclusive - from, StandardCharsets.UTF_8));
        CompiledExpressions compiled = CompiledExpressions.compile(List.of(expression), NOTHING, () -> context);
        Column value = compiled.apply(new Block(NOTHING, List.of(), 1)).getFirst();
        if (value.isNull(0) && !field.type().isNullable()) {
            return false;
        }
        Schema given = new Schema(List.of(new Field(field.name(), compiled.fields().getFirst().type())));
        Column converted = BlockCast.byPosition(given, new Schema(List.of(field)), CastSettings.of(context))
                .apply(new Block(given, List.of(value), 1))
                .column(0);
        if (!context.setting("input_format_integer_overflow").orElse("").equals("wrap")) {
            IntegerLoss.check(given.field(0).type(), value, field, converted);
        }
        to.appendFrom(converted, 0);
        return true;
    }

    /** The comma or closing parenthesis that is not inside quotes or brackets. */
    @Override
    public int end(byte[] source, int from, int endExclusive) {
        int depth = 0;
        for (int at = from; at < endExclusive; at++) {
            switch (source[at]) {
                case '\'', '"', '`' -> at = afterQuoted(source, at, endExclusive) - 1;
                case '(', '[', '{' -> depth++;
                case ')', ']', '}' -> {
                    if (depth-- == 0) {
                        return at;
                    }
                }
                case ',' -> {
                    if (depth == 0) {
                        return at;
                    }
                }
                default -> {
                    // part of the expression
                }
            }
        }
        return endExclusive;
    }

    private static int afterQuoted(byte[] source, int quote, int endExclusive) {
        for (int at = quote + 1; at < endExclusive; at++) {
            if (source[at] == '\\') {
                at++;
            } else if (source[at] == source[quote]) {
                return at + 1;
            }
        }
        return endExclusive;
    }
}
