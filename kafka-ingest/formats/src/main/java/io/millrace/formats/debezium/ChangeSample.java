package io.millrace.formats.debezium;

import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.SchemaId;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds out what the first messages of a topic say of their source table. Used once, by one thread. */
public final class ChangeSample {
    private final FormatSettings settings;
    private final ChangeReader change;
    private final List<SourceLayout> layouts = new ArrayList<>();
    private @Nullable SourceLayout first;
    private ChangePosition firstPosition = ChangePosition.START;
    private boolean beginsWithSnapshot;
    private boolean hasFirstRow;
    private int snapshotRowCount;
    private Optional<String> tableName = Optional.empty();
    private int sureCount;
    private int valueCount;
    private boolean hasNullText;

    public ChangeSample(FormatSettings formats) {
        this.settings = DebeziumDecoder.strict(formats);
        this.change = new ChangeReader(settings, false);
    }

    /** @throws UserException the message is no change */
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
        snapshotRowCount += change.isOfFullSnapshot() ? 1 : 0;
        if (first == null || change.position().isBefore(firstPosition)) {
            first = layout;
            firstPosition = change.position();
            beginsWithSnapshot = change.isOfFullSnapshot();
            hasFirstRow = change.isFirstOfSnapshot();
            tableName = change.tableName();
        }
    }

    /** For a topic without messages: its schemas in a registry. */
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

    /** Whether most messages are Debezium's beyond doubt. Without schemas, a compacted topic has the text {@code null} for a flat delete. */
    public boolean isRecognized(boolean isCompacted) {
        return first != null && (2 * sureCount > valueCount || (isCompacted && hasNullText && first.isFlat()));
    }

    /** That of the oldest change; empty if no message has a row. */
    public Optional<SourceLayout> firstLayout() {
        return Optional.ofNullable(first);
    }

    /** Those of all changes, whose guessed types may differ. */
    public List<SourceLayout> layouts() {
        return List.copyOf(layouts);
    }

    /** The position before the oldest change. */
    public ChangePosition start() {
        return firstPosition.asBound(false);
    }

    /** Whether the oldest change is of a snapshot that will mark its end. */
    public boolean beginsInSnapshot() {
        return beginsWithSnapshot && snapshotRowCount > 1;
    }

    /** Whether the oldest change is marked as the first row of a snapshot. */
    public boolean beginsWithFirstRow() {
        return hasFirstRow;
    }

    public Optional<String> tableName() {
        return tableName;
    }
}
