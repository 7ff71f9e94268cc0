package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Reads the fields of one message type. Owned by one thread. */
final class MembersInput {
    /** Larger field numbers are found by binary search. */
    private static final int MAX_TABLE_SIZE = 512;

    private final int[] numbers;
    private final FieldInput[] fields;
    private final @Nullable FieldInput[] byNumber;
    private final List<FieldMatch.Presence> presences;
    private final int[][] oneofNumbers;
    private final int[] oneofChoices;
    private final ColumnBuilder[] oneofColumns;
    private final List<ColumnSlot> unmatched;
    private final ColumnBuilder[] unmatchedColumns;

    /** @param fields the inputs of {@code members.fields()} */
    MembersInput(FieldMatch.Members members, List<FieldInput> fields) {
        this.fields = fields.toArray(FieldInput[]::new);
        this.numbers = fields.stream().mapToInt(input -> input.field.number()).toArray();
        this.byNumber = new FieldInput[Math.min(MAX_TABLE_SIZE, Arrays.stream(numbers).max().orElse(0) + 1)];
        for (int number = 0; number < byNumber.length; number++) {
            byNumber[number] = search(number);
        }
        this.presences = members.presences();
        this.oneofNumbers = presences.stream()
                .map(oneof -> oneof.fields().stream().mapToInt(ProtoField::number).sorted().toArray())
                .toArray(int[][]::new);
        this.oneofChoices = new int[presences.size()];
        this.oneofColumns = new ColumnBuilder[presences.size()];
        this.unmatched = members.unmatched();
        this.unmatchedColumns = new ColumnBuilder[unmatched.size()];
    }

    private @Nullable FieldInput search(int number) {
        int index = Arrays.binarySearch(numbers, number);
        return index < 0 ? null : fields[index];
    }

    void bind(IntFunction<ColumnBuilder> columns) {
        for (FieldInput field : fields) {
            field.bind(columns);
        }
        Arrays.fill(oneofChoices, 0);
        Arrays.setAll(oneofColumns, i -> presences.get(i).slot().builder(columns));
        Arrays.setAll(unmatchedColumns, i -> unmatched.get(i).builder(columns));
    }

    /** Reads the message or group that follows {@code tag}. */
    void readNested(ProtobufWire wire, int tag) {
        if ((tag & 7) == ProtobufWire.GROUP_START) {
            for (int inner = wire.tag(); inner != tag + 1; inner = wire.tag()) {
                readField(wire, inner);
            }
        } else {
            int outer = wire.limit;
            wire.limit = wire.lengthEnd();
            readToLimit(wire);
            wire.limit = outer;
        }
    }

    void readToLimit(ProtobufWire wire) {
        while (wire.at < wire.limit) {
            readField(wire, wire.tag());
        }
    }

    private void readField(ProtobufWire wire, int tag) {
        int number = tag >>> 3;
        FieldInput input = number < byNumber.length ? byNumber[number] : search(number);
        if (input == null) {
            wire.skip(tag, 0);
        } else if (input.tag != tag) {
            readPacked(wire, tag, input);
        } else if (input instanceof ScalarInput scalar) {
            scalar.read(wire); // the exact class, so that the call is inlined
        } else {
            input.read(wire);
        }
        for (int i = 0; i < oneofNumbers.length; i++) {
            if (Arrays.binarySearch(oneofNumbers[i], number) >= 0) {
                oneofChoices[i] = number;
            }
        }
    }

    private static void readPacked(ProtobufWire wire, int tag, FieldInput input) {
        if ((tag & 7) != ProtobufWire.LENGTH || !input.field.isRepeated() || !input.field.kind().isPackable()) {
            throw wire.wrongType(tag, input.field);
        }
        int outer = wire.limit;
        wire.limit = wire.lengthEnd();
        while (wire.at < wire.limit) {
            input.read(wire);
        }
        wire.limit = outer;
    }

    void finish(ProtobufWire wire) {
        for (FieldInput input : fields) {
            if (input instanceof ScalarInput scalar) {
                scalar.finish(wire);
            } else {
                input.finish(wire);
            }
        }
        for (int i = 0; i < oneofColumns.length; i++) {
            Append.bits(oneofColumns[i], oneofChoices[i]);
            oneofChoices[i] = 0;
        }
        for (ColumnBuilder column : unmatchedColumns) {
            column.appendDefault();
        }
    }
}
