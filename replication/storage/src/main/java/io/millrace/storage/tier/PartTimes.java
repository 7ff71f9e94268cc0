package io.millrace.storage.tier;

import java.util.List;

/**
 * When the TTL of a table wants something of one part, in seconds since 1970; {@link #NEVER} if it does not.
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
