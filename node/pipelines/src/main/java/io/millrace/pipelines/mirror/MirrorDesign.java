package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.ChangeSample;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.ingest.peek.TopicSummary;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The statements that create the objects of one mirrored table. Pure.
 *
 * @param columns the source's, as the Kafka table has them
 * @param key     empty for a log of changes
 */
public record MirrorDesign(Names names, List<Field> columns, List<String> key, boolean hasDocuments) {
    private static final String DOCUMENT_ID = "_id";

    /** @param target on one shard, the same as {@code local} */
    public record Names(QualifiedName local, QualifiedName target, QualifiedName queue, QualifiedName view) {}

    /**
     * @param structure the columns that the user wants; the key's are always there
     * @throws UserException CANNOT_EXTRACT_TABLE_STRUCTURE (636) if no message has a row
     */
    public static MirrorDesign of(Names names, ChangeSample sample, Optional<List<Field>> structure) {
        SourceLayout layout = layoutOf(sample);
        Map<String, DataType> types = new LinkedHashMap<>();
        for (SourceLayout.SourceColumn column : layout.columns()) {
            boolean isKey = layout.key().contains(column.name());
            if (isKey || structure.isEmpty()) {
                types.put(column.name(),
                        isKey ? MirrorTypes.ofKey(column.parsedType()) : MirrorTypes.known(column.parsedType()));
            }
        }
        // A structure may be an edited list of the table's columns.
        structure.stream()
                .flatMap(List::stream)
                .filter(field -> !ChangeColumns.includes(field.name())
                        && !(layout.hasDocuments() && field.name().equals(DOCUMENT_ID)))
                .forEach(field -> types.put(field.name(), field.declaredType()));
        types.keySet().stream().filter(ChangeColumns::includes).findFirst().ifPresent(name -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A mirror needs the name " + name + " for a column of its own");
        });
        List<String> order = layout.names();
        return new MirrorDesign(names, types.entrySet()
                .stream()
                .map(column -> new Field(column.getKey(), column.getValue()))
                .sorted(Comparator.comparingInt(
                        field -> order.contains(field.name()) ? order.indexOf(field.name()) : order.size()))
                .toList(), layout.key(), layout.hasDocuments());
    }

    /** Reading begins with the oldest change, and the table follows from there. Guesses consider all changes. */
    public static SourceLayout layoutOf(ChangeSample sample) {
        SourceLayout first = sample.firstLayout()
                .orElseThrow(() -> new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE,
                        "No message of the topic is a change with a row"));
        if (first.isDeclared()) {
            return first;
        }
        Map<String, DataType> guesses = new HashMap<>();
        sample.layouts()
                .stream()
                .distinct()
                .flatMap(layout -> layout.columns().stream())
                .distinct()
                .forEach(column -> guesses.merge(column.name(), column.parsedType(), MirrorTypes::merged));
        return new SourceLayout(first.names()
                .stream()
                .map(name -> new SourceLayout.SourceColumn(name,
                        MirrorTypes.known(Objects.requireNonNull(guesses.get(name))).text()))
                .toList(), first.key(), false, first.isFlat());
    }

    /** Of a Kafka table that exists. */
    static MirrorDesign of(Names names, TableEntry queue, SourceHistory history) {
        return new MirrorDesign(names, queue.columns()
                .stream()
                .filter(column -> !ChangeColumns.includes(column.name()))
                .map(column -> new Field(column.name(), column.declaredType()))
                .toList(), history.key(), history.layout().hasDocuments());
    }

    /** Whether a mirror that begins with this sample may never get some rows. A snapshot's first row vouches only for its own topic partition. */
    public static boolean missesRows(ChangeSample sample, TopicSummary topic) {
        return topic.removedCount() > 0 && (topic.partitionCount() > 1 || !sample.beginsWithFirstRow());
    }

    /** The settings that the Kafka table needs, as SQL. */
    public Map<String, String> settings(ChangeSample sample, TopicSummary topic) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("kafka_format", SqlText.string(DebeziumDecoder.FORMAT));
        settings.put("kafka_auto_offset_reset", "'earliest'");
        settings.put("kafka_handle_error_mode", "'dead_letter_queue'");
        settings.put(DebeziumSettings.VIEW, SqlText.string(names.view().name()));
        settings.putAll(MirrorSettings.first(sample, topic).values());
        return settings;
    }

    /** @param settings their values as SQL */
    public String queue(String engine, Map<String, String> settings) {
        return "CREATE TABLE " + SqlText.name(names.queue()) + definitions(queueColumns()) + "\nENGINE = " + engine
                + "\nSETTINGS " + assignments(settings, ",\n    ");
    }

    static String assignments(Map<String, String> settings, String separator) {
        return settings.entrySet()
                .stream()
                .map(setting -> SqlText.identifier(setting.getKey()) + " = " + setting.getValue())
                .collect(Collectors.joining(separator));
    }

    public List<Field> queueColumns() {
        return Stream
                .concat(columns.stream(), (key.isEmpty() ? Stream.of(ChangeColumns.VERSION, ChangeColumns.OPERATION)
                        : Stream.of(ChangeColumns.VERSION, ChangeColumns.DELETED, ChangeColumns.OMITTED))
                        .map(ChangeColumns::field))
                .toList();
    }

    public List<Field> tableColumns() {
        return queueColumns().stream()
                .filter(column -> !column.name().equals(ChangeColumns.OMITTED))
                .map(column -> isDocumentKey(column.name()) ? new Field(DOCUMENT_ID, column.declaredType()) : column)
                .toList();
    }

    private boolean isDocumentKey(String column) {
        return hasDocuments && key.contains(column);
    }

    public List<String> tableKey() {
        return hasDocuments ? List.of(DOCUMENT_ID) : key;
    }

    public String table() {
        return "CREATE TABLE " + SqlText.name(names.local()) + definitions(tableColumns())
                + (key.isEmpty() ? "\nENGINE = MergeTree\nORDER BY " + ChangeColumns.VERSION
                        : "\nENGINE = ReplacingMergeTree(" + ChangeColumns.VERSION + ", " + ChangeColumns.DELETED
                                + ")\nORDER BY " + tuple(tableKey())
                                + "\nSETTINGS force_select_final = 1, allow_experimental_replacing_merge_with_cleanup = 1");
    }

    /** Empty on one shard. */
    public Optional<String> distributed() {
        return Optional.of("CREATE " + distributed(names.target(), names.local(), shardingKey(tableKey())))
                .filter(_ -> !names.target().equals(names.local()));
    }

    /** What follows CREATE. */
    static String distributed(QualifiedName name, QualifiedName local, String shardingKey) {
        return "TABLE " + SqlText.name(name) + " AS " + SqlText.name(local) + "\nENGINE = Distributed(default, "
                + SqlText.string(Objects.requireNonNull(local.database())) + ", " + SqlText.string(local.name()) + ", "
                + shardingKey + ")";
    }

    static String shardingKey(List<String> key) {
        return key.isEmpty() ? "rand()" : "cityHash64(" + list(key) + ")";
    }

    public String view() {
        String selected = hasDocuments
                ? queueColumns().stream()
                        .map(Field::name)
                        .filter(name -> !name.equals(ChangeColumns.OMITTED))
                        .map(name -> SqlText.identifier(name) + (isDocumentKey(name) ? " AS " + DOCUMENT_ID : ""))
                        .collect(Collectors.joining(", "))
                : key.isEmpty() ? "*" : "* EXCEPT (" + ChangeColumns.OMITTED + ")";
        String guard = key.isEmpty() ? ""
                : "\nWHERE " + ChangeColumns.VERSION + " != 0 AND NOT throwIf(notEmpty(" + ChangeColumns.OMITTED
                        + ") AND NOT " + ChangeColumns.DELETED
                        + ",\n    'The change leaves out a value that no earlier version has. Give the source table REPLICA IDENTITY FULL')";
        return "CREATE MATERIALIZED VIEW " + SqlText.name(names.view()) + " TO " + SqlText.name(names.target())
                + " AS\nSELECT " + selected + "\nFROM " + SqlText.name(names.queue()) + guard
                + "\nSETTINGS materialized_view_error_mode = 'dead_letter_queue'";
    }

    private static String definitions(List<Field> columns) {
        return columns.stream()
                .map(column -> SqlText.identifier(column.name()) + " " + column.declaredType().text())
                .collect(Collectors.joining(",\n    ", "\n(\n    ", "\n)"));
    }

    static String tuple(List<String> columns) {
        return columns.size() == 1 ? list(columns) : "(" + list(columns) + ")";
    }

    static String list(List<String> columns) {
        return columns.stream().map(SqlText::identifier).collect(Collectors.joining(", "));
    }
}
