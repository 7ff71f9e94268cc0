package io.millrace.formats.debezium;

import io.millrace.formats.debezium.ChangeReader.Operation;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.RowDecoder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes the changes of one Kafka table. Call {@link #nextIs} before each message. Owned by one thread. */
public final class DebeziumDecoder implements RowDecoder {
    public static final String FORMAT = "Debezium";
    public static final String USUAL_PLACEHOLDER = "__debezium_unavailable_value";

    /** What is known of like messages. */
    private static final class MessageShape {
        private final MessageFields fields;
        private final long hash;
        private final boolean hasPresentLayout;
        private @Nullable Binding binding;

        MessageShape(MessageFields fields, long hash, boolean hasPresentLayout) {
            this.fields = fields;
            this.hash = hash;
            this.hasPresentLayout = hasPresentLayout;
        }
    }

    private final FormatSettings settings;
    private final @Nullable SourceHistory history;
    private final ChangeReader change;
    private final ChangeRows rows;
    /** For rows, for deletes with a row, and for those without: these alternate in a topic. */
    private final @Nullable MessageShape[] lastShapes = new MessageShape[3];
    private @Nullable KafkaMessage message;
    private @Nullable SourceEvent awaited;

    /**
     * @param history         empty unless the table is a mirror
     * @param readsTombstones whether a tombstone deletes its row. A mirror knows that from its history
     * @throws UserException BAD_ARGUMENTS (36) if the columns do not suit the format
     */
    public DebeziumDecoder(Schema columns, Optional<SourceHistory> history, String placeholder, boolean readsTombstones,
            FormatSettings formats) {
        ChangeColumns.check(columns);
        this.settings = strict(formats);
        this.history = history.orElse(null);
        this.change = new ChangeReader(settings, history.map(known -> known.layout().isFlat()).orElse(readsTombstones));
        this.rows = new ChangeRows(change, columns, history.filter(known -> !known.key().isEmpty()).isPresent(),
                new Placeholders(placeholder), settings);
    }

    static FormatSettings strict(FormatSettings formats) {
        return formats.with(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT, "0")
                .with(FormatSetting.INPUT_FORMAT_INTEGER_OVERFLOW, "error")
                .with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, "saturate");
    }

    public static boolean isFormat(String name) {
        return name.equalsIgnoreCase(FORMAT);
    }

    /** It must stay valid during the next {@link #decode}. */
    public void nextIs(KafkaMessage next) {
        message = next;
    }

    /** Of the last message that could be read. */
    public ChangePosition position() {
        return change.position();
    }

    /** Why the last {@link #decode} has thrown a {@link DecoderUnavailableException}; empty if it had another reason. */
    public Optional<SourceEvent> awaited() {
        return Optional.ofNullable(awaited);
    }

    /** A tombstone has the length 0. */
    @Override
    public int decode(byte[] source, int from, int length, BlockBuilder target) {
        KafkaMessage kafka = Objects.requireNonNull(message, "nextIs was not called");
        awaited = null;
        if (history != null && history.isHeld()) {
            throw DecoderUnavailableException.routine("the mirror is changing its table. See system.mirrors");
        }
        change.read(kafka, source, from, from + length); // step 1
        Operation operation = change.operation();
        if (operation == Operation.NONE
                || (history != null && history.hasRemoved(change.position()))) {
            return 0;
        }
        if (operation == Operation.TRUNCATE) {
            throw history != null ? await(new SourceEvent.Truncate())
                    : new UserException(ErrorCode.INCORRECT_DATA,
                            "The source table was truncated, which only a mirror can follow");
        }
        MessageShape shape = shapeOfMessage();
        if (history != null && history.isSentAgain(change.position(), shape.hasPresentLayout)) {
            return 0;
        }
        int changesBefore = history == null ? 0 : admit(shape, history); // step 2
        Binding binding = shape.binding;
        if (binding == null || binding.target != target || binding.changesBefore != changesBefore) {
            binding = new Binding(shape.fields, history, changesBefore, target, settings); // step 3
            shape.binding = binding;
        }
        try {
            return rows.append(kafka, binding); // step 4
        } catch (ChangeRows.UnfitValueException e) {
            throw history == null ? e.error
                    : await(new SourceEvent.UnfitValue(e.column, String.valueOf(e.getMessage())));
        }
    }

    private MessageShape shapeOfMessage() {
        int kind = change.operation() != Operation.DELETE ? 0 : change.row() != null ? 1 : 2;
        MessageShape shape = lastShapes[kind];
        if (shape == null || !shape.fields.isOf(change)) {
            MessageFields fields = MessageFields.of(change);
            SourceLayout layout = new LayoutReader(change, fields, settings).layout();
            shape = new MessageShape(fields, layout.hash(), history == null
                    || (fields.fields().isEmpty() ? history.layout().key().equals(layout.key())
                            : history.layout().takes(layout)));
            lastShapes[kind] = shape;
        }
        return shape;
    }

    /** Returns how many schema changes came before the message. */
    private int admit(MessageShape shape, SourceHistory followed) {
        int count = followed.changesBefore(change.position());
        if (count < followed.changes().size()) {
            return countForOld(shape, followed.changes(), count);
        }
        if (!shape.hasPresentLayout) {
            throw await(new LayoutReader(change, shape.fields, settings).event(followed.layout()));
        }
        SourceEvent.SnapshotBound bound = change.snapshotBound();
        if (bound != null && followed.snapshotAt().isBefore(change.position().asBound(bound.isEnd()))) {
            throw await(bound);
        }
        return count;
    }

    /** For a message that is read again. Another topic partition may have had a new layout before the one in which it was seen. */
    private int countForOld(MessageShape shape, List<SourceHistory.SchemaChange> changes, int least) {
        for (int count = least; count < changes.size(); count++) {
            if (shape.fields.fields().isEmpty() || changes.get(count).formerHash() == shape.hash) {
                return count;
            }
        }
        if (shape.hasPresentLayout) {
            return changes.size();
        }
        throw new UserException(ErrorCode.INCORRECT_DATA,
                "The change is older than the mirror's last schema change, and has columns that it does not remember");
    }

    private DecoderUnavailableException await(SourceEvent event) {
        awaited = event;
        String why = event.reason() + ". See system.mirrors";
        return event instanceof SourceEvent.UnfitValue ? new DecoderUnavailableException(why, null)
                : DecoderUnavailableException.routine(why);
    }

    @Override
    public void resetErrors() {
        // it skips no row
    }

    @Override
    public long skippedRowCount() {
        return 0;
    }
}
