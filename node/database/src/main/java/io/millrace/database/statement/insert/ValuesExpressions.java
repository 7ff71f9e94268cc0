package io.millrace.database.statement.insert;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.formats.input.ValuesExpressionFallback;
import io.millrace.sql.execution.BlockCast;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.VariantCasts;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.tuple.TupleType;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Expressions in VALUES: finds where one ends, computes it without any column, appends it. Owned by one INSERT. */
record ValuesExpressions(QueryContext context, FormatSettings formats) implements ValuesExpressionFallback {

    ValuesExpressions(QueryContext context) {
        this(context, context.settings().formats(FormatSettings.defaults(context.serverZone())));
    }

    @Override
    public boolean append(byte[] source, int from, int endExclusive, Field field, ColumnBuilder to) {
        Expression expression = SqlParser
                .parseExpression(new String(source, from, endExclusive - from, StandardCharsets.UTF_8));
        CompiledExpressions compiled = CompiledExpressions.compileWithDictionaries(List.of(expression), null,
                SmallRows.ONE_ROW.schema(),
                () -> context);
        Column value = compiled.apply(SmallRows.ONE_ROW).getFirst();
        if (value.isNull(0) && !field.type().isNullable()) {
            return false;
        }
        DataType type = compiled.fields().getFirst().type();
        if (context.settings().isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT)) {
            appendWithDefaults(type, Columns.full(value), field, to);
        } else {
            appendConverted(type, value, field, to);
        }
        return true;
    }

    /** Takes arrays, tuples and maps apart where they may hold NULL, which becomes the default of its place. */
    private void appendWithDefaults(DataType type, Column value, Field field, ColumnBuilder to) {
        boolean mayHoldNull = TypeTraits.contains(type, DataType::isNullable);
        List<DataType> inner = field.type().innerTypes();
        if (value.isNull(0)) {
            to.appendDefault();
        } else if (mayHoldNull && value instanceof ArrayColumn array && to instanceof ArrayColumnBuilder rows) {
            Field element = new Field(field.name(), inner.getFirst());
            for (int e = array.startAt(0); e < array.endAt(0); e++) {
                appendWithDefaults(type.innerTypes().getFirst(), array.elements().slice(e, e + 1), element,
                        rows.elements());
            }
            rows.endRow();
        } else if (mayHoldNull && type instanceof TupleType tuple && !tuple.hasNames()
                && tuple.elements().size() == inner.size() && to instanceof TupleColumnBuilder rows) {
            for (int i = 0; i < inner.size(); i++) {
                appendWithDefaults(tuple.elements().get(i), ((TupleColumn) value).elements().get(i),
                        new Field(field.name(), inner.get(i)), rows.elements().get(i));
            }
            rows.endRow();
        } else {
            appendConverted(type, value, field, to);
        }
    }

    private void appendConverted(DataType type, Column value, Field field, ColumnBuilder to) {
        if (field.type() instanceof VariantType variant) {
            to.appendFrom(VariantCasts.ofConstant(type, Columns.full(value), variant, context.serverZone()), 0);
            return;
        }
        Schema given = new Schema(List.of(new Field(field.name(), type)));
        Column converted = BlockCast.byPosition(given, new Schema(List.of(field)), CastSettings.of(context))
                .apply(new Block(given, List.of(value), 1))
                .column(0);
        new ValueLoss(field, formats).check(type, value, converted);
        to.appendFrom(converted, 0);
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
