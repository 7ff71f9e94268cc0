package io.millrace.formats.debezium;

import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.SchemaId;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a sample of a topic's messages says about their source table: its columns, key and name, and whether the topic begins with
 * a snapshot. An instance serves one sample, on one thread.
 */
public final class ChangeSample {
    private final FormatSettings settings;
    private final ChangeReader change;
    private final List<SourceLayout> layouts = new ArrayList<>();
    private @Nullable SourceLayout first;
    private ChangePosition firstPosition = ChangePosition.START;
    private boolean beginsWithSnapshot;
    private boolean hasFirstRow;
    private boolean beginsWithLaterChange;
    private String sourceTable = "";
    private int snapshotRowCount;
    private Optional<String> tableName = Optional.empty();
    private int sureCount;
    private int valueCount;
    private boolean hasNullText;
    private List<ConnectSchema.Member> declared = List.of();

    public ChangeSample(FormatSettings formats) {
        this.settings = DebeziumDecoder.strict(formats);
        this.change = new ChangeReader(settings, false);
    }

    /**
     * Adds one message to the sample.
     *
     * @throws UserException if the message is not a change in one of Debezium's forms
     */
    public void add(KafkaMessage message, byte[] value) {
        valueCount++;
        change.read(message, value, 0, value.length);
        sureCount += change.isSurelyDebezium() ? 1 : 0;
        hasNullText |= change.isFlat() && change.row() == null && change.key() != null;
        MessageFields fields = MessageFields.of(change);
        if (change.operation() == ChangeReader.Operation.NONE || change.operation() == ChangeReader.Operation.TRUNCATE
                || fields.fields().isEmpty()) {
            return;
        }
        SourceLayout layout = new LayoutReader(change, fields, settings).layout();
        layouts.add(layout);
        declared = Optional.ofNullable(change.rowSchema()).map(ConnectSchema::members).orElse(declared);
        snapshotRowCount += change.isOfFullSnapshot() ? 1 : 0;
        if (first == null || change.position().isBefore(firstPosition)) {
            first = layout;
            firstPosition = change.position();
            beginsWithSnapshot = change.isOfFullSnapshot();
            hasFirstRow = change.isFirstOfSnapshot();
            tableName = change.tableName();
            sourceTable = change.sourceTable();
            beginsWithLaterChange = change.operation() == ChangeReader.Operation.UPDATE
                    || change.operation() == ChangeReader.Operation.DELETE;
        }
    }

    /**
     * Takes the source table's columns and key from the topic's schemas in a schema registry, for a topic that has no messages yet. Nothing
     * is added unless the value's schema is that of Debezium's envelope, which has the row before and after a change.
     */
    public void addRegistered(SchemaId valueId, Optional<SchemaId> keyId) {
        ConnectReader reader = new ConnectReader(new JsonMembers(), settings);
        ConnectSchema row = reader.schemaOf(valueId).row();
        if (row != null) {
            ConnectSchema key = keyId.map(reader::schemaOf).orElse(null);
            first = MessageFields.of(new MessageFields.Origin(row, key, List.of(),
                    key == null ? List.of() : key.members().stream().map(ConnectSchema.Member::name).toList()), false,
                    true)
                    .layout(_ -> StringType.STRING);
            valueCount++;
            sureCount++;
        }
    }

    /**
     * Whether the sample is taken to be Debezium's, which needs more than half of its messages to have a feature that only Debezium's have.
     * Flat JSON without schemas has no such feature. It is recognized if the topic is compacted and has a message whose value is the text
     * {@code null}, which is how a delete looks there.
     */
    public boolean isRecognized(boolean isCompacted) {
        return first != null && (2 * sureCount > valueCount || (isCompacted && hasNullText && first.isFlat()));
    }

    /** Returns the source table's columns and key as the oldest sampled change shows them. The result is empty if no message had a row. */
    public Optional<SourceLayout> firstLayout() {
        return Optional.ofNullable(first);
    }

    /**
     * Returns the source table's columns and key as each sampled change shows them. Without schemas the types are guessed from each
     * message's values, so they may differ for the same column.
     */
    public List<SourceLayout> layouts() {
        return List.copyOf(layouts);
    }

    /** Returns the position just before the oldest sampled change, which is where a new copy of the source table begins to read. */
    public ChangePosition start() {
        return firstPosition.asBound(false);
    }

    /**
     * Whether the oldest sampled change belongs to a full snapshot whose end will be marked. A snapshot that has sent only one row does not
     * count, because that row may have no mark for the end.
     */
    public boolean beginsInSnapshot() {
        return beginsWithSnapshot && snapshotRowCount > 1;
    }

    /**
     * Whether Debezium has marked the oldest sampled change as the first row of a snapshot. If so, its topic partition still has the
     * snapshot from its start.
     */
    public boolean beginsWithFirstRow() {
        return hasFirstRow;
    }

    /** Whether the oldest sampled change is an update or a delete, so that the source had rows before the topic began. */
    public boolean beginsWithLaterChange() {
        return beginsWithLaterChange;
    }

    /** Returns the notes with which a new mirror begins. */
    public SourceNotes notes() {
        return SourceNotes.NONE.withTable(sourceTable)
                .with(SourceNotes.Flag.IN_SNAPSHOT, beginsWithSnapshot && first != null && first.hasDocuments());
    }

    /**
    * Returns the columns that the connector does not send as the source has them, as far as the schema of the last sampled change tells. It masks or cuts
    * them, or sends their bytes as a text.
    *
    * @param hasBytes whether the source has bytes in a column
    */
    public List<String> alteredColumns(Predicate<String> hasBytes) {
        return declared.stream()
                .filter(member -> member.isMasked()
                        || (member.type().kind() == ConnectType.Kind.TEXT && hasBytes.test(member.name())))
                .map(ConnectSchema.Member::name)
                .toList();
    }

    public Optional<String> tableName() {
        return tableName;
    }
}
