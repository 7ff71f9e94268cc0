package io.millrace.coordination.meter;

import java.util.Locale;

/**
 * The stages of a block on its way from Kafka to readers, in their order; those from {@link #WRITE} on an INSERT's block has too.
 * Each is one label of the same histogram.
 */
public enum BlockStage {
    /** From the opening of the block until it is closed, waiting for messages included. */
    FILL,
    /** In that time: from bytes to columns. */
    DECODE,
    /** The queries of the materialized views. */
    VIEWS,
    /** Sorting, encoding, writing and syncing the parts. */
    WRITE,
    /** The one transaction in ZooKeeper, repetitions included. */
    COMMIT,
    /** From there to visible on this node. */
    APPLY,
    /** From the log's entry, by ZooKeeper's clock, to visible on this node when another one has written it. */
    REPLICATE;

    /** Where this stage's durations are recorded. */
    public Histogram in(Meters meters) {
        return meters.durations("millrace_block_stage_seconds",
                "How long a block takes in each stage from Kafka to readers: fill, decode, views, write, commit, apply, and"
                        + " replicate on the other nodes.",
                "stage", name().toLowerCase(Locale.ROOT));
    }
}
