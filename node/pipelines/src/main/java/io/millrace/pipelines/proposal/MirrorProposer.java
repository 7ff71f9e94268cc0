package io.millrace.pipelines.proposal;

import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.ChangeSample;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.consume.KafkaTableReader;
import io.millrace.ingest.peek.TopicSample;
import io.millrace.ingest.peek.TopicSummary;
import io.millrace.ingest.settings.MirrorLakeSettings;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.pipelines.mirror.MirrorDesign;
import io.millrace.pipelines.mirror.TopicGlob;
import io.millrace.pipelines.naming.PlainNames;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Proposes a mirror for a topic of Debezium's, or for all topics of a database. */
public record MirrorProposer(PipelineRequest request) {
    private static final int SHOWN_TOPICS = 10;

    /**
     * @param oldest the first messages of the topic
     * @param parsers gives the parser of a Kafka table
    * @param takesNotes whether no node has release 0.4
    */
    public Proposal ofTopic(TopicSample oldest, ChangeSample changes, boolean takesNotes,
            Function<DdlStatement.CreateTable, SampleParser> parsers) {
        String topic = oldest.topic().name();
        FreeNames names = FreeNames.of(request, topic);
        MirrorDesign design = MirrorDesign.of(new MirrorDesign.Names(names.table(),
                request.hasShards() ? names.distributed() : names.table(), names.queue(), names.view()), changes,
                request.structure());
        SourceLayout layout = MirrorDesign.layoutOf(changes);
        String queue = design.queue("Kafka(" + SqlText.format(request.brokers()) + ")",
                settings(design, changes, oldest.topic(), takesNotes));
        List<Proposal.Line> lines = new ArrayList<>(statements(design, queue));
        lines.add(new Proposal.Line(Proposal.Kind.FORMAT, DebeziumDecoder.FORMAT, DebeziumDecoder.FORMAT,
                "The messages are Debezium's change events" + (layout.isFlat() ? ", without their envelopes" : "")
                        + ". The columns come from their " + (layout.isDeclared() ? "schema." : "values.")));
        design.tableColumns()
                .forEach(column -> lines
                        .add(new Proposal.Line(Proposal.Kind.COLUMN, column.name(), column.declaredType().text(),
                                reasonFor(column.name(), design, layout))));
        String target = SqlText.name(design.names().target());
        lines.add(Proposal.Line.note("sample", oldest.messages().size(),
                "The sample has the oldest " + oldest.messages().size()
                        + " of about " + oldest.topic().messageCount()
                        + " messages. The table begins with their columns, and follows"
                        + " the source from there: see system.mirrors."));
        lines.add(Proposal.Line.note("target", target, "The rows will be in " + target + "."));
        lines.add(Proposal.Line.note("queue", SqlText.name(names.queue()),
                "The Kafka table is " + SqlText.name(names.queue()) + "."));
        lines.add(Proposal.Line.note("query", firstQuery(design), "A first query to try."));
        if (MirrorDesign.missesRows(changes, oldest.topic())) {
            lines.add(noteOnRemoved(List.of(topic)));
        } else if (changes.beginsWithLaterChange()) {
            lines.add(Proposal.Line.note("no_snapshot", "",
                    "The topic begins with an update or a delete, so the source has older rows. They are missing until the connector takes a snapshot."));
        }
        addWarnings(layout, (name, reason) -> lines.add(Proposal.Line.note(name, "", reason)));
        lines.addAll(dryRun(oldest.messages(), design,
                parsers.apply((DdlStatement.CreateTable) SqlParser.parse(queue).statement())));
        return new Proposal(lines);
    }

    private static Proposal.Line noteOnRemoved(List<String> topics) {
        return Proposal.Line.note("removed", "", "Kafka has removed the oldest messages of " + listed(topics)
                + ". Rows that were only in those are missing until the connector takes a new snapshot.");
    }

    private static String listed(List<String> topics) {
        return String.join(", ", topics.subList(0, Math.min(topics.size(), SHOWN_TOPICS)))
                + (topics.size() > SHOWN_TOPICS ? " and more" : "");
    }

    /** Its answer makes a chart: rows by their first time, or else by their first text. */
    private static String firstQuery(MirrorDesign design) {
        String from = " FROM " + SqlText.name(design.names().target());
        String count = ", count() AS " + FreeNames.first("row_count",
                name -> design.tableColumns().stream().anyMatch(column -> column.name().equals(name)));
        Function<Predicate<DataType>, Optional<String>> first = isWanted -> design.tableColumns()
                .stream()
                .filter(column -> isWanted.test(TypeTraits.plain(column.type())))
                .map(column -> SqlText.identifier(column.name()))
                .findFirst();
        return first.apply(TimeType.class::isInstance)
                .map(time -> "SELECT toDate32(" + time + ")" + count + from + " GROUP BY 1 ORDER BY 1 DESC LIMIT 60")
                .or(() -> first.apply(StringType.STRING::equals)
                        .map(text -> "SELECT " + text + count + from + " GROUP BY 1 ORDER BY 2 DESC LIMIT 20"))
                .orElse("SELECT *" + from + " LIMIT 20");
    }

    private Map<String, String> settings(MirrorDesign design, ChangeSample changes, TopicSummary topic,
            boolean takesNotes) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("kafka_topic_list", SqlText.string(topic.name()));
        settings.put("kafka_group_name", SqlText.string(request.group()
                .orElse("millrace-" + PlainNames.of(design.names().local().name()) + "-" + request.unique())));
        settings.putAll(design.settings(changes, topic, takesNotes));
        settings.keySet().removeAll(request.fixed());
        settings.putAll(given());
        return settings;
    }

    private Map<String, String> given() {
        Map<String, String> settings = new LinkedHashMap<>();
        request.settings()
                .forEach(given -> settings.put(given.name(), SqlText.literal(Objects.requireNonNull(given.value()))));
        return settings;
    }

    private static List<Proposal.Line> statements(MirrorDesign design, String queue) {
        List<Proposal.Line> statements = new ArrayList<>();
        statements.add(PipelineText.statement("table", design.table(), design.key().isEmpty() ? "Keeps every change."
                : "Keeps the latest row of each " + String.join(", ", design.tableKey())
                        + ". Queries see only those, also without FINAL."));
        design.distributed()
                .ifPresent(sql -> statements.add(PipelineText.statement("distributed", sql,
                        "Each shard has only its own rows, so query this table.")));
        statements.add(PipelineText.statement("queue", queue,
                "Reads the topic and stores nothing. Millrace keeps what it knows of the"
                        + " source in the settings kafka_mirror_…, so leave those as they are."));
        statements.add(PipelineText.statement("view", design.view(),
                "Moves each change into the table exactly once. Reading starts with this statement, so it comes last."));
        return statements;
    }

    private String reasonFor(String column, MirrorDesign design, SourceLayout layout) {
        return switch (column) {
            case ChangeColumns.VERSION -> "Orders the changes.";
            case ChangeColumns.DELETED -> "1 for a delete.";
            case ChangeColumns.OPERATION -> "c, u or d; r for a row of a snapshot.";
            default ->
                (request.structure().stream().flatMap(List::stream).anyMatch(field -> field.name().equals(column))
                        ? "As you gave it"
                        : layout.isDeclared() ? "As the schema declares it" : "Guessed from its values")
                        + (design.tableKey().contains(column) ? ". In the key." : ".");
        };
    }

    private void addWarnings(SourceLayout layout, BiConsumer<String, String> note) {
        if (layout.key().isEmpty()) {
            note.accept("no_key",
                    "The messages have no keys, so the table is a log of all changes, and has a change twice if the"
                            + " connector sends it twice. For a copy of the source table, give it a primary key, or set message.key.columns in the connector.");
        }
        if (!layout.isDeclared()) {
            note.accept("no_schema",
                    "Without a schema, decimals and bytes look like Base64 texts, dates and times like numbers, and"
                            + " the default of a new column is not known. Give such columns their types in the structure, as in"
                            + " 'total Decimal(10, 2), day Date32', or set schemas.enable in the converter.");
        }
        note.accept("truncate", layout.isFlat()
                ? "ExtractNewRecordState sends no TRUNCATE and no end of a snapshot, and in the mode drop no delete. Without it, the table follows these."
                : "The connector sends a TRUNCATE only with skipped.operations = none.");
        if (ProposalNotes.hasSecret(request.settings())) {
            note.accept("password", "The statements have your password. A named collection would keep it out.");
        }
    }

    /** What the mirror will follow is no error. */
    private static List<Proposal.Line> dryRun(List<KeptMessage> messages, MirrorDesign design, SampleParser parser) {
        Schema columns = new Schema(design.queueColumns());
        RecordDecoder decoder = KafkaTableReader.decoder(columns, parser.table(), parser.base());
        BlockBuilder rows = new BlockBuilder(columns, 1);
        List<RejectedMessage> rejected = new ArrayList<>();
        long rowCount = 0;
        for (KeptMessage message : messages) {
            try {
                rows.clear();
                rowCount += Math.max(0, decoder.decode(message.topic(), message.content(), rows));
            } catch (UserException e) {
                rejected.add(new RejectedMessage(message, String.valueOf(e.getMessage())));
            } catch (DecoderUnavailableException e) {
                switch (((DebeziumDecoder) decoder.rows()).awaited().orElseThrow(() -> e.toUser(message.toString()))) {
                    case SourceEvent.UnfitValue value -> rejected.add(
                            new RejectedMessage(message, value.error() + ". The table would wait, and ask for a type"));
                    case SourceEvent.NullKey key -> rejected.add(new RejectedMessage(message,
                            "Column " + key.column() + " of the key is NULL. The table would wait, and ask"));
                    case SourceEvent.NewLayout _,SourceEvent.SnapshotBound _,SourceEvent.NewNotes _ -> rowCount++;
                    case SourceEvent.Truncate _ -> {} // it has no row
                }
            }
        }
        return DryRun.linesOf(rowCount, rejected, messages.size());
    }

    /** @param topics those that the brokers have now */
    public Proposal ofDatabase(TopicGlob glob, List<TopicSummary> topics) {
        Predicate<String> isMirrored = TopicPattern.of(List.of(glob.pattern())).asMatchPredicate();
        Function<ToLongFunction<TopicSummary>, List<String>> having = count -> topics.stream()
                .filter(topic -> count.applyAsLong(topic) > 0)
                .map(TopicSummary::name)
                .filter(isMirrored)
                .toList();
        List<String> found = having.apply(TopicSummary::messageCount);
        List<String> shortened = having.apply(TopicSummary::removedCount);
        String database = SqlText.identifier(request.database());
        Map<String, String> settings = given();
        request.group().ifPresent(group -> settings.put("kafka_group_name", SqlText.string(group)));
        List<Proposal.Line> lines = new ArrayList<>();
        lines.add(new Proposal.Line(Proposal.Kind.FORMAT, DebeziumDecoder.FORMAT, DebeziumDecoder.FORMAT,
                "Each topic is a table of a database."));
        request.lake().map(named -> new DatabaseLakeText(named, request.database())).ifPresent(lake -> {
            lake.collection().ifPresent(lines::add);
            lines.add(lake.note());
            settings.put(MirrorLakeSettings.PLACE, SqlText.string(lake.place()));
        });
        lines.add(PipelineText.statement("database",
                "CREATE DATABASE " + database + "\nENGINE = Debezium(" + SqlText.format(request.brokers())
                        + ", " + SqlText.string(glob.text()) + ")" + PipelineText.settings(settings),
                "Each topic gets a table as soon as it has a message, also one that comes later. The tables follow the source's columns and keys."));
        lines.add(Proposal.Line.note("accepted", found.size(), found.isEmpty() ? "No such topic has messages yet."
                : found.size() + " topics have messages now: " + listed(found) + "."));
        if (!shortened.isEmpty()) {
            lines.add(noteOnRemoved(shortened));
        }
        lines.add(Proposal.Line.note("target", database + "." + MirrorTables.STATUS, "It lists the tables."));
        lines.add(Proposal.Line.note("query",
                "SELECT table, state, snapshot, lag_messages, question"
                        + (request.lake().isPresent() ? ", lake_as_of, lake_error" : "") + " FROM " + database + "."
                        + MirrorTables.STATUS,
                "A first query to try."));
        lines.add(Proposal.Line.note("truncate", "",
                "The connector sends a TRUNCATE only with skipped.operations = none."));
        lines.add(Proposal.Line.note("partitions", "",
                "A partitioned table of PostgreSQL gets its changes only if the publication has publish_via_partition_root, and then its partitions get none."));
        lines.add(Proposal.Line.note("no_schema", "",
                "If the messages are JSON without schemas, decimals and bytes stay Base64 texts, and dates and times stay numbers."));
        return new Proposal(lines);
    }

    /** The name of the database for such topics: that of the connector's prefix, unless it is taken. */
    public static String databaseFor(TopicGlob glob, Predicate<String> isTaken) {
        String prefix = glob.text().replaceFirst("[.*].*", "");
        return FreeNames.first(prefix.isEmpty() ? "mirror" : PlainNames.of(prefix), isTaken);
    }
}
