package io.millrace.clustertests.cell;

import io.millrace.clustertests.cell.RecordFile.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares what {@code RECORD.md} says with its totals, and with the cells that exist. Pure. */
final class RecordClaims {
    /** An item of the section "Violations": the row in bold, then how many of its violations the item explains. */
    private static final Pattern EXPLAINED = Pattern.compile("(?m)^- \\*\\*(.+?)\\*\\* \\((\\d+)\\)");

    private static final String NOT_PASSED = "Cells that have not passed yet";
    private static final String ALL_PASSED = "Every cell has passed";

    private RecordClaims() {}

    /** Each says what to do. */
    static List<String> contradictions(String text, List<String> cells) {
        Map<String, Row> rows = RecordFile.rows(text.lines().toList());
        Map<String, List<String>> plans = cells.stream()
                .collect(Collectors.groupingBy(name -> name.split("\\.", -1)[0], TreeMap::new, Collectors.toList()));
        String notRun = section(text, NOT_PASSED);
        List<String> found = new ArrayList<>();
        plans.forEach((plan, steps) -> {
            long claimed = steps.stream()
                    .filter(step -> !notRun.contains("`" + step + "`") && !notRun.contains("`" + plan + "`"))
                    .count();
            Row row = rows.get(plan);
            long passed = row == null ? 0 : row.runs() - row.violations();
            if (claimed < steps.size() && passed >= steps.size()) {
                found.add(plan + " has passed; remove it from the section " + NOT_PASSED);
            } else if (passed < claimed) {
                found.add(plan + " has " + steps.size() + " steps and " + passed
                        + " runs that passed; run cluster-tests/cells --record --only " + plan);
            }
        });
        if (!notRun.isEmpty() && text.contains(ALL_PASSED)) {
            found.add("'" + ALL_PASSED + "' is untrue beside the section " + NOT_PASSED);
        }
        Map<String, Long> explained = explained(section(text, "Violations"));
        rows.forEach((name, row) -> {
            if (!plans.containsKey(name) && !name.startsWith(RecordFile.SOAK)
                    && !name.startsWith(RecordFile.SIMULATION)) {
                found.add("no cell is named " + name + "; remove its row");
            }
            if (row.violations() > 0) {
                explained.putIfAbsent(name, 0L);
            }
        });
        explained.forEach((name, count) -> {
            long violations = rows.containsKey(name) ? rows.get(name).violations() : 0;
            if (count != violations) {
                found.add(name + " has " + violations + " violations, and the section Violations explains " + count);
            }
        });
        return found;
    }

    private static Map<String, Long> explained(String section) {
        Map<String, Long> counts = new TreeMap<>();
        Matcher item = EXPLAINED.matcher(section);
        while (item.find()) {
            counts.merge(item.group(1), Long.parseLong(item.group(2)), Long::sum);
        }
        return counts;
    }

    /** Empty if there is none. */
    private static String section(String text, String title) {
        return Pattern.compile("(?m)^## ")
                .splitAsStream(text)
                .filter(section -> section.startsWith(title + "\n"))
                .findFirst()
                .orElse("");
    }
}
