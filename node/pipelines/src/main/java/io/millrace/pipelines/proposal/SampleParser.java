package io.millrace.pipelines.proposal;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.ChangeSample;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.infer.DetectedFormat;
import io.millrace.formats.infer.FormatDetection;
import io.millrace.formats.infer.SchemaInference;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.protobuf.RegistryHeader;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.consume.KafkaTableReader;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.pipelines.mirror.ChangeSamples;
import io.millrace.pipelines.mirror.MirrorDesign;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.SchemaId;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads messages as a Kafka table with these settings would. A schema registry is asked through the format settings.
 *
 * @param base the format settings that the table's own override
 */
public record SampleParser(KafkaTableSettings table, FormatSettings base) {
    private static final Pattern WITH_SCHEMA = Pattern
            .compile("(?i)(Avro|Protobuf|Arrow).*|.*WithNamesAndTypes|Parquet|ORC|Native|CapnProto");

    /** Whether the types come from a schema, and not from the values that a sample happens to have. */
    boolean hasSchema() {
        return WITH_SCHEMA.matcher(table.format()).matches();
    }

    boolean isJson() {
        return table.format().matches("(?i).*JSON.*");
    }

    SampleParser with(Map<String, String> settings) {
        return new SampleParser(table, base.with(settings));
    }

    private FormatSettings formats() {
        // As for a consumer, a message that looks like a header is data.
        return base.with(FormatSetting.INPUT_FORMAT_CSV_DETECT_HEADER, "0")
                .with(FormatSetting.INPUT_FORMAT_TSV_DETECT_HEADER, "0")
                .with(FormatSetting.INPUT_FORMAT_CUSTOM_DETECT_HEADER, "0")
                .with(table.formatSettings());
    }

    /** @throws UserException CANNOT_DETECT_FORMAT (715) */
    public DetectedFormat detectFormat(List<KeptMessage> messages) {
        try {
            return FormatDetection.ofMessages(formats(), topicOf(messages), valuesOrLatest(messages));
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the sample");
        }
    }

    /** The columns of the messages. Those that are broken, or do not fit the others, do not count. */
    public Schema infer(List<KeptMessage> messages) {
        if (DebeziumDecoder.isFormat(table.format())) {
            return new Schema(Stream.concat(
                    MirrorDesign.layoutOf(changes(messages))
                            .columns()
                            .stream()
                            .map(column -> new Field(column.name(), column.parsedType())),
                    Stream.of(ChangeColumns.VERSION, ChangeColumns.DELETED).map(ChangeColumns::field)).toList());
        }
        return infer(table.format(), topicOf(messages), valuesOrLatest(messages));
    }

    /** The messages as Debezium's changes. Without any, the schemas that the registry has for the topic. */
    public ChangeSample changes(List<KeptMessage> messages) {
        try {
            ChangeSample changes = ChangeSamples.of(messages, table, base);
            if (messages.isEmpty()) {
                Function<String, Optional<SchemaId>> id = suffix -> latest(suffix).stream()
                        .findFirst()
                        .map(bytes -> SchemaId.read(bytes, 0, table.topics().getFirst()));
                id.apply("-value").ifPresent(value -> changes.addRegistered(value, id.apply("-key")));
            }
            return changes;
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the sample");
        }
    }

    /** Whether the registry can tell the format and the columns of a topic without messages. */
    public boolean hasRegisteredValues() {
        return !latest("-value").isEmpty();
    }

    private List<byte[]> valuesOrLatest(List<KeptMessage> messages) {
        return messages.stream().anyMatch(message -> message.content().hasValue()) ? values(messages)
                : latest("-value");
    }

    /**
     * The beginning of one message with the latest schema of the topic's subject, which is all that inference reads. None without a
     * registry, a subject, or a schema that suits the format.
     */
    private List<byte[]> latest(String suffix) {
        FormatSettings settings = formats();
        if (settings.text(FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL).isEmpty()
                || !table.format().matches("(?i)|.*Confluent|Debezium")) {
            return List.of();
        }
        String topic = table.topics().getFirst();
        ExternalSchemas.Registry registry = settings.schemas().registry(settings);
        try {
            return registry.latestId(topic + suffix)
                    .stream()
                    .mapToObj(number -> new SchemaId.Numbered(number, topic))
                    .filter(id -> registry.fetch(id).type().matches("AVRO|PROTOBUF"))
                    .map(id -> new RegistryHeader(id, List.of(0)).encode())
                    .toList();
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the subject " + topic + suffix);
        }
    }

    private Schema infer(String format, String topic, List<byte[]> values) {
        try {
            return SchemaInference.ofMessages(format, formats(), topic, values);
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the sample");
        }
    }

    /** By which a registry finds the context of a schema. */
    private String topicOf(List<KeptMessage> messages) {
        return messages.isEmpty() ? table.topics().getFirst() : messages.getFirst().topic();
    }

    /** The columns of the keys; empty if these are no JSON objects or Avro records. */
    Optional<Schema> inferKeys(List<KeptMessage> messages) {
        List<byte[]> keys = messages.isEmpty() ? latest("-key")
                : messages.stream().map(KeptMessage::key).filter(key -> key.length > 0).toList();
        if (!keys.isEmpty() && keys.stream().allMatch(key -> key[0] == '{')) {
            return inferIfPossible("JSONEachRow", keys);
        }
        return keys.isEmpty() || !hasSchema() ? Optional.empty() : inferIfPossible(table.format(), keys);
    }

    /** Keys need not have the format that they seem to have. */
    private Optional<Schema> inferIfPossible(String format, List<byte[]> keys) {
        try {
            return Optional.of(infer(format, "", keys));
        } catch (UserException e) {
            if (e.code() == ErrorCode.NETWORK_ERROR || e.isOfStatement()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Without tombstones and skipped bytes. A schema id in a header is put where other messages have it. */
    private List<byte[]> values(List<KeptMessage> messages) {
        List<byte[]> values = new ArrayList<>();
        for (KeptMessage message : messages) {
            message.value().filter(value -> value.length > table.skipBytes()).ifPresent(value -> {
                ByteSink whole = new ByteSink(value.length);
                if (table.format().matches("(?i)|.*Confluent")) {
                    message.headers()
                            .stream()
                            .filter(header -> header.getKey().equals(SchemaId.HEADER))
                            .reduce((_, last) -> last)
                            .ifPresent(id -> whole.put(id.getValue()));
                }
                whole.put(value, table.skipBytes(), value.length - table.skipBytes());
                values.add(whole.copyBytes());
            });
        }
        return values;
    }

    /** The virtual columns of a table with these columns. */
    public Set<VirtualColumn> virtualColumns(Schema columns) {
        Set<VirtualColumn> virtuals = EnumSet.allOf(VirtualColumn.class);
        virtuals.removeIf(column -> columns.indexOf(column.columnName()) >= 0
                || (column.isErrorColumn() && table.errorMode() != ErrorMode.STREAM)
                || (column == VirtualColumn.TOMBSTONE && !table.reading().readsTombstones()));
        return virtuals;
    }

    /** @param name of the Kafka table */
    public ParsedSample parse(List<KeptMessage> messages, Schema columns, String name) {
        MessageRows rows = new MessageRows(KafkaTableReader.decoder(columns, table, base), columns,
                virtualColumns(columns), name, table.errorMode() == ErrorMode.STREAM);
        List<KeptMessage> accepted = new ArrayList<>();
        List<RejectedMessage> rejected = new ArrayList<>();
        for (KeptMessage message : messages) {
            Allowance.checkCurrent();
            try {
                accepted.add(rows.add(message));
            } catch (UserException e) {
                Allowance.checkCurrent(); // a cancelled query is not the fault of a message
                rejected.add(new RejectedMessage(message, String.valueOf(e.getMessage())));
            } catch (DecoderUnavailableException e) {
                throw e.toUser(message.toString());
            }
        }
        return new ParsedSample(rows.build(), accepted, rejected);
    }
}
