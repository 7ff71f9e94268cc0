package io.millrace.jmh.function;

import io.millrace.values.text.Utf8;
import java.util.List;

/**
 * A line of {@code expressions.tsv}.
 *
 * @param isCore whether it is one of the 33 most common, which have a mean of their own. A star follows their family in the file
 */
record TimedExpression(String family, boolean isCore, String sql) {
    static List<TimedExpression> all() {
        return Utf8.resource(TimedExpression.class, "expressions.tsv")
                .lines()
                .map(line -> line.split("\t", 2))
                .map(cells -> new TimedExpression(cells[0].replace("*", ""), cells[0].endsWith("*"), cells[1]))
                .toList();
    }

    /** Both engines compute the argument of {@code ignore} for every row, and do next to nothing else. */
    String timedQuery() {
        return "SELECT count() FROM events WHERE NOT ignore(" + sql + ")";
    }

    /** A checksum of the text of every row's value. */
    String checkedQuery() {
        return "SELECT sum(cityHash64(big, ifNull(toString(" + sql + "), 'NULL'))) FROM events";
    }
}
