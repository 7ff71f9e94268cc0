package io.millrace.clustertests.history;

import java.util.List;

/**
 * What the checker has found.
 *
 * @param anomalies        the first one of each read and table
 * @param rowCount         the rows that the reads have shown
 * @param partlyShownCount how often one query has shown a new row in one of its targets, but not yet in another. That is allowed
 */
public record Verdict(List<Anomaly> anomalies, long rowCount, long partlyShownCount) {
    public Verdict {
        anomalies = List.copyOf(anomalies);
    }
}
