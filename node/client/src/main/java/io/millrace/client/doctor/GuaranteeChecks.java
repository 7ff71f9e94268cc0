package io.millrace.client.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.doctor.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Says what is weaker than exactly once for the user who runs the doctor. Views with weak targets are among the warnings. Pure. */
final class GuaranteeChecks {
    static final String SETTINGS_QUERY = "SELECT name, value FROM system.settings"
            + " WHERE name IN ('exactly_once', 'insert_quorum', 'async_insert', 'wait_for_async_insert')";
    /** A ledger has Kafka's text for an id of zeros if the brokers give none. */
    static final String TOPICS_QUERY = "SELECT DISTINCT topic FROM system.kafka_ledger"
            + " WHERE topic_id = 'AAAAAAAAAAAAAAAAAAAAAA' AND consumed > 0 ORDER BY topic";

    private GuaranteeChecks() {}

    static List<Finding> of(List<JsonNode> settingRows, List<JsonNode> topicsWithoutId) {
        Map<String, String> settings = settingRows.stream()
                .collect(Collectors.toMap(row -> row.path("name").asText(), row -> row.path("value").asText()));
        List<Finding> findings = new ArrayList<>();
        findings.add("strict".equals(settings.get("exactly_once")) ? Finding.ok("exactly_once is 'strict'.")
                : Finding.of(Level.NOTE, "exactly_once is not 'strict'. " + risksOf(settings),
                        "To refuse that, set exactly_once = 'strict' in the default profile."));
        if (!topicsWithoutId.isEmpty()) {
            findings.add(Finding.of(Level.WARN, "The brokers give no id for the topics "
                    + Finding.some(topicsWithoutId.stream().map(row -> row.path("topic").asText()).toList())
                    + ". If one is deleted and created again, its first messages may be skipped.",
                    "Use Kafka 2.8 or later, or run SYSTEM SEEK … TO EARLIEST after you create a topic again."));
        }
        return findings;
    }

    private static String risksOf(Map<String, String> settings) {
        String risks = "A replica that is behind answers with a notice.";
        if (Set.of("0", "1").contains(settings.getOrDefault("insert_quorum", "0"))) {
            risks += " An INSERT is acknowledged when one disk has its rows.";
        }
        if ("1".equals(settings.get("async_insert")) && "0".equals(settings.get("wait_for_async_insert"))) {
            risks += " An asynchronous insert is acknowledged before it is stored.";
        }
        return risks;
    }
}
