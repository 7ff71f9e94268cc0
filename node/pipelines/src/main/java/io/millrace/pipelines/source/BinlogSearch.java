package io.millrace.pipelines.source;

import io.millrace.formats.debezium.ChangePosition;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Searches MySQL's binary log for a change of one table that comes after a sent change and before a place. Each call reads a limited number of events, and
 * the next goes on from there. It belongs to one thread.
 */
public final class BinlogSearch {

    private static final int EVENTS_PER_PAGE = 2000;
    private static final int PAGES_PER_CALL = 25;
    private static final Pattern TABLE_ID = Pattern.compile("(?s)table_id: (\\d+)(?: \\((.*)\\))?.*");
    private static final String UNSENT = "The binary log has a change of the table that the connector has not sent.";

    private final String table;
    private final Pattern truncate;
    private final ChangePosition sent;
    private final LogPlace end;
    /** An event names its table by a number, which an earlier event of the same statement defines. */
    private final Set<String> otherTables = new HashSet<>();
    private long file;
    private long offset;
    private boolean isOwnLog;

    /** @param table with its database */
    public BinlogSearch(String table, ChangePosition sent, LogPlace end) {
        this.table = table;
        this.truncate = Pattern
                .compile("(?is).*\\btruncate\\b.*" + Pattern.quote(table.substring(table.indexOf('.') + 1)) + ".*");
        this.sent = sent;
        this.end = end;
        this.file = sent.file();
        this.offset = sent.place();
    }

    public ChangePosition sent() {
        return sent;
    }

    /** Returns why the table may have such a change; empty if it has none. */
    public Optional<String> whyNotAllSent(MySqlConnection source) {
        isOwnLog = isOwnLog || hasSentChange(source);
        if (!isOwnLog) {
            return Optional.of(
                    "The source's binary log does not have the connector's latest change. It was purged, or the connector reads another server.");
        }
        for (int page = 0; page < PAGES_PER_CALL && !isAtEnd(); page++) {
            List<List<String>> events = events(source, EVENTS_PER_PAGE);
            for (List<String> event : events) {
                if (!isAtEnd() && isUnsentChange(event)) {
                    return Optional.of(UNSENT);
                }
                offset = Long.parseLong(event.get(4));
            }
            if (events.size() < EVENTS_PER_PAGE) {
                file++;
                offset = 0;
            }
        }
        return Optional.of("The binary log after the connector's latest change has not been searched to its end.")
                .filter(_ -> !isAtEnd());
    }

    private boolean isAtEnd() {
        return file > end.fileNumber() || (file == end.fileNumber() && offset >= end.offset());
    }

    /** The positions of a replica's log are others, and it may be behind. There, the file ends too early, or no event begins at that position. */
    private boolean hasSentChange(MySqlConnection source) {
        return source.ask("SHOW BINARY LOGS")
                .stream()
                .anyMatch(log -> log.getFirst().equals(end.fileName(file)) && Long.parseLong(log.get(1)) >= offset)
                && events(source, 1).stream().allMatch(event -> Long.parseLong(event.get(1)) == offset);
    }

    private List<List<String>> events(MySqlConnection source, int limit) {
        return source.ask("SHOW BINLOG EVENTS IN '" + end.fileName(file).replaceAll("['\\\\]", "$0$0") + "' FROM "
                + offset + " LIMIT " + limit);
    }

    private boolean isUnsentChange(List<String> event) {
        Matcher id = TABLE_ID.matcher(event.get(5));
        if (id.matches() && id.group(2) != null) {
            boolean _ = id.group(2).equals(table) ? otherTables.remove(id.group(1)) : otherTables.add(id.group(1));
            return false;
        }
        boolean isSent = file == sent.file() && Long.parseLong(event.get(1)) == sent.place() && sent.sourceTimeMs() > 0;
        return !isSent && (id.matches() ? !otherTables.contains(id.group(1))
                : event.get(2).equals("Query") && truncate.matcher(event.get(5)).matches());
    }
}
