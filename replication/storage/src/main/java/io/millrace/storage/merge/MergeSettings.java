package io.millrace.storage.merge;

import io.millrace.coordination.log.PartFact;
import java.util.Set;

/**
 * The settings of a table that concern merges.
 *
 * @param maxSourceCount     {@code max_parts_to_merge_at_once}
 * @param maxResultBytes     {@code max_bytes_to_merge_at_max_space_in_pool}; 0 turns background merges off
 * @param forceAfterMs       {@code min_age_to_force_merge_seconds}: parts this old are merged whatever their sizes; 0 for never
 * @param partsToDelayInsert {@code parts_to_delay_insert}, in one partition
 * @param partsToThrowInsert {@code parts_to_throw_insert}, in one partition
 * @param unmergedDisks      the cold disks of volumes with {@code prefer_not_to_merge}
 */
public record MergeSettings(int maxSourceCount, long maxResultBytes, long forceAfterMs, int partsToDelayInsert,
        int partsToThrowInsert, Set<String> unmergedDisks) {
    public static final MergeSettings DEFAULT = new MergeSettings(100, 4L << 30, 0, 1000, 3000);

    public MergeSettings {
        unmergedDisks = Set.copyOf(unmergedDisks);
        if (maxSourceCount < 1 || maxResultBytes < 0 || forceAfterMs < 0 || partsToDelayInsert < 0
                || partsToThrowInsert < 0) {
            throw new IllegalArgumentException("maxSourceCount=" + maxSourceCount + " maxResultBytes=" + maxResultBytes
                    + " forceAfterMs=" + forceAfterMs + " partsToDelayInsert=" + partsToDelayInsert
                    + " partsToThrowInsert=" + partsToThrowInsert);
        }
    }

    /** With merges on all disks. */
    public MergeSettings(int maxSourceCount, long maxResultBytes, long forceAfterMs, int partsToDelayInsert,
            int partsToThrowInsert) {
        this(maxSourceCount, maxResultBytes, forceAfterMs, partsToDelayInsert, partsToThrowInsert, Set.of());
    }

    public MergeSettings withoutMergesOn(Set<String> coldDisks) {
        return new MergeSettings(maxSourceCount, maxResultBytes, forceAfterMs, partsToDelayInsert, partsToThrowInsert,
                coldDisks);
    }

    /** Whether background merges leave the part alone. */
    public boolean prefersNotToMerge(PartFact part) {
        return part.cold().filter(place -> unmergedDisks.contains(place.disk())).isPresent();
    }

    /** From this number of parts on, inserts are delayed or refused. A setting of 0 is no limit. */
    public int insertLimit() {
        return Math.min(partsToDelayInsert == 0 ? Integer.MAX_VALUE : partsToDelayInsert,
                partsToThrowInsert == 0 ? Integer.MAX_VALUE : partsToThrowInsert);
    }
}
