package io.millrace.database.gauge;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.mergescheduler.MergeHistory;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;

/** Metrics of the merges on this node. Any thread. */
public final class MergeMeters {
    private MergeMeters() {}

    /** Registers the meters in {@code meters}, for as long as the node runs. */
    public static void showIn(Meters meters, Merges merges) {
        MergeHistory history = merges.history();
        meters.gauge("ClickHouseMetrics_Merge", "Running merges.", () -> history.running().size());
        meters.gauge("ClickHouseAsyncMetrics_MaxPartCountForPartition",
                "Active parts in the fullest partition of any table.",
                () -> merges.all().stream().mapToInt(TableMerges::mostPartsInPartition).max().orElse(0));
        Counter committed = meters.counter("ClickHouseProfileEvents_Merge", "Merges that this node committed.");
        Counter rows = meters.counter("ClickHouseProfileEvents_MergedRows", "Rows that committed merges read.");
        Counter bytes = meters.counter("millrace_merge_written_bytes_total",
                "Bytes of the parts that committed merges wrote.");
        Counter failed = meters.counter("millrace_merge_failures_total",
                "Merges that failed, were cancelled or lost a race.");
        Histogram durations = meters.durations("millrace_merge_seconds", "Duration of a committed merge.");
        history.onFinished(end -> {
            if (end.failure().isPresent()) {
                failed.increment();
                return;
            }
            committed.increment();
            rows.add(end.merge().sourceRows());
            bytes.add(end.result().map(PartFact::sizeBytes).orElse(0L));
            durations.record(end.duration().toNanos());
        });
    }
}
