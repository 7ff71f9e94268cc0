package io.millrace.database.table.definition;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.table.mask.MaskCache;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import java.util.Map;

/**
 * What tables need of the node to be merged.
 *
 * @param tableDefaults merge settings for tables that do not have their own
 */
public record MergeServices(Merges merges, MergeLimits limits, Counter delayedInserts,
        Counter rejectedInserts, Map<String, String> tableDefaults, MaskCache masks) {

    public MergeServices withDefaults(Map<String, String> settings) {
        return new MergeServices(merges, limits, delayedInserts, rejectedInserts, Map.copyOf(settings), masks);
    }

    public static MergeServices of(Merges merges, MergeLimits limits, Meters meters) {
        MaskCache masks = new MaskCache(merges.memory());
        meters.gauge("millrace_final_masks_bytes", "Memory of the masks with which FINAL reads a ReplacingMergeTree.",
                masks::sizeBytes);
        return new MergeServices(merges, limits,
                meters.counter("ClickHouseProfileEvents_DelayedInserts",
                        "Blocks that were delayed because a partition has too many parts."),
                meters.counter("ClickHouseProfileEvents_RejectedInserts",
                        "Times that a block was refused because a partition has too many parts."),
                Map.of(), masks);
    }
}
