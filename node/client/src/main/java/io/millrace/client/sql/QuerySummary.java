package io.millrace.client.sql;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The counters of X-ClickHouse-Summary; rows are -1 where the header does not tell. */
public record QuerySummary(long readRows, long readBytes, long writtenRows, long resultRows) {

    /** @param isFinal whether the header was sent after the last row */
    static QuerySummary parse(String header, boolean isFinal) {
        return new QuerySummary(isFinal ? value(header, "read_rows") : -1, value(header, "read_bytes"),
                value(header, "written_rows"),
                isFinal ? value(header, "result_rows") : -1);
    }

    /** Of two finished statements. */
    QuerySummary plus(QuerySummary next) {
        return new QuerySummary(readRows + next.readRows, readBytes + next.readBytes, writtenRows + next.writtenRows,
                resultRows + next.resultRows);
    }

    private static long value(String header, String key) {
        Matcher found = Pattern.compile("\"" + key + "\":\"([0-9]{1,18})\"").matcher(header);
        return found.find() ? Long.parseLong(found.group(1)) : -1;
    }

    /** As clickhouse-client closes a result: {@code 3 rows in set. Elapsed: 0.002 sec.} */
    String describe(boolean hasRows, double elapsedSeconds) {
        StringBuilder line = new StringBuilder();
        if (hasRows && resultRows >= 0) {
            line.append(rows(resultRows)).append(" in set. ");
        } else if (!hasRows && writtenRows > 0) {
            line.append(rows(writtenRows)).append(" written. ");
        } else if (!hasRows) {
            line.append("0 rows in set. ");
        }
        line.append(String.format(Locale.ROOT, "Elapsed: %.3f sec.", elapsedSeconds));
        if (readRows >= 1000 && elapsedSeconds > 0) {
            line.append(" Processed ").append(throughput(readRows, readBytes, elapsedSeconds));
        }
        return line.toString();
    }

    static String throughput(long rows, long bytes, double seconds) {
        return String.format(Locale.ROOT, "%s rows, %sB (%s rows/s., %sB/s.)", quantity((double) rows, true),
                quantity((double) bytes, false),
                quantity(rows / seconds, true), quantity(bytes / seconds, false));
    }

    /** Returns a text such as {@code 1.20 million rows, 30.00 MB}. */
    public static String size(long rows, long bytes) {
        return (rows < 1000 ? rows(rows) : quantity((double) rows, true) + " rows") + ", "
                + (bytes < 1000 ? bytes + " " : quantity((double) bytes, false)) + "B";
    }

    private static String rows(long count) {
        return count == 1 ? "1 row" : count + " rows";
    }

    private static String quantity(double value, boolean words) {
        String[] units = words
                ? new String[] {"", " thousand", " million", " billion", " trillion"}
                : new String[] {" ", " K", " M", " G", " T"};
        double rest = Math.max(0, value);
        int unit = 0;
        while (rest >= 1000 && unit < units.length - 1) {
            rest /= 1000;
            unit++;
        }
        return String.format(Locale.ROOT, "%.2f%s", rest, units[unit]);
    }
}
