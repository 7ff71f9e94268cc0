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
 * Builds the CREATE statements for the objects that keep a copy of one source table (a mirror): the table, its Distributed table, the Kafka
 * table and the view. It runs none of them. Immutable.
 *
 * @param columns the source's columns, as the Kafka table declares them
 * @param key the columns of the source's key; empty if the source has none, and the table keeps every change as a row
 * @param hasDocuments whether the source is a MongoDB collection
 */
public record MirrorDesign(Names names, List<Field> columns, List<String> key, boolean hasDocuments) {
    private static final String DOCUMENT_ID = "_id";
    /**
    * The document without the objects in which MongoDB's JSON wraps numbers, dates and ids. Neither pattern can match within a text, where a
    * quote has a backslash. A date before 1970 has two such objects, so the numbers come first.
    */
    private static final String PLAIN_DOCUMENT = "plain String ALIAS replaceRegexpAll(replaceRegexpAll(document, "
            + SqlText.string("[{]\"[$]number(?:Int|Long|Double|Decimal)\": ?\"(-?[0-9][0-9.eE+-]*)\"[}]")
            + ", '\\\\1'), "
            + SqlText.string("[{]\"[$](?:date|oid)\": ?(-?[0-9]+|\"[^\"]*\")[}]") + ", '\\\\1')";

    /**
     * The names of the objects of one mirrored table.
     *
     * @param local the table that stores the rows
     * @param target the table that users query: a Distributed table, or {@code local} itself in a cluster of one shard
     * @param queue the Kafka table
     */
    public record Names(QualifiedName local, QualifiedName target, QualifiedName queue, QualifiedName view) {}

    /**
     * Chooses the columns and the key of a new mirror, which is a copy of a source table, from a sample of Debezium's topic for that table.
     *
     * @param structure the columns that the user wants, or empty for all columns of the source. The key's columns are always included
     * @throws UserException CANNOT_EXTRACT_TABLE_STRUCTURE (636) if no sampled message has a row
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
        // The user may have made the structure by editing the proposed table, so the columns that the mirror adds itself are ignored.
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

    /**
     * Returns the columns and the key that a new copy of a source table starts with. They are those of the oldest sampled change, because
     * reading begins there and later schema changes are followed as they come. If the messages have no schema, the types are guessed from
     * all sampled changes.
     */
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

    /**
     * Derives the columns and the key of a mirror (a copy of a source table) from its existing Kafka table, so that its view and its other
     * tables can be created after a crash.
     */
    static MirrorDesign of(Names names, TableEntry queue, SourceHistory history) {
        return new MirrorDesign(names, queue.columns()
                .stream()
                .filter(column -> !ChangeColumns.includes(column.name()))
                .map(column -> new Field(column.name(), column.declaredType()))
                .toList(), history.key(), history.layout().hasDocuments());
    }

    /**
     * Whether a new mirror of this topic may never get some rows of the source, because Kafka has already removed messages. Nothing is
     * missed if the topic still begins with the first row of a snapshot. But that row proves it only for its own topic partition, so the
     * topic must have only one.
     */
    public static boolean missesRows(ChangeSample sample, TopicSummary topic) {
        return topic.removedCount() > 0 && (topic.partitionCount() > 1 || !sample.beginsWithFirstRow());
    }

    /**
    * Returns the settings that a new mirror's Kafka table needs, by name. The values are SQL literals.
    *
    * @param takesNotes whether no node has release 0.4
    */
    public Map<String, String> settings(ChangeSample sample, TopicSummary topic, boolean takesNotes) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("kafka_format", SqlText.string(DebeziumDecoder.FORMAT));
        settings.put("kafka_auto_offset_reset", "'earliest'");
        settings.put("kafka_handle_error_mode", "'dead_letter_queue'");
        settings.put(DebeziumSettings.VIEW, SqlText.string(names.view().name()));
        settings.putAll(MirrorSettings.first(sample, topic, takesNotes).values());
        return settings;
    }

    /**
     * Returns the CREATE TABLE statement of the mirror's Kafka table.
     *
     * @param engine the SQL that follows {@code ENGINE =}
     * @param settings the table's settings by name, with SQL literals as values
     */
    public String queue(String engine, Map<String, String> settings) {
        return "CREATE TABLE " + SqlText.name(names.queue()) + definitions(queueColumns(), List.of()) + "\nENGINE = "
                + engine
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
        return "CREATE TABLE " + SqlText.name(names.local())
                + definitions(tableColumns(), hasDocuments ? List.of(PLAIN_DOCUMENT) : List.of())
                + (key.isEmpty() ? "\nENGINE = MergeTree\nORDER BY " + ChangeColumns.VERSION
                        : keyedStorage(tableKey()));
    }

    static String keyedStorage(List<String> key) {
        return "\nENGINE = ReplacingMergeTree(" + ChangeColumns.VERSION + ", " + ChangeColumns.DELETED + ")\nORDER BY "
                + tuple(key) + "\nSETTINGS force_select_final = 1, allow_experimental_replacing_merge_with_cleanup = 1";
    }

    /**
     * Returns the CREATE statement of the Distributed table that users query. The result is empty in a cluster of one shard, where the
     * mirror needs none.
     */
    public Optional<String> distributed() {
        return Optional.of("CREATE " + distributed(names.target(), names.local(), shardingKey(tableKey())))
                .filter(_ -> !names.target().equals(names.local()));
    }

    /**
     * Returns the definition of a Distributed table over {@code local}, beginning with the word TABLE. The caller puts CREATE or CREATE OR
     * REPLACE before it.
     */
    static String distributed(QualifiedName name, QualifiedName local, String shardingKey) {
        return "TABLE " + SqlText.name(name) + " AS " + SqlText.name(local) + "\nENGINE = Distributed(default, "
                + SqlText.string(Objects.requireNonNull(local.database())) + ", " + SqlText.string(local.name()) + ", "
                + shardingKey + ")";
    }

    static String shardingKey(List<String> key) {
        return key.isEmpty() ? "rand()" : "cityHash64(" + list(key) + ")";
    }

    public String view() {
        return "CREATE MATERIALIZED VIEW " + SqlText.name(names.view()) + " TO " + SqlText.name(names.target())
                + " AS\n" + query();
    }

    String query() {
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
        return "SELECT " + selected + "\nFROM " + SqlText.name(names.queue()) + guard
                + "\nSETTINGS materialized_view_error_mode = 'dead_letter_queue'";
    }

    static String definitions(List<Field> columns, List<String> more) {
        return Stream
                .concat(columns.stream()
                        .map(column -> SqlText.identifier(column.name()) + " " + column.declaredType().text()),
                        more.stream())
                .collect(Collectors.joining(",\n    ", "\n(\n    ", "\n)"));
    }

    static String tuple(List<String> columns) {
        return columns.size() == 1 ? list(columns) : "(" + list(columns) + ")";
    }

    static String list(List<String> columns) {
        return columns.stream().map(SqlText::identifier).collect(Collectors.joining(", "));
    }
}
