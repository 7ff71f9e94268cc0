package io.millrace.formats.protobuf;

import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Reads messages of one type into columns. Owned by one thread. */
public final class ProtobufRowInput {
    private final MembersInput root;
    private final int[] unmatchedColumns;
    private @Nullable IntFunction<ColumnBuilder> bound;

    /** @throws UserException the columns do not fit the message */
    public ProtobufRowInput(Schema schema, RowMessage message, FormatSettings settings) {
        FieldMatch.Members members = new FieldMatcher(settings, false).match(schema, message.type());
        this.root = compile(new FieldMatch.Members(members.fields(), members.presences(), List.of()), settings);
        this.unmatchedColumns = members.unmatched().stream().mapToInt(ColumnSlot::index).toArray();
    }

    /** The columns that have no field. The caller fills them. Do not change the array. */
    public int[] unmatchedColumns() {
        return unmatchedColumns;
    }

    /**
     * Appends the message between the cursor and {@code endExclusive}.
     *
     * @param columns pass the same object while the builders are the same
     * @throws ParseFailure the bytes are damaged; truncate the builders
     * @throws UserException a value does not fit; truncate the builders
     */
    public void read(ProtobufWire wire, int endExclusive, IntFunction<ColumnBuilder> columns) {
        if (!columns.equals(bound)) {
            rebind(columns);
        }
        boolean isComplete = false;
        try {
            wire.limit = endExclusive;
            root.readToLimit(wire);
            root.finish(wire);
            isComplete = true;
        } finally {
            if (!isComplete) {
                bound = null; // the next bind forgets the half-read values
            }
        }
    }

    /** Lets go of the earlier builders. */
    public void rebind(IntFunction<ColumnBuilder> columns) {
        root.bind(columns);
        bound = columns;
    }

    private static MembersInput compile(FieldMatch.Members members, FormatSettings settings) {
        return new MembersInput(members, members.fields().stream().map(field -> compile(field, settings)).toList());
    }

    private static FieldInput compile(FieldMatch match, FormatSettings settings) {
        return switch (match) {
            case FieldMatch.Scalar scalar -> new ScalarInput(scalar, settings);
            case FieldMatch.Seconds seconds -> new SecondsInput(seconds, settings);
            case FieldMatch.Wrapped wrapped -> new NestedInput(wrapped, new ScalarInput(wrapped.value(), settings));
            case FieldMatch.Repeated repeated -> new RepeatedInput(repeated, settings);
            case FieldMatch.Spread spread -> new SpreadInput(spread, settings);
            case FieldMatch.Nested nested -> new NestedInput(nested, settings);
        };
    }

    private static final class RepeatedInput extends FieldInput {
        private final List<ColumnSlot> slots;
        private final ArrayColumnBuilder[] arrays;
        private final FieldInput element;

        RepeatedInput(FieldMatch.Repeated match, FormatSettings settings) {
            super(match.field());
            this.slots = match.arrays();
            this.arrays = new ArrayColumnBuilder[slots.size()];
            this.element = compile(match.element(), settings);
        }

        @Override
        void bind(IntFunction<ColumnBuilder> columns) {
            Arrays.setAll(arrays, i -> (ArrayColumnBuilder) slots.get(i).builder(columns));
            element.bind(columns);
        }

        @Override
        void read(ProtobufWire wire) {
            element.read(wire);
            element.finish(wire);
        }

        @Override
        void finish(ProtobufWire wire) {
            for (ArrayColumnBuilder array : arrays) {
                array.endRow();
            }
        }
    }

    private static final class SpreadInput extends FieldInput {
        private final ColumnSlot slot;
        private final FieldInput[] elements;
        private TupleColumnBuilder tuple;
        private int count;

        SpreadInput(FieldMatch.Spread match, FormatSettings settings) {
            super(match.field());
            this.slot = match.tuple();
            this.elements = match.elements()
                    .stream()
                    .map(element -> compile(element, settings))
                    .toArray(FieldInput[]::new);
            this.tuple = (TupleColumnBuilder) slot.type().newBuilder(0);
        }

        @Override
        void bind(IntFunction<ColumnBuilder> columns) {
            tuple = (TupleColumnBuilder) slot.builder(columns);
            for (FieldInput element : elements) {
                element.bind(columns);
            }
            count = 0;
        }

        @Override
        void read(ProtobufWire wire) {
            if (count == elements.length) {
                throw new UserException(ErrorCode.PROTOBUF_BAD_CAST,
                        "The field " + field + " has too many values for the column " + slot);
            }
            elements[count++].read(wire);
        }

        @Override
        void finish(ProtobufWire wire) {
            for (FieldInput element : elements) {
                element.finish(wire);
            }
            tuple.endRow();
            count = 0;
        }
    }

    /** Several occurrences are merged, as Protobuf requires. */
    private static final class NestedInput extends FieldInput {
        private final @Nullable ColumnSlot slot;
        private final MembersInput members;
        private final @Nullable ScalarInput wrapped;
        private @Nullable TupleColumnBuilder tuple;

        NestedInput(FieldMatch.Nested match, FormatSettings settings) {
            super(match.field());
            this.slot = match.tuple();
            this.members = compile(match.members(), settings);
            this.wrapped = null;
        }

        NestedInput(FieldMatch.Wrapped match, ScalarInput value) {
            super(match.field());
            this.slot = match.tuple();
            this.members = new MembersInput(new FieldMatch.Members(List.of(match.value()), List.of(), List.of()),
                    List.of(value));
            this.wrapped = value;
        }

        @Override
        void bind(IntFunction<ColumnBuilder> columns) {
            tuple = slot == null ? null : (TupleColumnBuilder) slot.builder(columns);
            members.bind(columns);
        }

        @Override
        void read(ProtobufWire wire) {
            if (wrapped != null) {
                wrapped.markPresent();
            }
            members.readNested(wire, tag);
        }

        @Override
        void finish(ProtobufWire wire) {
            members.finish(wire);
            if (tuple != null) {
                tuple.endRow();
            }
        }
    }
}
