package io.millrace.formats.capnproto;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** Reads messages into columns. Owned by one thread. */
public final class CapnRowInput {
    private final List<CapnStep> steps;
    private final List<TypedInput> inputs;
    private final CapnInput message;
    private final CapnPlace root = new CapnPlace();
    private final boolean isNullDefault;
    private final IntConsumer omit;

    /**
     * @param omit appends the default to the column at a position
     * @throws UserException the schema is missing, has an error or does not fit the columns
     */
    public CapnRowInput(Schema columns, FormatSettings settings, IntConsumer omit) {
        this.steps = CapnMapping.of(columns, settings, false).steps();
        this.inputs = columns.fields()
                .stream()
                .map(column -> new TypedInput(column.name(), column.type(), settings, column.type().newBuilder(0)))
                .toList();
        this.message = new CapnInput((long) settings.number(FormatSetting.FORMAT_CAPN_PROTO_MAX_MESSAGE_SIZE));
        this.isNullDefault = settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT);
        this.omit = omit;
    }

    public void bind(IntFunction<ColumnBuilder> columns) {
        for (int i = 0; i < inputs.size(); i++) {
            inputs.get(i).bind(columns.apply(i));
        }
    }

    /** Moves to the message at {@code from}, and returns where it ends. */
    public int open(byte[] bytes, int from, int endExclusive) {
        return message.open(bytes, from, endExclusive);
    }

    /** Appends the open message as a row. */
    public void read() {
        for (int i = 0; i < inputs.size(); i++) {
            TypedInput to = inputs.get(i);
            message.root(root);
            if (steps.get(i).read(message, root, to)) {
                continue;
            }
            if (isNullDefault && !to.type().isNullable()) {
                omit.accept(i);
            } else {
                to.putNull();
            }
        }
    }
}
