package io.millrace.ingest.block;

import io.millrace.ingest.fetch.Message;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Dead letters as rows, and back. Columns have the names of {@code system.dead_letter_queue} and plain types; the table casts them. */
public final class LetterRows {
    /** The expressions that {@link #read} needs. */
    public static final String SELECTED = "toString(letter_id) AS id, view_path, raw_message, kafka_topic_name, kafka_partition, kafka_offset, kafka_key,"
            + " kafka_timestamp_ms, kafka_header_names, kafka_header_values, toInt64(kafka_tombstone) AS tombstone,"
            + " CAST(database AS String) AS of_database, CAST(table AS String) AS of_table, toInt64(event_time) AS second";

    private static final DataType TEXTS = new ArrayType(StringType.STRING);

    /** A row of the table. */
    public record Letter(String id, List<String> viewPath, KeptMessage message, Instant storedAt,
            LetterOrigin origin) {}

    private final List<Rejection> letters;
    private final List<Field> fields = new ArrayList<>();
    private final List<Column> columns = new ArrayList<>();

    private LetterRows(List<Rejection> letters) {
        this.letters = letters;
    }

    /** Depends on nothing but its arguments, and on whole seconds only, so that a lost part can be repaired. */
    public static Block of(List<Rejection> letters, String database, String table, Instant now,
            Function<Rejection, LetterOrigin> origins) {
        LetterRows rows = new LetterRows(letters);
        rows.text("table_engine", _ -> "Kafka");
        Stream.of("event_date", "event_time", "event_time_microseconds")
                .forEach(name -> rows.number(name, _ -> now.getEpochSecond()));
        rows.text("database", _ -> database);
        rows.text("table", _ -> table);
        rows.text("error", Rejection::error);
        rows.bytes("raw_message", (m, to) -> to.append(m.valueBytes(), m.valueAt(), m.valueLength()));
        rows.text("kafka_topic_name", letter -> letter.message().topic());
        rows.number("kafka_partition", KeptMessage::partition);
        rows.number("kafka_offset", KeptMessage::offset);
        rows.bytes("kafka_key", (m, to) -> to.append(m.keyBytes(), m.keyAt(), m.keyLength()));
        rows.number("kafka_timestamp_ms", message -> message.content().timestampMs());
        rows.array("kafka_header_names", (letter, to) -> headers(letter).forEach(header -> to.append(header.key())));
        rows.array("kafka_header_values", (letter, to) -> headers(letter)
                .forEach(header -> to.append(Objects.requireNonNullElse(header.value(), new byte[0]))));
        rows.number("kafka_tombstone", message -> message.content().hasValue() ? 0 : 1);
        rows.array("view_path", (letter, to) -> letter.viewPath().forEach(to::append));
        rows.text("letter_id", letter -> origins.apply(letter)
                .addTo(plainId(database, table, now, letter.message(), letter.viewPath()))
                .toString());
        return new Block(new Schema(rows.fields), rows.columns, letters.size());
    }

    private static UUID plainId(String database, String table, Instant storedAt, KeptMessage m, List<String> viewPath) {
        String name = List
                .of(database, table, storedAt.getEpochSecond(), m.topic(), m.partition(), m.offset(), viewPath)
                .toString();
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    private static List<Header> headers(Rejection letter) {
        return letter.message().content().headers();
    }

    private void text(String name, Function<Rejection, String> value) {
        add(name, StringType.STRING, (letter, to) -> ((StringColumnBuilder) to).append(value.apply(letter)));
    }

    private void bytes(String name, BiConsumer<Message, StringColumnBuilder> append) {
        add(name, StringType.STRING,
                (letter, to) -> append.accept(letter.message().content(), (StringColumnBuilder) to));
    }

    private void number(String name, ToLongFunction<KeptMessage> value) {
        add(name, NumberType.INT64,
                (letter, to) -> ((LongColumnBuilder) to).append(value.applyAsLong(letter.message())));
    }

    private void array(String name, BiConsumer<Rejection, StringColumnBuilder> append) {
        add(name, TEXTS, (letter, to) -> {
            ArrayColumnBuilder array = (ArrayColumnBuilder) to;
            append.accept(letter, (StringColumnBuilder) array.elements());
            array.endRow();
        });
    }

    private void add(String name, DataType type, BiConsumer<Rejection, ColumnBuilder> append) {
        ColumnBuilder builder = type.newBuilder(letters.size());
        letters.forEach(letter -> append.accept(letter, builder));
        fields.add(new Field(name, type));
        columns.add(builder.build());
    }

    /** @param row one row of {@link #SELECTED} */
    public static Letter read(Block row) {
        RecordHeaders headers = new RecordHeaders();
        StringColumn names = elements(row, "kafka_header_names");
        StringColumn values = elements(row, "kafka_header_values");
        for (int i = 0; i < names.rowCount(); i++) {
            headers.add(names.stringAt(i), i < values.rowCount() ? values.copyBytesAt(i) : new byte[0]);
        }
        StringColumn path = elements(row, "view_path");
        Message content = KeptMessage.content(integer(row, "kafka_offset"), integer(row, "kafka_timestamp_ms"),
                string(row, "kafka_key").copyBytesAt(0),
                integer(row, "tombstone") != 0 ? null : string(row, "raw_message").copyBytesAt(0), headers);
        String id = string(row, "id").stringAt(0);
        List<String> viewPath = IntStream.range(0, path.rowCount()).mapToObj(path::stringAt).toList();
        KeptMessage message = new KeptMessage(string(row, "kafka_topic_name").stringAt(0),
                (int) integer(row, "kafka_partition"), content, 0);
        Instant storedAt = Instant.ofEpochSecond(integer(row, "second"));
        UUID plainId = plainId(string(row, "of_database").stringAt(0), string(row, "of_table").stringAt(0), storedAt,
                message, viewPath);
        return new Letter(id, viewPath, message, storedAt, LetterOrigin.in(UUID.fromString(id), plainId));
    }

    private static long integer(Block row, String name) {
        return ((LongColumn) Columns.full(row.column(name))).valueAt(0);
    }

    private static StringColumn string(Block row, String name) {
        return (StringColumn) ColumnShapes.flat(row.column(name));
    }

    private static StringColumn elements(Block row, String name) {
        ArrayColumn array = (ArrayColumn) Columns.full(row.column(name));
        return (StringColumn) ColumnShapes.flat(array.elements().slice(array.startAt(0), array.endAt(0)));
    }
}
