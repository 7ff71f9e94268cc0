package io.millrace.jmh.many;

import io.millrace.api.terminal.TextTable;
import io.millrace.jmh.measure.Numbers;
import java.util.List;
import java.util.Locale;

/** The figures of a run beside their targets. */
final class Findings {
    private final TextTable table = TextTable.markdown(List.of("figure", "measured", "target", "met"));
    private boolean areAllMet = true;

    void add(String what, double figure) {
        table.row(List.of(what, text(figure), "", ""));
    }

    void add(String what, long count) {
        add(what, (double) count);
    }

    void atMost(String what, double figure, double target) {
        areAllMet &= figure <= target;
        table.row(List.of(what, text(figure), "<= " + text(target), figure <= target ? "yes" : "no"));
    }

    private static String text(double figure) {
        return figure < 10 && figure != Math.rint(figure) ? String.format(Locale.ROOT, "%.3f", figure)
                : Numbers.whole(figure);
    }

    boolean areAllMet() {
        return areAllMet;
    }

    void print() {
        table.lines().forEach(System.out::println);
    }
}
