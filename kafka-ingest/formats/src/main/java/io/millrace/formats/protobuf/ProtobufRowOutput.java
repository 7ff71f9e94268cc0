package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.formats.protobuf.schema.ProtoKind;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import io.millrace.values.type.decimal.DecimalType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes rows as messages of one type. Owned by one thread. */
public final class ProtobufRowOutput {
    private interface Output {
        void write(Column[] columns, int row, ByteSink out);
    }

    private final Output root;

    /** @throws UserException the columns do not fit the message */
    public ProtobufRowOutput(Schema schema, RowMessage message, FormatSettings settings) {
        this.root = members(new FieldMatcher(settings, true).match(schema, message.type()), settings);
    }

    /** The columns as {@link #write} takes them: none is constant, and the elements of all arrays start at 0. */
    public static Column[] prepare(Block block) {
        int[] rows = IntStream.range(0, block.rowCount()).toArray();
        Column[] columns = new Column[block.columns().size()];
        for (int i = 0; i < columns.length; i++) {
            Column column = Columns.full(block.column(i));
            columns[i] = column instanceof ArrayColumn || column instanceof TupleColumn
                    ? column.gather(rows, rows.length)
                    : column;
        }
        return columns;
    }

    /** Writes the fields of one row, with no length before them. */
    public void write(Column[] columns, int row, ByteSink out) {
        root.write(columns, row, out);
    }

    private static Output members(FieldMatch.Members members, FormatSettings settings) {
        return sequence(members.fields()
                .stream()
                .map(match -> match.field().isPacked() ? framed(match.field(), false, compile(match, settings))
                        : compile(match, settings)));
    }

    private static Output compile(FieldMatch match, FormatSettings settings) {
        ProtoField field = match.field();
        return switch (match) {
            case FieldMatch.Scalar scalar -> new ScalarOutput(scalar, settings)::write;
            case FieldMatch.Wrapped wrapped ->
                unlessNull(wrapped.value().slot(), framed(field, true, compile(wrapped.value(), settings)));
            case FieldMatch.Seconds seconds -> unlessNull(seconds.slot(), framed(field, true, seconds(seconds.slot())));
            case FieldMatch.Repeated repeated -> repeated(repeated.arrays(), compile(repeated.element(), settings));
            case FieldMatch.Spread spread ->
                sequence(spread.elements().stream().map(element -> compile(element, settings)));
            case FieldMatch.Nested nested ->
                framed(field, field.isRepeated() || field.isRequired(), members(nested.members(), settings));
        };
    }

    private static Output sequence(Stream<Output> parts) {
        Output[] all = parts.toArray(Output[]::new);
        return (columns, row, out) -> {
            for (Output part : all) {
                part.write(columns, row, out);
            }
        };
    }

    private static Output unlessNull(ColumnSlot slot, Output value) {
        return (columns, row, out) -> {
            if (!slot.column(columns).isNull(row)) {
                value.write(columns, row, out);
            }
        };
    }

    /** Puts a tag and a length before the body, or the tags of a group around it. */
    private static Output framed(ProtoField field, boolean keepsEmpty, Output body) {
        boolean isGroup = field.kind() == ProtoKind.GROUP;
        int number = field.number() << 3;
        return (columns, row, out) -> {
            int before = out.length();
            ProtobufWire.putTag(number | (isGroup ? ProtobufWire.GROUP_START : ProtobufWire.LENGTH), out);
            int from = isGroup ? out.length() : out.beginSized();
            body.write(columns, row, out);
            if (out.length() == from && !keepsEmpty) {
                out.truncate(before);
            } else if (isGroup) {
                ProtobufWire.putTag(number | ProtobufWire.GROUP_END, out);
            } else {
                out.endSized(from);
            }
        };
    }

    private static Output repeated(List<ColumnSlot> arrays, Output element) {
        return (columns, row, out) -> {
            ArrayColumn first = (ArrayColumn) arrays.getFirst().column(columns);
            for (int i = 1; i < arrays.size(); i++) {
                if (((ArrayColumn) arrays.get(i).column(columns)).endAt(row) != first.endAt(row)) {
                    throw new UserException(ErrorCode.PROTOBUF_BAD_CAST, "The arrays " + arrays.getFirst() + " and "
                            + arrays.get(i) + " fill one repeated field, but differ in length");
                }
            }
            for (int i = first.startAt(row); i < first.endAt(row); i++) {
                element.write(columns, i, out);
            }
        };
    }

    private static Output seconds(ColumnSlot slot) {
        long unit = Integers.powerOfTen(slot.scale());
        boolean isSigned = slot.plain().shape().isSigned();
        boolean isDuration = slot.plain() instanceof DecimalType;
        return (columns, row, out) -> {
            Column column = slot.column(columns);
            long ticks = Cells.integer(Cells.plain(column), Cells.plainRow(column, row), isSigned);
            // The nanos of a Duration have its sign. Those of a Timestamp are never negative.
            long seconds = isDuration ? ticks / unit : Math.floorDiv(ticks, unit);
            putUnlessZero(SecondsInput.SECONDS_TAG, seconds, out);
            putUnlessZero(SecondsInput.NANOS_TAG, (ticks - seconds * unit) * (SecondsInput.NANOS_PER_SECOND / unit),
                    out);
        };
    }

    private static void putUnlessZero(int tag, long value, ByteSink out) {
        if (value != 0) {
            ProtobufWire.putTag(tag, out);
            out.putVarint(value);
        }
    }
}
