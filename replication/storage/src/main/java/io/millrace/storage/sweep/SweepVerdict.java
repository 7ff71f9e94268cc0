package io.millrace.storage.sweep;

import io.millrace.coordination.table.TablePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * What follows from the answers of one round. Pure.
 *
 * @param due        to be deleted now
 * @param unneededAtNs all unneeded objects, each with the end of the first round that found it so
 * @param objection  why some objects were not judged
 */
record SweepVerdict(List<ColdObject> due, Map<ColdObject, Long> unneededAtNs, Optional<String> objection) {
    /**
     * What step 2 has learned.
     *
     * @param answers       of all registered nodes
     * @param logs          the paths of each table's logs
     * @param sharedFolders by cluster id: why nothing may be deleted there
     */
    record Findings(List<NeedsAnswer> answers, Map<UUID, List<TablePath>> logs, Map<String, String> sharedFolders,
            long beganNs, long endedNs) {}

    /** @param before {@link #unneededAtNs} of the last verdict */
    static SweepVerdict of(Collection<ColdObject> listed, Findings found, Map<ColdObject, Long> before,
            Duration grace) {
        Map<UUID, Optional<String>> doubts = new HashMap<>();
        List<ColdObject> due = new ArrayList<>();
        Map<ColdObject, Long> unneeded = new HashMap<>();
        Optional<String> objection = Optional.empty();
        for (ColdObject object : listed) {
            if (found.answers().stream().anyMatch(answer -> answer.needed().contains(object.part()))) {
                continue;
            }
            Optional<String> why = Optional.ofNullable(found.sharedFolders().get(object.clusterId()))
                    .or(() -> doubts.computeIfAbsent(object.table(), table -> doubtAbout(table, found)));
            if (why.isPresent()) {
                objection = why;
                continue;
            }
            Long sinceNs = before.get(object);
            unneeded.put(object, sinceNs == null ? found.endedNs() : sinceNs);
            if (sinceNs != null && found.beganNs() - sinceNs >= grace.toNanos()) {
                due.add(object);
            }
        }
        return new SweepVerdict(due, unneeded, objection);
    }

    private static Optional<String> doubtAbout(UUID table, Findings found) {
        if (found.answers().isEmpty()) {
            return Optional.of("no node is registered");
        }
        Set<String> applied = new HashSet<>();
        for (NeedsAnswer answer : found.answers()) {
            String log = answer.vouched().get(table);
            if (log == null) {
                return Optional.of("node " + answer.node() + " cannot tell what table " + table + " needs: "
                        + answer.doubts().getOrDefault(table, "it gives no reason"));
            }
            applied.add(log);
        }
        return found.logs()
                .getOrDefault(table, List.of())
                .stream()
                .filter(log -> !applied.contains(log.path()))
                .findFirst()
                .map(log -> "no node follows the log " + log.path() + " of table " + table
                        + ". Give its shard a node, or remove the shard");
    }
}
