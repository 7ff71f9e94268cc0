package io.millrace.formats.debezium;

import io.millrace.formats.debezium.ChangeReader.Operation;
import io.millrace.formats.debezium.SourceEvent.SnapshotBound.Mark;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.RowDecoder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Decodes Debezium's messages into the rows of one Kafka table. A change also needs the key, headers and offset of its message, so call
 * {@link #nextIs} before each {@link #decode}. It belongs to one thread.
 */
public final class DebeziumDecoder implements RowDecoder {
    public static final String FORMAT = "Debezium";
    public static final String USUAL_PLACEHOLDER = "__debezium_unavailable_value";

    /**
     * What the decoder has worked out for messages with one set of fields, kept so that it is not computed for each message: the hash of
     * their column names and types, whether those columns are the ones that the source table is known to have now, and which field fills
     * which column.
     */
    private static final class MessageShape {
        private final MessageFields fields;
        private final long hash;
        private final boolean hasPresentLayout;
        private final boolean isOfSnapshot;
        private @Nullable Binding binding;

        MessageShape(MessageFields fields, long hash, boolean hasPresentLayout, boolean isOfSnapshot) {
            this.isOfSnapshot = isOfSnapshot;
            this.fields = fields;
            this.hash = hash;
            this.hasPresentLayout = hasPresentLayout;
        }
    }

    private final FormatSettings settings;
    private final @Nullable SourceHistory history;
    private final ChangeReader change;
    private final ChangeRows rows;
    /**
     * Caches the fields of the last message, and their mapping to columns, for each of three kinds of message: inserts and updates, deletes
     * with a row, and deletes with only a key. These kinds alternate in a topic and have different fields, so a single cache entry would be
     * replaced all the time.
     */
    private final @Nullable MessageShape[] lastShapes = new MessageShape[3];
    private @Nullable KafkaMessage message;
    private @Nullable SourceEvent awaited;
    /** The source table of the last message, and its number if the history has notes. */
    private @Nullable String sourceTable;
    private OptionalInt tableNumber = OptionalInt.empty();

    /**
     * Creates a decoder for a Kafka table with these columns.
     *
     * @param history the schema changes, TRUNCATEs and snapshots of the source table that have been handled so far; empty unless the Kafka
     *     table feeds a mirror, which is a table that is kept equal to the source table
     * @param placeholder the text that the connector sends in place of a large value that has not changed
     * @param readsTombstones whether a message without a value deletes its row. A mirror ignores this, and knows it from its history
     * @throws UserException BAD_ARGUMENTS (36) if a {@code _cdc_} column has a wrong type, or a mirror lacks one that it needs
     */
    public DebeziumDecoder(Schema columns, Optional<SourceHistory> history, String placeholder, boolean readsTombstones,
            FormatSettings formats) {
        ChangeColumns.check(columns);
        this.settings = strict(formats);
        this.history = history.orElse(null);
        this.change = new ChangeReader(settings, history.map(known -> known.layout().isFlat()).orElse(readsTombstones));
        this.rows = new ChangeRows(change, columns,
                history.filter(known -> !known.key().isEmpty() && !known.isHeld()).isPresent(),
                history.filter(known -> known.noted().has(SourceNotes.Flag.ONE_PARTITION)).isPresent(),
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

    /**
     * Sets the Kafka message whose value the next {@link #decode} gets. The message is not copied, so it must stay valid until that call
     * returns.
     */
    public void nextIs(KafkaMessage next) {
        message = next;
    }

    /**
     * Returns where the last message that could be parsed stands in the order of the source table's changes. That includes a message for
     * which {@link #decode} then threw, because the message cannot be stored until the table has been changed.
     */
    public ChangePosition position() {
        return change.position();
    }

    /**
     * Returns the event of the source, such as a schema change, for which the last {@link #decode} has thrown a {@link
     * DecoderUnavailableException}. The result is empty if that call did not throw, or threw for another reason.
     */
    public Optional<SourceEvent> awaited() {
        return Optional.ofNullable(awaited);
    }

    /**
     * Decodes the value of the message that was given to {@link #nextIs}, and returns the number of rows that it has appended. A tombstone
     * is passed with the length 0.
     */
    @Override
    public int decode(byte[] source, int from, int length, BlockBuilder target) {
        KafkaMessage kafka = Objects.requireNonNull(message, "nextIs was not called");
        awaited = null;
        if (history != null && history.isHeld()) {
            throw DecoderUnavailableException.routine("the mirror is changing its table. See system.mirrors");
        }
        // Step 1: parse the key and the value of the message.
        change.read(kafka, source, from, from + length);
        Operation operation = change.operation();
        if (operation == Operation.NONE
                || (history != null && history.hasRemoved(change.position()))) {
            return 0;
        }
        SourceNotes notes = history == null ? null : history.notes();
        if (notes != null) {
            takeNote(notes);
            if (notes.hasRemoved(tableNumber.orElseThrow(), change.position())) {
                return 0;
            }
        }
        if (change.lacksDocument()) {
            if (notes == null) {
                throw ChangeReader.missingDocument();
            }
            return 0; // The delete of the document follows.
        }
        if (operation == Operation.TRUNCATE) {

            throw history != null ? await(new SourceEvent.Truncate(tableNumber.orElse(0)))
                    : new UserException(ErrorCode.INCORRECT_DATA,
                            "The source table was truncated, which only a mirror can follow");
        }
        MessageShape shape = shapeOfMessage();
        if (history != null && history.isSentAgain(change.position(), shape.hasPresentLayout)) {
            return 0;
        }
        // Step 2: throw if the table must be changed before this message can be read, and else count the schema changes before it.
        int changesBefore = history == null ? 0 : admit(shape, history);
        Binding binding = shape.binding;
        if (binding == null || binding.target != target || binding.changesBefore != changesBefore) {
            // Step 3: work out anew which field of the message fills which column.
            binding = new Binding(shape.fields, history, changesBefore, target, settings);
            shape.binding = binding;
        }
        try {
            // Step 4: convert the values, and append them to the block.
            return rows.append(kafka, binding, tableNumber);
        } catch (ChangeRows.UnfitValueException e) {
            if (notes != null && hasNullInKey(e.column)) {
                throw notes.has(SourceNotes.Flag.SETS_NULL_KEYS_ASIDE)
                        ? new UserException(ErrorCode.INCORRECT_DATA,
                                "The change has NULL in column " + e.column + " of its key")
                        : await(new SourceEvent.NullKey(e.column));
            }
            throw history == null ? e.error
                    : await(new SourceEvent.UnfitValue(e.column, String.valueOf(e.getMessage())));
        }
    }

    private boolean hasNullInKey(String column) {
        JsonMembers key = change.key();
        return key != null && key.names().contains(column) && key.kind(key.names().indexOf(column)) == JsonKind.NULL;
    }

    /** @throws DecoderUnavailableException if the current message shows something that the notes lack */
    private void takeNote(SourceNotes notes) {
        SourceNotes next = notes;
        String table = change.sourceTable();
        if (!table.equals(sourceTable)) {
            next = notes.withTable(table);
            tableNumber = OptionalInt.of(notes.numberOf(table));
        }
        if (change.operation() == Operation.UPDATE && change.isDocument()) {
            next = next.afterUpdate(!change.lacksDocument());
        }
        if (!next.equals(notes)) {
            sourceTable = null;
            throw await(new SourceEvent.NewNotes(next));
        }
        sourceTable = table;
    }

    private MessageShape shapeOfMessage() {
        int kind = change.operation() != Operation.DELETE ? 0 : change.row() != null ? 1 : 2;
        MessageShape shape = lastShapes[kind];
        boolean isOfSnapshot = change.isOfFullSnapshot();
        if (shape == null || !shape.fields.isOf(change) || shape.isOfSnapshot != isOfSnapshot) {
            MessageFields fields = MessageFields.of(change);
            SourceLayout sent = new LayoutReader(change, fields, settings).layout();
            SourceLayout layout = history == null ? sent : history.completed(sent, isOfSnapshot);
            shape = new MessageShape(fields, layout.hash(), history == null
                    || (fields.fields().isEmpty() ? history.layout().key().equals(layout.key())
                            : history.layout().takes(layout)),
                    isOfSnapshot);
            lastShapes[kind] = shape;
        }
        return shape;
    }

    /**
     * Checks that the copy of the source table (the mirror) can take the current message as it is now, and returns how many of the source's
     * recorded schema changes came before the message.
     *
     * @throws DecoderUnavailableException if the mirror must first adapt to other columns or another key, or record the start or end of a
     *     snapshot
     */
    private int admit(MessageShape shape, SourceHistory followed) {
        int count = followed.changesBefore(change.position());
        if (count < followed.changes().size()) {
            return countForOld(shape, followed.changes(), count);
        }
        if (!shape.hasPresentLayout) {
            SourceEvent.NewLayout sent = new LayoutReader(change, shape.fields, settings).event(followed.layout());
            throw await(
                    new SourceEvent.NewLayout(followed.completed(sent.layout(), shape.isOfSnapshot), sent.defaults()));
        }
        SourceEvent.SnapshotBound bound = snapshotBound(followed);
        if (bound != null && followed.snapshotAt().isBefore(bound.at(change.position()))) {
            throw await(bound);
        }
        return count;
    }

    /** MongoDB's connector marks only the last document of its last collection. So there the kind of the messages tells a start and an end. */
    private SourceEvent.@Nullable SnapshotBound snapshotBound(SourceHistory followed) {
        if (followed.notes() != null && change.isDocument()
                && change.isOfFullSnapshot() != followed.notes().has(SourceNotes.Flag.IN_SNAPSHOT)) {
            return new SourceEvent.SnapshotBound(change.isOfFullSnapshot() ? Mark.FIRST : Mark.AFTER);
        }
        return change.snapshotBound();
    }

    /**
     * Returns how many of the source's schema changes came before a message that is older than the last of them, as when a topic is read
     * again. Comparing the message's position with theirs gives only the lower bound {@code least}, because another topic partition may
     * have had the new columns before the message at which a schema change was recorded. So the hash of the message's columns is compared
     * with the hash from before each schema change.
     */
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
        // This decoder never skips a row, so it has no errors to reset.
    }

    @Override
    public long skippedRowCount() {
        return 0;
    }
}
