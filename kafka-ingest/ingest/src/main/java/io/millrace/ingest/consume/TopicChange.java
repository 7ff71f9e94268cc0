package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerState;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records that a ledger switched from one topic to another of that name, and where it had been. It stands as text among the ledger's gaps,
 * since the first release keeps nothing else of it; that release does not record the cluster.
 *
 * @param formerId     the topic that the ledger counted for until then
 * @param formerOffset its next offset
 * @param nextId       the topic that it counts for since
 * @param cluster      the Kafka cluster that has the next topic; empty if it is not known
 */
record TopicChange(String formerId, long formerOffset, String nextId, String cluster) {
    private static final Pattern WRITTEN = Pattern.compile(
            "TOPIC_RECREATED: topic id (\\S+) at offset (\\d+) became (\\S+)(?: in Kafka cluster (.+))?");

    /** The gap's reason. */
    String reason() {
        return "TOPIC_RECREATED: topic id " + formerId + " at offset " + formerOffset + " became " + nextId
                + (cluster.isEmpty() ? "" : " in Kafka cluster " + cluster);
    }

    static Optional<TopicChange> of(Gap gap) {
        Matcher written = WRITTEN.matcher(gap.reason());
        if (!written.matches()) {
            return Optional.empty();
        }
        String cluster = written.group(4);
        return Optional.of(new TopicChange(written.group(1), Long.parseLong(written.group(2)), written.group(3),
                cluster == null ? "" : cluster));
    }

    /** How the ledger last left a topic, as far as that is still among its gaps. */
    static Optional<TopicChange> from(LedgerState ledger, String formerId) {
        return ledger.gaps()
                .reversed()
                .stream()
                .flatMap(gap -> of(gap).stream())
                .filter(change -> change.formerId().equals(formerId))
                .findFirst();
    }
}
