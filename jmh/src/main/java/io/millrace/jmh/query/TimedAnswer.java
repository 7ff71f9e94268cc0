package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The rows that a statement gave, as TabSeparated, and how long it took. */
record TimedAnswer(String rows, double elapsedMs) {
    private static final Pattern CELL_END = Pattern.compile("[\t\n]");
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");
    /** ClickHouse takes quantiles of a sample, and sums floats in any order. */
    private static final double TOLERANCE = 0.02;

    /** Whether the cells are the same. If one of two numbers has a fraction, they may differ slightly. */
    boolean agreesWith(TimedAnswer other) {
        String[] ours = CELL_END.split(rows.strip(), -1);
        String[] theirs = CELL_END.split(other.rows.strip(), -1);
        return ours.length == theirs.length && IntStream.range(0, ours.length).allMatch(i -> agree(ours[i], theirs[i]));
    }

    /** @throws CommandException unless {@link #agreesWith} */
    void demandAgreement(TimedAnswer other, String query) {
        if (!agreesWith(other)) {
            throw new CommandException("the answers differ: " + query + "\n" + rows + "against\n" + other.rows);
        }
    }

    private static boolean agree(String a, String b) {
        if (!NUMBER.matcher(a).matches() || !NUMBER.matcher(b).matches() || !(a + b).contains(".")) {
            return a.equals(b);
        }
        double x = Double.parseDouble(a);
        return Math.abs(x - Double.parseDouble(b)) <= TOLERANCE * Math.abs(x);
    }
}
