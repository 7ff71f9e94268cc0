package io.millrace.client.doctor;

import io.millrace.api.terminal.TextTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The text and the exit status of {@code millrace doctor}. Pure. */
final class DoctorReport {
    static final int TROUBLE = 1;
    static final int INCOMPLETE = 3;

    private static final int SHOWN_PER_CHECK = 8;
    private static final int MAX_LINE_CHARS = 1000;
    private static final String INDENT = " ".repeat(21);

    private DoctorReport() {}

    /** The worst first. Names and errors may hold anything, so control characters are taken out. */
    static List<String> lines(String check, List<Finding> findings) {
        List<String> lines = new ArrayList<>();
        findings.stream()
                .sorted(Comparator.comparing(Finding::level).reversed())
                .limit(SHOWN_PER_CHECK)
                .forEach(finding -> {
                    String level = finding.level() == Finding.Level.OK ? "ok" : finding.level().name();
                    lines.add("%-5s %-14s %s".formatted(level, check, shown(finding.text())));
                    finding.remedy().forEach(line -> lines.add(INDENT + "  " + shown(line)));
                });
        if (findings.size() > SHOWN_PER_CHECK) {
            lines.add(INDENT + "... and " + (findings.size() - SHOWN_PER_CHECK) + " more, none of them worse.");
        }
        return lines;
    }

    /** A long text loses its middle, because its end says what to do. */
    private static String shown(String text) {
        int half = MAX_LINE_CHARS / 2;
        return TextTable.oneLine(text.length() <= MAX_LINE_CHARS ? text
                : text.substring(0, half) + " ... " + text.substring(text.length() - half));
    }

    static String summary(List<Finding> all) {
        long failures = count(all, Finding.Level.FAIL);
        long warnings = count(all, Finding.Level.WARN);
        String found = failures + warnings == 0
                ? "No trouble found."
                : Finding.count(failures, "failure") + " and " + Finding.count(warnings, "warning") + ".";
        return count(all, Finding.Level.SKIP) == 0 ? found : found + " Not everything could be checked.";
    }

    static int exitStatus(List<Finding> all) {
        if (count(all, Finding.Level.FAIL) + count(all, Finding.Level.WARN) > 0) {
            return TROUBLE;
        }
        return count(all, Finding.Level.SKIP) > 0 ? INCOMPLETE : 0;
    }

    private static long count(List<Finding> all, Finding.Level level) {
        return all.stream().filter(finding -> finding.level() == level).count();
    }
}
