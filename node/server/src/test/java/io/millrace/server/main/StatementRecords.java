package io.millrace.server.main;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads files of statements and what they must answer.
 *
 * <pre>
 * # the case's name; a case has a database of its own
 * INSERT INTO t FORMAT CSV
 *   | 1,a                     one more line of the statement
 * SELECT * FROM t
 *   => 1	a                   a row of the answer; without such a line the statement must answer nothing
 * SELECT nonsense
 *   !! 47                     refused with this code; a text behind it stands in the message
 * SELECT uniq(n) FROM t
 *   => 99                     ClickHouse's answer
 *   ~~ Exact aggregates       a known difference: its entry in docs/reference/differences.md, then our answer
 *   => 100
 * SELECT * FROM system.zookeeper
 *   ?? needs ZooKeeper        why the answer below is not ClickHouse's; under the name, for the whole case
 * </pre>
 */
final class StatementRecords {
    private static final String NAME = "# ";
    private static final String MORE = "  | ";

    /** @param lines of the answer, with their marks */
    record Step(String statement, List<String> lines) {}

    record Case(String name, List<Step> steps) {}

    private StatementRecords() {}

    static List<Case> read(Path file) throws IOException {
        List<Case> cases = new ArrayList<>();
        for (String line : Files.readString(file, StandardCharsets.UTF_8).split("\n")) {
            if (line.startsWith(NAME)) {
                cases.add(new Case(line.substring(NAME.length()), new ArrayList<>()));
                continue;
            }
            if (line.isBlank() || line.startsWith("  ?? ")) {
                continue;
            }
            List<Step> steps = cases.getLast().steps();
            if (line.startsWith(MORE)) {
                Step last = steps.removeLast();
                steps.add(new Step(last.statement() + "\n" + line.substring(MORE.length()), last.lines()));
            } else if (line.startsWith("  ~~ ")) {
                steps.getLast().lines().clear();
            } else if (line.startsWith("  ")) {
                steps.getLast().lines().add(line);
            } else {
                steps.add(new Step(line, new ArrayList<>()));
            }
        }
        return cases;
    }
}
