package io.millrace.pipelines.proposal;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.pipelines.source.MySqlConnection;
import io.millrace.pipelines.source.PostgreSqlConnection;
import io.millrace.pipelines.source.SourceAddress;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.pipelines.source.SourceTable;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a proposal for a mirror says after a look at the source's catalog: what will not arrive, and which settings the connector needs. */
public record SourceNotices(SourceAddress address) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MOST_NOTES = 50;
    /** Each table takes a few queries. The mirror reads the catalog of every table when it is created. */
    private static final int MOST_TABLES = 1000;

    /**
     * Returns a proposal with the notes about the source. One that cannot be reached is a note too, since a mirror works without it.
     *
     * @param topics a topic or a pattern, whose last two words are those of the source's schema and table
     */
    public Proposal addedTo(Proposal proposal, String topics) {
        List<Proposal.Line> lines = new ArrayList<>(proposal.lines());
        try (SourceConnection source = address.connect()) {
            List<SourceTable> tables = source.tableNames()
                    .stream()
                    .filter(tablesOf(topics))
                    .limit(MOST_TABLES)
                    .flatMap(name -> source.table(name).stream())
                    .toList();
            List<String> notes = Stream
                    .concat(source.serverNotes().stream(), tables.stream().flatMap(SourceNotices::notesOf))
                    .toList();
            // These notes guess at what the catalog tells.
            lines.removeIf(line -> line.kind() == Proposal.Kind.NOTE
                    && Set.of("truncate", "partitions").contains(line.name()));
            lines.add(Proposal.Line.note("source", tables.size(),
                    "The source has " + tables.size() + (tables.size() == 1 ? " such table." : " such tables.")
                            + (notes.isEmpty() ? " Its catalog shows nothing that will not arrive." : "")));
            notes.stream().limit(MOST_NOTES).forEach(note -> lines.add(Proposal.Line.note("source_note", "", note)));
            if (notes.size() > MOST_NOTES) {
                lines.add(Proposal.Line.note("source_note", "",
                        "The column notes of system.mirrors will have " + (notes.size() - MOST_NOTES) + " more."));
            }
            lines.add(Proposal.Line.note("connector", JSON.valueToTree(connectorSettings(source)).toPrettyString(),
                    "Besides its connection and topic.prefix, the connector needs these settings:"));
        } catch (UserException e) {
            lines.add(Proposal.Line.note("source_note", "",
                    e.getMessage() + ". The mirror works without it, but is not verified."));
        }
        return new Proposal(lines);
    }

    /** The prefix may have dots, and a pattern such as {@code shop.*} stands for all schemas. */
    static Predicate<String> tablesOf(String topics) {
        List<String> words = List.of(topics.split("\\.", -1));
        String glob = words.size() < 3 ? "*" : String.join(".", words.subList(words.size() - 2, words.size()));
        Predicate<String> matches = Pattern
                .compile(Stream.of(glob.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")))
                .asMatchPredicate();
        return table -> matches.test(table.replaceAll("[^\\w.-]", "_"));
    }

    private static Stream<String> notesOf(SourceTable table) {
        return Stream.of(table.notes().stream(),
                Stream.of(
                        "It has no primary key, so its mirror is a log of changes, or takes a unique index for its key.")
                        .filter(_ -> table.primaryKey().isEmpty()),
                table.columns()
                        .stream()
                        .filter(column -> column.reading().isEmpty())
                        .map(column -> "Column " + column.name() + " will not be compared, because "
                                + column.whyUnread() + "."))
                .flatMap(each -> each)
                .map(note -> table.name() + ": " + note);
    }

    private Map<String, String> connectorSettings(SourceConnection source) {
        Map<String, String> settings = new LinkedHashMap<>();
        switch (source) {
            case PostgreSqlConnection postgres -> {
                settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
                settings.put("plugin.name", "pgoutput");
                settings.put("lsn.flush.mode", "connector_and_driver");
                settings.put("table.exclude.list",
                        postgres.partitionNames()
                                .stream()
                                .map(name -> name.replaceAll("\\W", "\\\\$0"))
                                .collect(Collectors.joining(",")));
            }
            case MySqlConnection _ -> {
                settings.put("connector.class", "io.debezium.connector.mysql.MySqlConnector");
                settings.put("bigint.unsigned.handling.mode", "precise");
                settings.put("connect.keep.alive.interval.ms", "5000");
            }
        }
        settings.put("heartbeat.interval.ms", "5000");
        settings.put("skipped.operations", "none");
        settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
        settings.put("value.converter.replace.null.with.default", "false");
        settings.values().removeIf(String::isEmpty);
        return settings;
    }
}
