package io.millrace.sql.table;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;

/** What a scan checks after each block: how much the query has read, for how long, and how fast. Immutable. */
public final class ReadLimits {
    private final QueryContext context;
    private final SizeLimit size;
    private final SizeLimit leafSize;
    private final long leafNs;
    private final boolean breaksAtLeafTime;
    private final long unjudgedNs;
    private final long minRowsPerSecond;
    private final long minBytesPerSecond;
    private final long maxEstimatedNs;

    public ReadLimits(QueryContext context) {
        this(context, context);
    }

    /** For the sum of what shards read. Each of them checks the limits of a leaf itself. */
    public static ReadLimits ofAllShards(QueryContext context) {
        return new ReadLimits(context, context.withoutGuards());
    }

    private ReadLimits(QueryContext context, QueryContext leaf) {
        SettingValues guards = context.guards();
        this.context = context;
        this.size = SizeLimit.of(SizeLimit.Kind.READ, context);
        this.leafSize = SizeLimit.of(SizeLimit.Kind.READ_LEAF, leaf);
        this.leafNs = leaf.guards().get(QuerySettings.MAX_EXECUTION_TIME_LEAF).toNanos();
        this.breaksAtLeafTime = guards.get(QuerySettings.TIMEOUT_OVERFLOW_MODE_LEAF).equals("break");
        this.unjudgedNs = guards.get(QuerySettings.TIMEOUT_BEFORE_CHECKING_EXECUTION_SPEED).toNanos();
        this.minRowsPerSecond = guards.get(QuerySettings.MIN_EXECUTION_SPEED);
        this.minBytesPerSecond = guards.get(QuerySettings.MIN_EXECUTION_SPEED_BYTES);
        this.maxEstimatedNs = guards.get(QuerySettings.MAX_ESTIMATED_EXECUTION_TIME).toNanos();
    }

    /** Whether the rows or bytes that may be read are limited. */
    public boolean limitsSize() {
        return size.isSet() || leafSize.isSet();
    }

    /** Whether a scan may end before its last block without an error. */
    public boolean mayEndScans() {
        return limitsSize() || breaksAtLeafTime;
    }

    /**
     * @return false when the query shall go on with the rows that it has
     * @throws UserException when it shall fail
     */
    public boolean allowMore() {
        long elapsedNs = context.elapsedNs();
        if (elapsedNs > unjudgedNs) {
            checkSpeed(elapsedNs);
        }
        boolean isLate = leafNs > 0 && elapsedNs > leafNs;
        if (isLate && !breaksAtLeafTime) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Timeout exceeded: elapsed " + millis(elapsedNs)
                    + ", maximum: " + millis(leafNs) + " (see " + QuerySettings.MAX_EXECUTION_TIME_LEAF + ")");
        }
        boolean allowsLeaf = leafSize.allowsReadOf(context);
        return size.allowsReadOf(context) && allowsLeaf && !isLate;
    }

    private void checkSpeed(long elapsedNs) {
        QueryContext statement = context.outermost();
        long rows = statement.readRows();
        requireSpeed(rows, elapsedNs, minRowsPerSecond, "rows", QuerySettings.MIN_EXECUTION_SPEED);
        requireSpeed(statement.readBytes(), elapsedNs, minBytesPerSecond, "bytes",
                QuerySettings.MIN_EXECUTION_SPEED_BYTES);
        long expectedRows = statement.usage().expectedRows();
        long estimatedNs = (long) ((double) elapsedNs * expectedRows / Math.max(1, rows));
        if (maxEstimatedNs > 0 && estimatedNs > maxEstimatedNs) {
            throw new UserException(ErrorCode.TOO_SLOW, "Estimated query execution time is too long: "
                    + millis(estimatedNs) + " for " + expectedRows + " rows, maximum: " + millis(maxEstimatedNs)
                    + " (see " + QuerySettings.MAX_ESTIMATED_EXECUTION_TIME + ")");
        }
    }

    private static void requireSpeed(long count, long elapsedNs, long least, String unit, SettingKey<Long> setting) {
        long perSecond = (long) (count * 1e9 / elapsedNs);
        if (perSecond < least) {
            throw new UserException(ErrorCode.TOO_SLOW, "Query is executing too slow: " + perSecond + " " + unit
                    + "/sec., minimum: " + least + " (see " + setting + ")");
        }
    }

    private static String millis(long ns) {
        return Duration.ofNanos(ns).toMillis() + " ms";
    }
}
