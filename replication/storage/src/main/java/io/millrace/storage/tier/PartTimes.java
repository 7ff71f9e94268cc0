package io.millrace.storage.tier;

import java.util.List;

/**
 * When a table's TTL rules apply to one part, in seconds since 1970; {@link #NEVER} if they do not.
 *
 * @param dueSeconds     for each rule that moves: from when all rows are due
 * @param deletedSeconds from when all rows are to be deleted
 */
public record PartTimes(List<Long> dueSeconds, long deletedSeconds) {
    public static final long NEVER = Long.MAX_VALUE;

    public PartTimes {
        dueSeconds = List.copyOf(dueSeconds);
    }
}
