package io.millrace.jmh.measure;

import io.millrace.api.terminal.TextTable;
import io.millrace.deploy.cli.Tool;
import java.util.List;
import java.util.Locale;

/** Figures beside their targets. Owned by one thread. */
public final class Verdicts {
    private final TextTable table = TextTable.markdown(List.of("figure", "measured", "target", "met"));
    private boolean isMet = true;

    /** Adds a figure without a target. */
    public void add(String figure, double value) {
        table.row(List.of(figure, text(value), "", ""));
    }

    public void add(String figure, long count) {
        add(figure, (double) count);
    }

    public void atLeast(String figure, double value, double target) {
        judge(figure, value, ">= " + text(target), value >= target);
    }

    public void atMost(String figure, double value, double target) {
        judge(figure, value, "<= " + text(target), value <= target);
    }

    private void judge(String figure, double value, String target, boolean holds) {
        table.row(List.of(figure, text(value), target, holds ? "yes" : "no"));
        isMet &= holds;
    }

    private static String text(double value) {
        return value < 10 && value != Math.rint(value) ? String.format(Locale.ROOT, "%.3f", value)
                : Numbers.whole(value);
    }

    /** Prints the table, and returns the command's exit status. */
    public int print() {
        table.print(System.out);
        return isMet ? Tool.OK : Tool.FAILED;
    }
}
