package io.millrace.storage.store;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * What the last few conditions found in the granules of one part. A part never changes, and the panels of a dashboard ask the same again
 * and again. For any thread.
 */
public final class ConditionCache {
    static final int MOST = 16;

    /** The one that was asked for last comes last. Guarded by this. */
    private final SequencedMap<String, GranuleOutcomes> byCondition = new LinkedHashMap<>(2);

    /** @param condition a text that says all on which the outcome for a row depends */
    public synchronized GranuleOutcomes of(String condition, int granuleCount) {
        GranuleOutcomes known = byCondition.get(condition);
        GranuleOutcomes outcomes = known == null ? new GranuleOutcomes(granuleCount) : known;
        byCondition.putLast(condition, outcomes);
        if (byCondition.size() > MOST) {
            byCondition.pollFirstEntry();
        }
        return outcomes;
    }
}
