package io.millrace.pipelines.proposal;

import io.millrace.catalog.definition.TableSetting;
import io.millrace.pipelines.naming.PlainNames;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.time.DateType;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the statements of a design, and says why they are so. Pure.
 *
 * @param formatSettings for the Kafka table, with their values as SQL
 * @param today          the day of the messages' timestamps
 */
record PipelineText(TargetDesign design, PipelineRequest request, FreeNames names, String topic, String format,
        Map<String, String> formatSettings, LocalDate today, Optional<LakeText> lake) {
    /** 96 months: a block that touches over 100 partitions is refused, and would stop the pipeline. */
    private static final int YEARS = 8;
    private static final int YEARS_BEFORE = 2;
    private static final String GROUP = "kafka_group_name";

    /** The lake comes first, since it is the likeliest to fail. The view comes last, since it starts the reading. */
    List<Proposal.Line> statements() {
        List<Proposal.Line> statements = new ArrayList<>();
        lake.map(LakeText::table).ifPresent(statements::add);
        if (!request.hasOnlyLake()) {
            statements.addAll(request.hasShards() ? List.of(table(), distributed()) : List.of(table()));
            lake.map(LakeText::viewOfTable).ifPresent(statements::add);
        }
        statements.addAll(List.of(queue(), view()));
        return statements;
    }

    /** The table that has the rows of all shards. */
    QualifiedName whole() {
        return request.hasShards() && !request.hasOnlyLake() ? names.distributed() : names.table();
    }

    static Proposal.Line statement(String name, String text, String reason) {
        return new Proposal.Line(Proposal.Kind.STATEMENT, name, text, reason);
    }

    private Proposal.Line table() {
        String head = "CREATE TABLE " + SqlText.name(names.table())
                + columns(design.columns().stream().map(column -> new Field(column.name(), column.type())).toList());
        if (design.isReplacing()) {
            String setting = TableSetting.FORCE_SELECT_FINAL.settingName();
            boolean isFinalByDefault = !request.fixed().contains(setting);
            return statement("table", head + "\nENGINE = ReplacingMergeTree(" + added(AddedColumn.VERSION) + ", "
                    + added(AddedColumn.DELETED) + ")\nORDER BY " + key(design.rowKey())
                    + (isFinalByDefault ? "\nSETTINGS " + setting + " = 1" : ""),
                    "Keeps the latest row of each " + String.join(", ", design.rowKey())
                            + (isFinalByDefault ? ". Queries see only those, also without FINAL."
                                    : ". Read it with FINAL.")
                            + " It has no partitions, so that all versions of a row meet.");
        }
        Optional<ColumnChoice> time = design.time(today);
        List<String> key = Stream.concat(design.dictionaries().stream(), time.map(ColumnChoice::name).stream())
                .toList();
        String sorting = key.isEmpty()
                ? "No column suggests an order. Put those into ORDER BY that your queries filter by."
                : "Sorted by " + String.join(", then ", key)
                        + (key.size() > 1 ? ": columns with few values first." : ".")
                        + " Queries are fastest if they filter by the first of these, so change them to suit yours.";
        // The range of years includes the sample's year, and reaches as far beyond today as that allows.
        int usualYear = time.flatMap(ColumnChoice::usualDay).orElse(today).getYear();
        int first = Math.clamp(today.getYear() - YEARS_BEFORE, usualYear - YEARS_BEFORE, usualYear);
        int last = first + YEARS - 1;
        return statement("table", head + "\nENGINE = MergeTree"
                + time.map(column -> "\nPARTITION BY clamp(toYYYYMM(" + SqlText.identifier(column.name()) + "), "
                        + first + "01, " + last + "12)").orElse("")
                + "\nORDER BY " + key(key),
                "Keeps every row. " + sorting + (time.isEmpty() ? ""
                        : " Each month is a partition. Times before " + first + " or after " + last
                                + " share the first or the last, so wrong clocks cannot make too many."));
    }

    private Proposal.Line distributed() {
        String shardingKey = design.isReplacing() ? "cityHash64(" + list(design.rowKey()) + ")" : "rand()";
        return statement("distributed",
                "CREATE TABLE " + SqlText.name(names.distributed()) + " AS " + SqlText.name(names.table())
                        + "\nENGINE = Distributed(default, " + SqlText.string(request.database()) + ", "
                        + SqlText.string(names.table().name()) + ", " + shardingKey + ")",
                "Each shard has only its own rows, so query this table."
                        + (design.isReplacing()
                                ? " The view writes through it, so that the versions of a row meet on one shard."
                                : ""));
    }

    private Proposal.Line queue() {
        // Consumers in one group split its messages, and the group of a dropped pipeline would not start at the beginning.
        String group = request.group()
                .orElse("millrace-" + PlainNames.of(names.table().name()) + "-" + request.unique());
        Map<String, String> settings = new LinkedHashMap<>();
        String arguments = SqlText.format(request.brokers());
        if (request.brokers() instanceof Expression.Identifier) {
            settings.put("kafka_topic_list", SqlText.string(topic));
            settings.put(GROUP, SqlText.string(group));
            settings.put("kafka_format", SqlText.string(format));
        } else {
            arguments += Stream.of(topic, group, format)
                    .map(SqlText::string)
                    .collect(Collectors.joining(", ", ", ", ""));
        }
        settings.put("kafka_auto_offset_reset", "'earliest'");
        settings.put("kafka_handle_error_mode", "'dead_letter_queue'");
        settings.putAll(formatSettings);
        if (design.isReplacing() && !design.envelope().isChange()) {
            settings.put("kafka_read_tombstones", "1");
        }
        if (design.envelope().isChange() && format.matches("(?i)Avro.*")) {
            settings.put("input_format_avro_allow_missing_fields", "1"); // older changes lack the columns that came later
        }
        if (!design.envelope().isPlain() && design.laterFields() == LaterFields.OPEN) {
            settings.put("kafka_new_fields_in", SqlText.string(design.envelope().rowPath()));
        }
        ColumnChoice kept = design.added().get(AddedColumn.NEW_FIELDS);
        if (kept != null) {
            settings.put("kafka_new_fields", "'keep'");
            settings.put("kafka_new_fields_column", SqlText.string(kept.name()));
        }
        settings.keySet().removeAll(request.fixed());
        Map<String, String> proposed = new HashMap<>(settings);
        request.settings()
                .forEach(given -> settings.put(given.name(), SqlText.literal(Objects.requireNonNull(given.value()))));
        Predicate<String> holds = name -> proposed.containsKey(name) && proposed.get(name).equals(settings.get(name));
        boolean isGroupNew = request.group().isEmpty() && !request.fixed().contains(GROUP);
        return statement(
                "queue", "CREATE TABLE " + SqlText.name(names.queue()) + columns(new ViewQuery(design).queueColumns())
                        + "\nENGINE = Kafka(" + arguments + ")" + settings(settings),
                "Reads the topic and stores nothing." + (!isGroupNew ? " Its group must have no other consumers."
                        : holds.test("kafka_auto_offset_reset") && !settings.containsKey("kafka_start_timestamp")
                                ? " Its group is new, so it starts at the oldest message."
                                : " Its group is new.")
                        + (holds.test("kafka_handle_error_mode")
                                ? " A message that does not fit goes to system.dead_letter_queue, from where it can be replayed."
                                : "")
                        + (holds.test(FormatSetting.INPUT_FORMAT_EXACT_VALUES.settingName())
                                ? " A value does not fit if its type would change it, as an integer would change 007."
                                : ""));
    }

    private Proposal.Line view() {
        String query = new ViewQuery(design).text(names.queue());
        return statement("view", view(names.view(), design.isReplacing() ? whole() : names.table(),
                request.hasOnlyLake() ? lake.orElseThrow().converting(query) : query),
                "Moves each message into the table exactly once. Reading starts with this statement, so it comes last."
                        + (design.envelope().isChange()
                                ? " A TRUNCATE in the source is not applied, and becomes a dead letter."
                                : ""));
    }

    static String view(QualifiedName name, QualifiedName target, String query) {
        return "CREATE MATERIALIZED VIEW " + SqlText.name(name) + " TO " + SqlText.name(target) + " AS\n" + query
                + "\nSETTINGS materialized_view_error_mode = 'dead_letter_queue'";
    }

    /** @param settings their values as SQL */
    static String settings(Map<String, String> settings) {
        return settings.isEmpty() ? ""
                : settings.entrySet()
                        .stream()
                        .map(setting -> SqlText.identifier(setting.getKey()) + " = " + setting.getValue())
                        .collect(Collectors.joining(",\n    ", "\nSETTINGS ", ""));
    }

    /** A first query. If a table has the rows, its answer makes a chart. */
    String query() {
        if (request.hasOnlyLake()) {
            return lake.orElseThrow().progressQuery();
        }
        String from = " FROM " + SqlText.name(whole()) + (design.isReplacing() ? " FINAL" : "");
        String count = FreeNames.first("row_count",
                name -> design.columns().stream().anyMatch(column -> column.name().equals(name)));
        return design.time(today)
                .map(time -> TypeTraits.plain(time.type()) instanceof DateType ? SqlText.identifier(time.name())
                        : "toStartOfMinute(" + SqlText.identifier(time.name()) + ") AS minute")
                .map(time -> "SELECT " + time + ", count() AS " + count + from + " GROUP BY 1 ORDER BY 1 DESC LIMIT 60")
                .or(() -> design.dictionaries()
                        .stream()
                        .findFirst()
                        .map(name -> "SELECT " + SqlText.identifier(name) + ", count() AS " + count + from
                                + " GROUP BY 1 ORDER BY 2 DESC LIMIT 20"))
                .orElse("SELECT *" + from + " LIMIT 20");
    }

    private String added(AddedColumn column) {
        return SqlText.identifier(Objects.requireNonNull(design.added().get(column)).name());
    }

    static String columns(List<Field> columns) {
        return columns.stream()
                .map(column -> SqlText.identifier(column.name()) + " " + column.type().prettyText(1))
                .collect(Collectors.joining(",\n    ", "\n(\n    ", "\n)"));
    }

    private static String key(List<String> columns) {
        return columns.isEmpty() ? "tuple()" : columns.size() == 1 ? list(columns) : "(" + list(columns) + ")";
    }

    private static String list(List<String> columns) {
        return columns.stream().map(SqlText::identifier).collect(Collectors.joining(", "));
    }
}
