package io.millrace.sql.analysis.binding;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** {@code formatRow(format, value, …)}. Analysis binds it, because a format may write the names of the values. */
record RowFormatting(String format, Schema schema, FormatSettings settings, boolean keepsNewline) implements Kernel {

    static Bound bind(FunctionCall call, ExpressionBinder binder) {
        Signatures.count(call.name(), call.arguments(), 2, Integer.MAX_VALUE);
        List<Bound> arguments = binder.bindAll(call.arguments());
        Bound first = arguments.getFirst();
        String format = Signatures.constantString(call.name(),
                List.of(new Argument(first.type(), first instanceof Bound.Constant c ? c.value() : null)), 0);
        ResultNames names = new ResultNames(binder.scope(), binder.matchers());
        List<Field> fields = IntStream.range(1, arguments.size())
                .mapToObj(i -> new Field(names.of(call.arguments().get(i)),
                        TypeTraits.withoutLowCardinality(arguments.get(i).type())))
                .toList();
        RowFormatting kernel = new RowFormatting(format, Schema.ofAnswer(fields),
                binder.scope().analyzer().formatSettings(), call.name().equals("formatRow"));
        kernel.newEncoder(); // refuses an unknown format before any row comes
        if (!OutputFormats.isRowBased(format)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Function " + call.name() + " needs a format that writes row by row, not " + format);
        }
        // Two calls over the same values are the same only with the same format and names.
        String name = call.name() + "(" + format + ", " + fields.stream().map(Field::name).toList() + ")";
        return binder.calls()
                .call(ArrayCalls.definition(name, new Resolved(StringType.STRING, kernel), false),
                        arguments.subList(1, arguments.size()));
    }

    private BlockEncoder newEncoder() {
        return OutputFormats.encoder(format, schema, settings);
    }

    @Override
    public Column apply(Column[] columns, int rowCount) {
        Block rows = new Block(schema, Arrays.stream(columns).map(Columns::full).toList(), rowCount);
        return Kernels.strings(rowCount, (row, out) -> {
            int start = out.length();
            BlockEncoder encoder = newEncoder();
            encoder.begin(out);
            encoder.write(rows.slice(row, row + 1), out);
            encoder.end(OutputStatistics.NONE, out);
            if (!keepsNewline && out.length() > start && out.array()[out.length() - 1] == '\n') {
                out.truncate(out.length() - 1);
            }
        });
    }
}
