package io.millrace.database.table.asyncinsert;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;

/**
 * When a batch is flushed. Without the adaptive timeout, both timeouts are equal.
 *
 * @param endsEarly whether to flush before the timeout when all expected clients wait
 */
record BatchLimits(long maxBytes, long maxInserts, long minTimeoutMs, long maxTimeoutMs, double increaseRate,
        double decreaseRate,
        boolean endsEarly) {
    static BatchLimits of(SettingValues settings) {
        long maxMs = settings.get(settings.isSet(QuerySettings.ASYNC_INSERT_BUSY_TIMEOUT_MAX_MS)
                ? QuerySettings.ASYNC_INSERT_BUSY_TIMEOUT_MAX_MS
                : QuerySettings.ASYNC_INSERT_BUSY_TIMEOUT_MS).toMillis();
        long minMs = settings.get(QuerySettings.ASYNC_INSERT_BUSY_TIMEOUT_MIN_MS).toMillis();
        boolean isAdaptive = settings.get(QuerySettings.ASYNC_INSERT_USE_ADAPTIVE_BUSY_TIMEOUT);
        return new BatchLimits(settings.get(QuerySettings.ASYNC_INSERT_MAX_DATA_SIZE),
                settings.get(QuerySettings.ASYNC_INSERT_MAX_QUERY_NUMBER), isAdaptive ? Math.min(maxMs, minMs) : maxMs,
                maxMs,
                Math.max(0, settings.get(QuerySettings.ASYNC_INSERT_BUSY_TIMEOUT_INCREASE_RATE)),
                Math.max(0, settings.get(QuerySettings.ASYNC_INSERT_BUSY_TIMEOUT_DECREASE_RATE)),
                isAdaptive && !settings.isSet(QuerySettings.ASYNC_INSERT_BUSY_TIMEOUT_MIN_MS));
    }

    /** The timeout grows while waiting brings more inserts, and shrinks while it does not. */
    long timeoutAfter(long timeoutMs, int insertCount) {
        double next = insertCount > 1 ? Math.ceil(Math.max(1, timeoutMs) * (1 + increaseRate))
                : timeoutMs / (1 + decreaseRate);
        return Math.clamp((long) next, minTimeoutMs, maxTimeoutMs);
    }
}
