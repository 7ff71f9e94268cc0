package io.millrace.storage.merge;

/**
 * The settings of a table that concern merges.
 *
 * @param maxSourceCount     {@code max_parts_to_merge_at_once}
 * @param maxResultBytes     {@code max_bytes_to_merge_at_max_space_in_pool}; 0 turns background merges off
 * @param forceAfterMs       {@code min_age_to_force_merge_seconds}: parts this old are merged whatever their sizes; 0 for never
 * @param partsToDelayInsert {@code parts_to_delay_insert}, in one partition
 * @param partsToThrowInsert {@code parts_to_throw_insert}, in one partition
 */
public record MergeSettings(int maxSourceCount, long maxResultBytes, long forceAfterMs, int partsToDelayInsert,
        int partsToThrowInsert) {
    public static final MergeSettings DEFAULT = new MergeSettings(100, 4L << 30, 0, 1000, 3000);

    public MergeSettings {
        if (maxSourceCount < 1 || maxResultBytes < 0 || forceAfterMs < 0 || partsToDelayInsert < 0
                || partsToThrowInsert < 0) {
            throw new IllegalArgumentException("maxSourceCount=" + maxSourceCount + " maxResultBytes=" + maxResultBytes
                    + " forceAfterMs=" + forceAfterMs + " partsToDelayInsert=" + partsToDelayInsert
                    + " partsToThrowInsert=" + partsToThrowInsert);
        }
    }

    /** From this number of parts on, inserts are delayed or refused. A setting of 0 is no limit. */
    public int insertLimit() {
        return Math.min(partsToDelayInsert == 0 ? Integer.MAX_VALUE : partsToDelayInsert,
                partsToThrowInsert == 0 ? Integer.MAX_VALUE : partsToThrowInsert);
    }
}
