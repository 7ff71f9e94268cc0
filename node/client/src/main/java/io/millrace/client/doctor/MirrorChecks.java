package io.millrace.client.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.doctor.Finding.Level;
import java.util.ArrayList;
import java.util.List;

/** Says for each mirror that has a connection to its source when it was last equal, or how it differs. Pure. */
final class MirrorChecks {

    static final String QUERY = """
            SELECT concat(database, '.', table) AS name, verdict, findings, arrayStringConcat(example_keys, '; ') AS examples,
                ifNull(toString(last_equal_at), '') AS last_equal, arrayFirst(answer -> endsWith(answer, ' REPAIR'), answers) AS repair
            FROM system.mirrors ORDER BY name""";

    private MirrorChecks() {}

    /** Returns nothing if there is no mirror. */
    static List<Finding> of(List<JsonNode> rows) {
        List<Finding> found = new ArrayList<>();
        List<String> unconnected = new ArrayList<>();
        for (JsonNode row : rows) {
            String name = row.path("name").asText();
            String lastEqual = row.path("last_equal").asText();
            String history = lastEqual.isEmpty() ? " It has never been found equal."
                    : " It was last equal at " + lastEqual + ".";
            String findings = row.path("findings").asText();
            switch (row.path("verdict").asText()) {
                case "" -> unconnected.add(name);
                case "equal", "repaired" ->
                    found.add(Finding.ok(name + " was equal to its source at " + lastEqual + "."));
                case "differs" ->
                    found.add(Finding.of(Level.WARN, name + " differs from its source." + history, findings,
                            PipelineChecks.labelled("For example", row.path("examples").asText()),
                            PipelineChecks.labelled("Statement", row.path("repair").asText())));
                default -> found.add(Finding.of(Level.NOTE, name + " has no verdict." + history, findings));
            }
        }
        if (!unconnected.isEmpty()) {
            found.add(Finding.of(Level.NOTE, "Not compared with a source: " + Finding.some(unconnected) + ".",
                    "For PostgreSQL and MySQL, the setting kafka_mirror_source names a connection."));
        }
        return found;
    }
}
