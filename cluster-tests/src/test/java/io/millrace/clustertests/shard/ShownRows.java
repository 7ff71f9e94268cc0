package io.millrace.clustertests.shard;

import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.oracle.ChangeHistory.Offsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What earlier answers have shown, and so what the manual promises of the next one. A floor is, by topic partition, the offset below which
 * an answer must have all messages. For any thread.
 */
final class ShownRows {
    static final List<Long> NO_FLOOR = Collections.nCopies(ChangeHistory.PARTITIONS, 0L);

    /** One commit has all tables, so a row that any answer has shown proves that the messages before it are committed in all. */
    private final List<Long> committed = new ArrayList<>(NO_FLOOR);
    /** By node and table, how far its own answers have been without a hole. */
    private final Map<String, List<Long>> gapless = new HashMap<>();

    synchronized List<Long> committed() {
        return List.copyOf(committed);
    }

    /**
     * The floor of an answer without a notice. A query of a Distributed table sees all that was committed before it began. In
     * release 0.4, a cluster's only shard reads the node's own replica, which may lag, but keeps what it has shown.
     */
    synchronized List<Long> floor(String node, String table, boolean hasOlderRelease) {
        return List.copyOf(hasOlderRelease ? gapless.getOrDefault(node + " " + table, NO_FLOOR) : committed);
    }

    synchronized void add(String node, String table, List<Offsets> answer) {
        List<Long> own = gapless.computeIfAbsent(node + " " + table, _ -> new ArrayList<>(NO_FLOOR));
        for (Offsets each : answer) {
            int partition = each.partition();
            committed.set(partition, Math.max(committed.get(partition), each.endExclusive()));
            if (each.distinctCount() == each.endExclusive()) {
                own.set(partition, Math.max(own.get(partition), each.endExclusive()));
            }
        }
    }
}
