package io.millrace.formats.debezium;

import io.millrace.formats.debezium.SourceEvent.SnapshotBound.Mark;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.SchemaId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses Debezium's messages one at a time, and gives access to the operation, position, key and row of the current message (step 1 in
 * {@code package-info}). Each call of {@link #read} replaces them. It belongs to one thread.
 */
final class ChangeReader {
    enum Operation {
        CREATE('c'), UPDATE('u'), DELETE('d'), SNAPSHOT('r'), TRUNCATE('t'),
        /** A message that changes no row, such as the tombstone that follows a delete. */
        NONE('m');

        final byte letter;

        Operation(char letter) {
            this.letter = (byte) letter;
        }

        static @Nullable Operation of(byte letter) {
            return switch (letter) {
                case 'c' -> CREATE;
                case 'u' -> UPDATE;
                case 'd' -> DELETE;
                case 'r' -> SNAPSHOT;
                case 't' -> TRUNCATE;
                case 'm' -> NONE;
                default -> null;
            };
        }
    }

    /**
     * This constant and the following ones each stand for the name of a JSON member of Debezium's messages, and are passed to
     * {@link JsonMembers#find} to locate that member. The first group is for the members of the message's value, and the group from
     * {@code CONNECTOR} on for the members of its {@code source} object.
     */
    private static final int OP = 0;
    private static final int BEFORE = 1;
    private static final int AFTER = 2;
    private static final int SOURCE = 3;
    private static final int TIME = 4;
    private static final int FLAT_DELETED = 5;
    private static final int FLAT_OP = 6;
    private static final int CONNECTOR = 0;
    private static final int SOURCE_TIME = 1;
    private static final int SNAPSHOT = 2;
    private static final int LSN = 3;
    private static final int FILE = 4;
    private static final int POS = 5;
    private static final int TABLE = 6;
    private static final int SCHEMA = 7;
    private static final int DATABASE = 8;
    private static final int COLLECTION = 9;
    private static final int SEQUENCE = 10;

    static final String DOCUMENT_KEY = "_key";
    private static final String KEY_SCHEMA_HEADER = "__key_schema_id";
    private static final byte[] MONGODB = json("\"mongodb\"");
    private static final byte[] POSTGRESQL = json("\"postgresql\"");
    private static final ConnectSchema DOCUMENT = ConnectSchema.parse("""
            {"fields": [{"field": "%s", "type": "string"}, {"field": "document", "type": "string"}]}"""
            .formatted(DOCUMENT_KEY));

    private final JsonMembers before = new JsonMembers();
    private final JsonMembers after = new JsonMembers();
    private final JsonMembers source = new JsonMembers(
            List.of("connector", "ts_ms", "snapshot", "lsn", "file", "pos", "table", "schema", "db", "collection",
                    "sequence"),
            Map.of());
    private final JsonMembers top = new JsonMembers(
            List.of("op", "before", "after", "source", "ts_ms", "__deleted", "__op"),
            Map.of("before", before, "after", after, "source", source));
    private final JsonMembers documentKey = new JsonMembers();
    private final ConnectReader values;
    private final ConnectReader keys;
    private final boolean tombstonesDelete;

    private Operation operation = Operation.NONE;
    private ChangePosition position = ChangePosition.START;
    private boolean isFlat;
    private boolean hasSource;
    private boolean isDocument;
    private boolean lacksDocument;
    /** The JSON of the two names in the last {@link #sourceTable}, and that result. */
    private byte[] lastSchema = new byte[0];
    private byte[] lastTable = new byte[0];
    private String lastSourceTable = "";
    private @Nullable JsonMembers row;
    private @Nullable ConnectSchema rowSchema;
    private @Nullable JsonMembers key;
    private @Nullable ConnectSchema keySchema;

    /**
     * Creates a reader for the messages of one topic.
     *
     * @param tombstonesDelete whether a message without a value deletes the row of its key. Pass false for a topic with Debezium's full
     *     events (envelopes, with the row before and after), where a tombstone only follows the real delete and has no position of its own
     */
    ChangeReader(FormatSettings settings, boolean tombstonesDelete) {
        this.values = new ConnectReader(top, settings);
        this.keys = new ConnectReader(new JsonMembers(), settings);
        this.tombstonesDelete = tombstonesDelete;
    }

    private static byte[] json(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Parses the key and the value of a message, which becomes the current one. The value is in {@code b} from {@code from} to {@code end};
     * that range is empty for a tombstone.
     *
     * @throws UserException if the message is not a change in one of Debezium's forms
     */
    void read(KafkaMessage message, byte[] b, int from, int end) {
        hasSource = false;
        isDocument = false;
        lacksDocument = false;
        boolean hasPayload = read(values, "value", message, SchemaId.HEADER, b, from, end);
        key = read(keys, "key", message, KEY_SCHEMA_HEADER, message.keyBytes(), message.keyAt(),
                message.keyAt() + message.keyLength()) && !keys.members().names().isEmpty() ? keys.members() : null;
        keySchema = keys.schema();
        isFlat = !hasPayload || !isEnvelope();
        if (isFlat) {
            readFlat(message, hasPayload);
        } else {
            readEnvelope(message);
        }
    }

    private static boolean read(ConnectReader reader, String part, KafkaMessage message, String idHeader, byte[] b,
            int from, int end) {
        try {
            // Looking for a schema id in the headers takes time, so it is skipped for bytes that look like a JSON object. Avro seldom does.
            boolean isJson = from == end
                    || (end - from > 2 && b[from] == '{' && b[from + 1] == '"' && b[end - 1] == '}');
            byte[] id = isJson ? null : message.header(idHeader);
            return id != null || ConnectReader.startsWithSchemaId(b, from, end)
                    ? reader.readAvro(message.topic(), id, b, from, end)
                    : reader.readJson(b, from, end);
        } catch (ParseFailure e) {
            throw e.with("(while reading the " + part + " of a change, which must be a JSON object, or Avro with the id"
                    + " of its schema)").toUser();
        }
    }

    /**
     * Whether the current value is Debezium's envelope, which wraps the row with facts about the change, and not a flat row of columns
     * alone. A flat row may also have columns named {@code op}, {@code source}, {@code before} or {@code after}, but it has no JSON objects
     * in them.
     */
    private boolean isEnvelope() {
        return top.kind(top.find(OP)) == JsonKind.STRING && (isObject(SOURCE) || isObject(AFTER) || isObject(BEFORE));
    }

    private boolean isObject(int name) {
        return top.kind(top.find(name)) == JsonKind.OBJECT;
    }

    private void readFlat(KafkaMessage message, boolean hasPayload) {
        ConnectSchema schema = values.schema();
        boolean isOfEnvelope = schema != null && schema.row() != null;
        row = hasPayload ? top : null;
        rowSchema = schema;
        position = new ChangePosition(Math.clamp(message.timestampMs(), 1, ChangePosition.MAX_TIME_MS), 0, 0,
                message.offset(), 0);
        if (!hasPayload) {
            operation = tombstonesDelete && key != null && !isOfEnvelope ? Operation.DELETE : Operation.NONE;
        } else if (letterOf(top, top.find(FLAT_DELETED)) == 't' || letterOf(top, top.find(FLAT_OP)) == 'd') {
            operation = Operation.DELETE;
        } else {
            operation = Objects.requireNonNullElse(Operation.of(letterOf(top, top.find(FLAT_OP))), Operation.CREATE);
        }
    }

    /**
     * Returns the first character of a member's JSON value, without the opening quote of a string. Returns 0 if the member is null or
     * absent.
     */
    private static byte letterOf(JsonMembers members, int member) {
        JsonKind kind = members.kind(member);
        return kind == JsonKind.NULL ? 0 : members.bytes()[members.start(member) + (kind == JsonKind.STRING ? 1 : 0)];
    }

    private void readEnvelope(KafkaMessage message) {
        int op = top.find(OP);
        Operation known = top.end(op) - top.start(op) == 3 ? Operation.of(letterOf(top, op)) : null;
        if (known == null) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "A change has the unknown op " + top.json(op));
        }
        operation = known;
        hasSource = isObject(SOURCE);
        long timeMs = top.digits(top.find(TIME));
        position = new ChangePosition(
                Math.clamp(timeMs > 0 ? timeMs : message.timestampMs(), 1, ChangePosition.MAX_TIME_MS),
                ofSource(FILE) & ChangePosition.MAX_FILE,
                hasSource && source.kind(source.find(LSN)) == JsonKind.NUMBER ? ofSource(LSN) : ofSource(POS),
                message.offset(),
                known == Operation.SNAPSHOT ? 0 : Math.min(ofSource(SOURCE_TIME), ChangePosition.MAX_TIME_MS));
        ConnectSchema schema = values.schema();
        rowSchema = schema == null ? null : schema.row();
        boolean isDelete = known == Operation.DELETE;
        row = !isObject(isDelete ? BEFORE : AFTER) ? null : isDelete ? before : after;
        if (known != Operation.TRUNCATE && known != Operation.NONE && row == null) {
            if (hasSource && source.is(source.find(CONNECTOR), MONGODB)) {
                readDocument(isDelete);
            } else if (!isDelete) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "A change with op " + top.json(op) + " has no row in after");
            }
        }
    }

    private long ofSource(int name) {
        return hasSource ? source.digits(source.find(name)) : 0;
    }

    /**
     * Turns the current change of a MongoDB collection into a row with two text columns: the document's key, and the whole document as
     * JSON.
     */
    private void readDocument(boolean isDelete) {
        isDocument = true;
        lacksDocument = !isDelete && top.kind(top.find(AFTER)) != JsonKind.STRING;
        if (key == null || (lacksDocument && operation != Operation.UPDATE)) {
            throw missingDocument();
        }
        String id = "{\"" + DOCUMENT_KEY + "\":" + key.json(0);
        key = parsed(documentKey, id + "}");
        row = parsed(after, id + ",\"document\":" + top.json(top.find(AFTER)) + "}");
        rowSchema = DOCUMENT;
        keySchema = DOCUMENT;
    }

    static UserException missingDocument() {
        return new UserException(ErrorCode.INCORRECT_DATA, "A change of MongoDB lacks its key or its document."
                + " The connector needs capture.mode = change_streams_update_full. With that, the document was deleted before the connector could read it");
    }

    boolean isDocument() {
        return isDocument;
    }

    /** Whether the current message is an update of MongoDB without the document. */
    boolean lacksDocument() {
        return lacksDocument;
    }

    /** Whether the source has PostgreSQL's field {@code sequence}, which shows that its place is where a change was written, not committed. */
    boolean hasSequence() {
        return isNamed(SEQUENCE);
    }

    boolean isOfPostgreSql() {
        return hasSource && source.is(source.find(CONNECTOR), POSTGRESQL);
    }

    private static JsonMembers parsed(JsonMembers members, String text) {
        byte[] bytes = json(text);
        var _ = members.read(bytes, 0, bytes.length);
        return members;
    }

    Operation operation() {
        return operation;
    }

    ChangePosition position() {
        return position;
    }

    boolean isFlat() {
        return isFlat;
    }

    /**
     * Returns the row of the current message: its values after an insert or update, or before a delete. The result is null if the message
     * has no row, as a delete that has only its key.
     */
    @Nullable
    JsonMembers row() {
        return row;
    }

    @Nullable
    ConnectSchema rowSchema() {
        return rowSchema;
    }

    @Nullable
    JsonMembers key() {
        return key;
    }

    @Nullable
    ConnectSchema keySchema() {
        return keySchema;
    }

    /**
     * Whether the current message is a row of a snapshot that reads the whole table at once, as opposed to an incremental snapshot or an
     * ordinary change.
     */
    boolean isOfFullSnapshot() {
        return operation == Operation.SNAPSHOT && hasSource && letterOf(source, source.find(SNAPSHOT)) != 'i';
    }

    /** Whether Debezium has marked the current message as the table's first row in a full snapshot. */
    boolean isFirstOfSnapshot() {
        return isOfFullSnapshot() && source.json(source.find(SNAPSHOT)).startsWith("\"first");
    }

    /**
     * Returns the event that a snapshot of the whole source table starts or ends, if Debezium has marked the current message as the table's
     * first or last row in it; otherwise null. The mark {@code first}, which the very first row among all tables has, does not count as a
     * start: if that row is its table's only one, no mark for the end would follow.
     */
    SourceEvent.@Nullable SnapshotBound snapshotBound() {
        int mark = isOfFullSnapshot() ? source.find(SNAPSHOT) : JsonMembers.ABSENT;
        byte letter = letterOf(source, mark);
        if (letter == 'l') {
            return new SourceEvent.SnapshotBound(source.json(mark).equals("\"last\"") ? Mark.LAST_OF_ALL : Mark.LAST);
        }
        return letter == 'f' && source.json(mark).startsWith("\"first_") ? new SourceEvent.SnapshotBound(Mark.FIRST)
                : null;
    }

    /** Returns the name of the source table, if the current message is an envelope whose {@code source} has it. */
    Optional<String> tableName() {
        return isNamed(TABLE) ? Optional.of(nameAt(source.find(TABLE))) : Optional.empty();
    }

    /** Returns the name of the source table with that of its schema or database. It is empty if the message names no table. */
    String sourceTable() {
        int schema = isNamed(SCHEMA) ? SCHEMA : DATABASE;
        int table = isNamed(TABLE) ? TABLE : COLLECTION;
        if (!isNamed(table)) {
            return "";
        }
        if (!source.is(source.find(table), lastTable)
                || (isNamed(schema) ? !source.is(source.find(schema), lastSchema) : lastSchema.length > 0)) {
            lastTable = json(source.json(source.find(table)));
            lastSchema = json(isNamed(schema) ? source.json(source.find(schema)) : "");
            lastSourceTable = (isNamed(schema) ? nameAt(source.find(schema)) + "." : "") + nameAt(source.find(table));
        }
        return lastSourceTable;
    }

    private boolean isNamed(int name) {
        return hasSource && source.kind(source.find(name)) == JsonKind.STRING;
    }

    private String nameAt(int member) {
        JsonText text = new JsonText();
        var _ = text.read(source.bytes(), source.start(member), source.end(member));
        return new String(text.source, text.from, text.length, StandardCharsets.UTF_8);
    }

    /**
     * Whether the current message has a feature that only Debezium's messages have, which is used to detect the format of a topic. False
     * does not rule Debezium out, since flat JSON without a schema may have no such feature.
     */
    boolean isSurelyDebezium() {
        if (!isFlat) {
            return hasSource
                    || top.names().stream().allMatch(name -> name.matches("op|before|after|ts_[mun]s|transaction"));
        }
        return (row != null
                && (top.find(FLAT_DELETED) != JsonMembers.ABSENT || top.find(FLAT_OP) != JsonMembers.ABSENT))
                || (rowSchema != null && keySchema != null && rowSchema.name().matches("(.*\\.)?Value")
                        && keySchema.name().matches("(.*\\.)?Key"));
    }
}
