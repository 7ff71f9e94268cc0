package io.millrace.sql.analysis.from;

import io.millrace.formats.infer.FormatDetection;
import io.millrace.formats.infer.SchemaInference;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Structure;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.RandomTable;
import io.millrace.sql.table.TableSource;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Table functions that take their columns as a text: {@code null}, {@code format}, {@code input} and {@code generateRandom}. */
record StructuredTables(ExpressionBinder binder, Expression.FunctionCall call) {
    private static final int DEFAULT_MAX_LENGTH = 10;
    /** In place of a format or a structure: find it in the data. */
    private static final String AUTO = "auto";

    /** Empty for other functions. */
    Optional<TableSource> table() {
        return switch (call.name().toLowerCase(Locale.ROOT)) {
            case "null" -> Optional.of(empty());
            case "format" -> Optional.of(decoded());
            case "generaterandom" -> Optional.of(random());
            case "input" -> call.name().equals("input") ? Optional.of(input()) : Optional.empty();
            default -> Optional.empty();
        };
    }

    private TableSource input() {
        Signatures.count(call.name(), call.arguments(), 1);
        return binder.scope().analyzer().resolver().input(schema(0));
    }

    private TableSource empty() {
        Signatures.count(call.name(), call.arguments(), 0, 1);
        Schema schema = call.arguments().isEmpty() ? new Schema(List.of(new Field("dummy", NumberType.UINT8)))
                : schema(0);
        return new InlineValues.Constants(call.name(), new BlockBuilder(schema, 0).build());
    }

    private TableSource decoded() {
        Signatures.count(call.name(), call.arguments(), 1, 3);
        int count = call.arguments().size();
        FormatSettings settings = binder.scope().analyzer().formatSettings();
        StringColumn column = string(count - 1);
        byte[] data = Arrays.copyOfRange(column.bytes(), column.startAt(0), column.endAt(0));
        String named = count == 1 ? AUTO : formatName();
        String format = named.equals(AUTO) ? FormatDetection.ofContent(settings, data, true) : named;
        Schema schema = count == 3 && !text(1).equals(AUTO) ? schema(1)
                : SchemaInference.ofBytes(format, settings, data, 0, data.length);
        BlockBuilder rows = new BlockBuilder(schema, 0);
        try {
            InputFormats.decoder(format, schema, settings).decode(data, 0, data.length, rows);
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the data of format()");
        }
        binder.scope().analyzer().hold(rows.sizeBytes());
        return new InlineValues.Constants(call.name(), rows.build());
    }

    private String formatName() {
        return call.arguments().getFirst() instanceof Expression.Identifier name
                && binder.scope().aliasOf(name.joined()) == null ? name.joined() : text(0);
    }

    private TableSource random() {
        Signatures.count(call.name(), call.arguments(), 0, 4);
        if (call.arguments().isEmpty()) {
            throw ExpressionBinder
                    .notSupported("generateRandom() without columns. Write generateRandom('a UInt8, b String')");
        }
        return new RandomTable(schema(0), number(1, ThreadLocalRandom.current().nextLong()), maxLength(2),
                maxLength(3));
    }

    private int maxLength(int position) {
        long length = number(position, DEFAULT_MAX_LENGTH);
        if (length < 0 || length > RandomTable.MAX_LENGTH) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Lengths must be from 0 to " + RandomTable.MAX_LENGTH + " in " + QueryLine.of(call));
        }
        return (int) length;
    }

    private long number(int position, long otherwise) {
        if (position >= call.arguments().size() || call.arguments().get(position) instanceof Literal.NullLiteral) {
            return otherwise;
        }
        return switch (ConstantValues.of(binder.bind(call.arguments().get(position)), call)) {
            case Long value -> value;
            case BigInteger value -> value.longValue();
            default -> throw badArgument(position, "integer");
        };
    }

    private Schema schema(int position) {
        return Structure.asInTable(Structure.parse(text(position), call.name(), ErrorCode.SYNTAX_ERROR),
                binder.scope().analyzer().context().settings());
    }

    private String text(int position) {
        return new Argument(StringType.STRING, string(position)).string();
    }

    private StringColumn string(int position) {
        if (binder.bind(call.arguments().get(position)) instanceof Bound.Constant constant
                && TypeTraits.plain(constant.type()) == StringType.STRING && !constant.value().isNull(0)) {
            return (StringColumn) ColumnShapes.withoutNulls(ColumnShapes.flat(constant.value()));
        }
        throw badArgument(position, "string");
    }

    private UserException badArgument(int position, String kind) {
        return new UserException(ErrorCode.BAD_ARGUMENTS,
                "Argument " + (position + 1) + " of table function " + call.name()
                        + " must be a constant " + kind + ", not " + QueryLine.of(call.arguments().get(position)));
    }
}
