package io.millrace.formats.debezium;

import io.millrace.formats.debezium.ChangeReader.Operation;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Appends the change that a {@link ChangeReader} has just read to a block, with its {@code _cdc_} columns (step 4 in {@code package-info}).
 * It belongs to the decoder's thread.
 */
final class ChangeRows {
    private static final String OLD_KEY = "__debezium.oldkey";
    private static final String NEW_KEY = "__debezium.newkey";

    /**
     * Thrown when a value of a change cannot be stored in its column. It names the column, so that the user can be asked which other type
     * the column should get.
     */
    static final class UnfitValueException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final String column;
        final UserException error;

        UnfitValueException(String column, UserException error) {
            super(error.getMessage(), error, false, false);
            this.column = column;
            this.error = error;
        }
    }

    private final ChangeReader change;
    private final Placeholders placeholders;
    private final ConnectReader oldKeys;
    private final DeletedValues deletedValues;
    /** The number of the current change's source table; empty unless the table is a mirror with {@link SourceNotes}. */
    private OptionalInt table = OptionalInt.empty();
    /**
     * Whether the rows go to a table that keeps the latest version of each source row, by key (a mirror with a key). If so, a delete
     * becomes a row that has only the key, and a large value that Debezium has replaced by a placeholder is later taken from the previous
     * version. If not, a delete keeps the values that its message has, and a placeholder in an insert or update is an error.
     */
    private final boolean hasLookup;
    /** Whether offsets order all changes. Otherwise a key may move to another topic partition, so they count first only where places can mislead. */
    private final boolean hasOnePartition;
    private final int versionAt;
    private final int deletedAt;
    private final int operationAt;
    private final int omittedAt;
    private final byte[] scratch = new byte[ChangePosition.VERSION_BYTES];
    private final List<String> omitted = new ArrayList<>();

    ChangeRows(ChangeReader change, Schema columns, boolean isKeyedMirror, boolean hasOnePartition,
            Placeholders placeholders,
            FormatSettings settings) {
        this.change = change;
        this.placeholders = placeholders;
        this.oldKeys = new ConnectReader(new JsonMembers(), settings);
        this.deletedValues = new DeletedValues(change, placeholders, settings);
        this.versionAt = columns.indexOf(ChangeColumns.VERSION);
        this.deletedAt = columns.indexOf(ChangeColumns.DELETED);
        this.operationAt = columns.indexOf(ChangeColumns.OPERATION);
        this.omittedAt = columns.indexOf(ChangeColumns.OMITTED);
        this.hasLookup = isKeyedMirror;
        this.hasOnePartition = hasOnePartition;
        if (isKeyedMirror && (versionAt < 0 || deletedAt < 0 || omittedAt < 0)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The Kafka table of a mirror needs the columns "
                    + List.of(ChangeColumns.VERSION, ChangeColumns.DELETED, ChangeColumns.OMITTED));
        }
    }

    /**
     * Appends the change that was just read to the block of rows that {@code binding} writes to, and returns the number of rows appended.
     * That is 1, or 2 if the source row has got a new key and the message leaves out some of its values. In that case a row that names the
     * old key comes first, so that those values can be found under the old key.
     */
    int append(KafkaMessage message, Binding binding, OptionalInt sourceTable) {
        table = sourceTable;
        omitted.clear();
        if (change.operation() == Operation.DELETE) {
            appendDelete(message, binding);
            return 1;
        }
        boolean hasMoved = hasLookup && change.operation() == Operation.CREATE && hasPlaceholder(binding)
                && appendOldKey(message, binding);
        for (Binding.Source source : binding.sources) {
            MessageFields.MessageField field = source.field;
            JsonMembers holder = field == null ? null : field.holder(change);
            if (field != null && holder != null && isPlaceholder(source, holder, field.member())) {
                omit(source);
            } else {
                put(source, holder, field == null ? JsonMembers.ABSENT : field.member());
            }
        }
        endRow(change.operation(), binding.target);
        return hasMoved ? 2 : 1;
    }

    private static void put(Binding.Source source, @Nullable JsonMembers holder, int member) {
        try {
            if (holder == null) {
                source.putAbsent();
            } else {
                source.put(holder, member);
            }
        } catch (UserException e) {
            throw new UnfitValueException(source.column.name(), e);
        }
    }

    /**
     * Whether a value is Debezium's placeholder for a large value that an update did not touch. A snapshot always sends whole rows, and a
     * key is always sent, so in those the same text is the source's real value.
     */
    private boolean isPlaceholder(Binding.Source source, JsonMembers holder, int member) {
        return placeholders.isAt(holder, member) && change.operation() != Operation.SNAPSHOT && !source.isKey;
    }

    private boolean hasPlaceholder(Binding binding) {
        for (Binding.Source source : binding.sources) {
            JsonMembers holder = source.field == null ? null : source.field.holder(change);
            if (source.field != null && holder != null && isPlaceholder(source, holder, source.field.member())) {
                return true;
            }
        }
        return false;
    }

    private void omit(Binding.Source source) {
        if (!hasLookup) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The change has a placeholder for column "
                    + source.column.name() + ", and this table cannot look up the value."
                    + " Give the source table REPLICA IDENTITY FULL");
        }
        omitted.add(source.column.name());
        source.builder.appendDefault();
    }

    /**
     * Appends the row that records a delete. Debezium sends a change of key as a delete and an insert, and the insert may leave out large
     * values. So the row for such a delete lists its other columns as omitted, and is later filled with the deleted row's last values, from
     * which the insert takes what it lacks.
     */
    private void appendDelete(KafkaMessage message, Binding binding) {
        if (deletedAt < 0 && operationAt < 0) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "A delete needs the column " + ChangeColumns.DELETED
                    + " UInt8 or " + ChangeColumns.OPERATION + " String, which the table does not have");
        }
        boolean keepsValues = hasLookup && message.header(NEW_KEY) != null;
        for (Binding.Source source : binding.sources) {
            MessageFields.MessageField field = source.keyField != null ? source.keyField : source.field;
            JsonMembers holder = field == null ? null : field.holder(change);
            if (hasLookup && source.isKey) {
                requireKey(source, field);
            }
            if (field != null && holder != null && (source.isKey || (!hasLookup
                    && holder.kind(field.member()) != JsonKind.NULL && !placeholders.isAt(holder, field.member())))) {
                put(source, holder, field.member());
            } else if (keepsValues) {
                omit(source);
            } else {
                source.builder.appendDefault();
            }
        }
        if (hasLookup && table.isPresent()) {
            deletedValues.addTo(omitted, binding);
        }
        endRow(Operation.DELETE, binding.target);
    }

    /**
     * Throws unless a delete has a reliable value for this column of the table's key. If the Kafka message has a key, the value must come
     * from there, because the other fields of a deleted row may be filled with zeros.
     */
    private void requireKey(Binding.Source source, MessageFields.@Nullable MessageField field) {
        if (field == null || field.holder(change) == null || (change.key() != null && !field.isInKey())) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The delete does not have column " + source.column.name() + " of the table's key");
        }
    }

    /**
     * Appends a row, flagged as deleted, with the key that the current row had before, if a header of the message names that key. The
     * values that the message leaves out are later looked up under this old key. Returns false, and appends nothing, if there is no such
     * header.
     */
    private boolean appendOldKey(KafkaMessage message, Binding binding) {
        byte[] header = message.header(OLD_KEY);
        try {
            if (header == null || !oldKeys.readJson(header, 0, header.length)) {
                return false;
            }
        } catch (ParseFailure e) {
            throw e.with("(while reading the header " + OLD_KEY + ")").toUser();
        }
        JsonMembers oldKey = oldKeys.members();
        omitted.add(ChangeColumns.MOVES_TO_NEXT);
        for (Binding.Source source : binding.sources) {
            int member = source.keyField == null ? JsonMembers.ABSENT : oldKey.names().indexOf(source.keyField.name());
            if (!source.isKey) {
                source.builder.appendDefault();
            } else if (member == JsonMembers.ABSENT) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "The header " + OLD_KEY + " does not have column " + source.column.name());
            } else {
                put(source, oldKey, member);
            }
        }
        endRow(Operation.DELETE, binding.target);
        return true;
    }

    private void endRow(Operation operation, BlockBuilder target) {
        if (versionAt >= 0) {
            change.position()
                    .writeVersion(scratch, table.orElse(0),
                            table.isPresent() && (hasOnePartition || change.hasSequence()));
            Append.bytes(target.column(versionAt), scratch, 0, scratch.length);
        }
        if (deletedAt >= 0) {
            Append.bits(target.column(deletedAt), operation == Operation.DELETE ? 1 : 0);
        }
        if (operationAt >= 0) {
            scratch[0] = operation.letter;
            Append.bytes(target.column(operationAt), scratch, 0, 1);
        }
        if (omittedAt >= 0) {
            ArrayColumnBuilder names = (ArrayColumnBuilder) target.column(omittedAt);
            for (int i = 0; i < omitted.size(); i++) {
                byte[] name = omitted.get(i).getBytes(StandardCharsets.UTF_8);
                Append.bytes(names.elements(), name, 0, name.length);
            }
            names.endRow();
        }
        omitted.clear();
    }
}
