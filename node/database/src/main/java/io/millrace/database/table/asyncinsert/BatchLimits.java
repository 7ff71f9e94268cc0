package io.millrace.database.table.asyncinsert;

import io.millrace.database.session.EffectiveSettings;

/**
 * When a batch is flushed. Without the adaptive timeout, both timeouts are equal.
 *
 * @param endsEarly whether to flush before the timeout when all expected clients wait
 */
record BatchLimits(long maxBytes, long maxInserts, long minTimeoutMs, long maxTimeoutMs, double increaseRate,
        double decreaseRate,
        boolean endsEarly) {
    private static final String MIN_TIMEOUT = "async_insert_busy_timeout_min_ms";
    private static final String MAX_TIMEOUT = "async_insert_busy_timeout_max_ms";

    static BatchLimits of(EffectiveSettings settings) {
        // A cast from double stops at the largest value, which is right for a limit.
        int maxMs = (int) settings
                .number(settings.text(MAX_TIMEOUT).isPresent() ? MAX_TIMEOUT : "async_insert_busy_timeout_ms");
        boolean isAdaptive = settings.isOn("async_insert_use_adaptive_busy_timeout");
        return new BatchLimits((long) settings.number("async_insert_max_data_size"),
                (long) settings.number("async_insert_max_query_number"),
                isAdaptive ? Math.min(maxMs, (int) settings.number(MIN_TIMEOUT)) : maxMs, maxMs,
                Math.max(0, settings.number("async_insert_busy_timeout_increase_rate")),
                Math.max(0, settings.number("async_insert_busy_timeout_decrease_rate")),
                isAdaptive && settings.text(MIN_TIMEOUT).isEmpty());
    }

    /** The timeout grows while waiting brings more inserts, and shrinks while it does not. */
    long timeoutAfter(long timeoutMs, int insertCount) {
        double next = insertCount > 1 ? Math.ceil(Math.max(1, timeoutMs) * (1 + increaseRate))
                : timeoutMs / (1 + decreaseRate);
        return Math.clamp((long) next, minTimeoutMs, maxTimeoutMs);
    }
}
