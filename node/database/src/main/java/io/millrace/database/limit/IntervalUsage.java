package io.millrace.database.limit;

import io.millrace.catalog.access.QuotaResource;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** What one key has used in the present interval of a quota. Amounts of 0 and absent limits are left out. */
public record IntervalUsage(Instant start, Duration length, Map<QuotaResource, Long> used,
        Map<QuotaResource, Long> maxima) {
    public IntervalUsage {
        used = Map.copyOf(used);
        maxima = Map.copyOf(maxima);
    }

    public Instant end() {
        return start.plus(length);
    }
}
