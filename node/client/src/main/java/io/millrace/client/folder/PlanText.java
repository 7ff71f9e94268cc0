package io.millrace.client.folder;

import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.QuerySummary;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes a plan for people. Pure. */
public record PlanText(PlanAnswer plan, LocalFolder folder) {
    private static final Map<String, String> LABELS = Map.of("note", "Note", "drift", "Drift", "stop", "Stop", "job",
            "Waiting", "mirror", "Waiting");

    /** Returns each mistake on a line that begins with file, line and column, which editors and CI systems recognize. */
    public String mistakes() {
        List<PlanAnswer.Row> mistakes = plan.of("mistake");
        return mistakes.stream()
                .map(row -> TextTable.oneLine(folder.directory() + File.separator + row.object() + ": " + row.text())
                        + "\n")
                .collect(Collectors.joining()) + counted(mistakes.size(), "mistake") + " in the files.";
    }

    /** Returns a script, with all that is no statement in comments. */
    String sql() {
        StringBuilder out = new StringBuilder();
        List<PlanAnswer.Row> steps = plan.steps();
        for (int i = 0; i < steps.size(); i++) {
            PlanAnswer.Row step = steps.get(i);
            out.append("-- ")
                    .append(i + 1)
                    .append(". ")
                    .append(TextTable.oneLine(step.object() + ": " + step.text()))
                    .append('\n');
            details(step).forEach(line -> out.append("--    ").append(TextTable.oneLine(line)).append('\n'));
            out.append(TextTable.printableSql(step.statement())).append("\n\n");
        }
        remarks().forEach(row -> out.append("-- ")
                .append(LABELS.get(row.kind()))
                .append(": ")
                .append(TextTable.oneLine(row.text()))
                .append('\n'));
        return out.append("-- ").append(TextTable.oneLine(summary())).append('\n').toString();
    }

    /** Returns a comment for a pull request. */
    String markdown() {
        StringBuilder out = new StringBuilder("### ").append(escaped(summary())).append("\n\n");
        plan.of("mistake")
                .forEach(row -> out.append("- **")
                        .append(escaped(row.object()))
                        .append("**: ")
                        .append(escaped(row.text()))
                        .append('\n'));
        remarks().forEach(row -> out.append("- **")
                .append(LABELS.get(row.kind()))
                .append(":** ")
                .append(escaped(row.text()))
                .append('\n'));
        List<PlanAnswer.Row> steps = plan.steps();
        for (int i = 0; i < steps.size(); i++) {
            PlanAnswer.Row step = steps.get(i);
            out.append(i == 0 && remarks().isEmpty() ? "" : "\n")
                    .append("**")
                    .append(i + 1)
                    .append(". ")
                    .append(escaped(step.object()))
                    .append("**: ")
                    .append(escaped(step.text()))
                    .append("\n\n");
            details(step).forEach(line -> out.append("> ").append(escaped(line)).append("\n\n"));
            // No run of backticks in the statement may be as long as the fence.
            String fence = "`".repeat(Math.max(3,
                    Pattern.compile("`+")
                            .matcher(step.statement())
                            .results()
                            .mapToInt(run -> run.group().length() + 1)
                            .max()
                            .orElse(0)));
            out.append(fence)
                    .append("sql\n")
                    .append(TextTable.printableSql(step.statement()))
                    .append('\n')
                    .append(fence)
                    .append('\n');
        }
        return out.toString();
    }

    private static String escaped(String text) {
        return TextTable.oneLine(text).replaceAll("[\\\\`*_\\[\\]<>|#~&!$@]", "\\\\$0");
    }

    private List<PlanAnswer.Row> remarks() {
        return plan.rows().stream().filter(row -> LABELS.containsKey(row.kind())).toList();
    }

    private static List<String> details(PlanAnswer.Row step) {
        List<String> lines = new ArrayList<>();
        if (step.rowCount() > 0) {
            lines.add("Goes through " + QuerySummary.size(step.rowCount(), step.sizeBytes()) + " on disk.");
        }
        if (!step.loss().isEmpty()) {
            lines.add("Lost: " + step.loss());
        }
        return lines;
    }

    private String summary() {
        String name = "Folder " + folder.name() + ": ";
        if (plan.has("mistake")) {
            return name + counted(plan.of("mistake").size(), "mistake");
        }
        long lossCount = plan.steps().stream().filter(step -> !step.loss().isEmpty()).count();
        return name + (plan.isEmpty() ? "no steps. The cluster is as the files say."
                : counted(plan.steps().size(), "step") + (plan.has("job") || plan.has("mirror") ? " so far" : "")
                        + (lossCount == 0 ? "." : ", " + lossCount + " with a loss."));
    }

    static String counted(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
