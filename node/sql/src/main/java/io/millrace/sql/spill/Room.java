package io.millrace.sql.spill;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;

/**
 * The memory that one operator holds. All amounts are totals, not changes. Thread-safe.
 *
 * <p>A room may have a part, by default half, of what it holds and what is still free. So there is a margin for arrays that double and for
 * small queries, and {@code n} large operators settle at one part in {@code n + 1} each.
 */
public final class Room implements AutoCloseable {
    /** However short memory is, a room may request this fraction of what it would get alone. Smaller runs would not pay off. */
    private static final int LEAST_PART = 8;

    /** Decides which settings count. */
    public enum Use {
        GROUP_BY, DISTINCT, SORT, JOIN, WINDOW
    }

    private final Allowance allowance;
    private final long mostBytes;
    private final double ratio;
    private final boolean canSpill;
    private long heldBytes;

    private Room(QueryContext context, SettingKey<Long> bytesKey, SettingKey<Double> ratioKey) {
        long setBytes = context.settings().get(bytesKey);
        double setRatio = context.settings().get(ratioKey);
        this.allowance = context.allowance().forTask();
        this.canSpill = context.temporaryFiles().isPresent() && (setBytes > 0 || setRatio > 0);
        this.mostBytes = canSpill && setBytes > 0 ? setBytes : Long.MAX_VALUE;
        this.ratio = canSpill && setRatio > 0 ? Math.min(1, setRatio) : 1;
    }

    public static Room open(Use use, QueryContext context) {
        return switch (use) {
            case GROUP_BY, DISTINCT -> new Room(context, QuerySettings.MAX_BYTES_BEFORE_EXTERNAL_GROUP_BY,
                    QuerySettings.MAX_BYTES_RATIO_BEFORE_EXTERNAL_GROUP_BY);
            case SORT, WINDOW -> new Room(context, QuerySettings.MAX_BYTES_BEFORE_EXTERNAL_SORT,
                    QuerySettings.MAX_BYTES_RATIO_BEFORE_EXTERNAL_SORT);
            case JOIN -> new Room(context, QuerySettings.MAX_BYTES_BEFORE_EXTERNAL_JOIN,
                    QuerySettings.MAX_BYTES_RATIO_BEFORE_EXTERNAL_JOIN);
        };
    }

    /** False without temporary files, as for a view over a block in flight, and if the settings forbid it. */
    public boolean canSpill() {
        return canSpill;
    }

    /**
     * False means: spill now. The room then holds what it held before. To hold no more than before always succeeds.
     *
     * @throws UserException MEMORY_LIMIT_EXCEEDED (241) in place of false, unless it {@link #canSpill}
     */
    public synchronized boolean tryHold(long totalBytes) {
        if (totalBytes <= heldBytes || !canSpill) {
            hold(totalBytes);
            return true;
        }
        if (totalBytes > limitBytes() || !allowance.tryHold(totalBytes - heldBytes)) {
            return false;
        }
        heldBytes = totalBytes;
        return true;
    }

    /** For what cannot be spilled. It may exceed {@link #limitBytes}. @throws UserException MEMORY_LIMIT_EXCEEDED (241) */
    public synchronized void hold(long totalBytes) {
        allowance.hold(totalBytes - heldBytes);
        heldBytes = totalBytes;
    }

    public synchronized long heldBytes() {
        return heldBytes;
    }

    /** About what {@link #tryHold} would allow now, for sizing partitions and merges. A setting can make it as small as 1. */
    public synchronized long limitBytes() {
        long available = Math.max(heldBytes + allowance.freeBytes(), allowance.limitBytes() / LEAST_PART);
        return Math.clamp((long) (available * ratio), 1, mostBytes);
    }

    /** Gives everything back. Idempotent. */
    @Override
    public synchronized void close() {
        allowance.close();
        heldBytes = 0;
    }
}
