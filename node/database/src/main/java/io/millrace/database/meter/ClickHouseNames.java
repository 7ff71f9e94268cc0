package io.millrace.database.meter;

/** What ClickHouse's exporter puts before the names of its three system tables. */
public final class ClickHouseNames {
    /** {@code system.metrics}. */
    public static final String METRICS = "ClickHouseMetrics_";
    /** {@code system.events}. */
    public static final String EVENTS = "ClickHouseProfileEvents_";
    /** {@code system.asynchronous_metrics}. */
    public static final String ASYNC_METRICS = "ClickHouseAsyncMetrics_";

    private ClickHouseNames() {}
}
