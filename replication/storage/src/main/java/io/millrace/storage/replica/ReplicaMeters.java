package io.millrace.storage.replica;

import io.millrace.coordination.meter.BlockStage;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.meter.Meters;

/** What all replicas of a node count together. Any thread. */
public final class ReplicaMeters {
    final Histogram write;
    final Histogram commit;
    final Histogram apply;
    final Histogram replicate;
    final Counter blocks;
    final Counter rows;
    final Counter bytes;
    final Counter fetched;
    final Counter fetchedBytes;
    final Counter failedFetches;
    final Counter lost;

    public ReplicaMeters(Meters meters) {
        write = BlockStage.WRITE.in(meters);
        commit = BlockStage.COMMIT.in(meters);
        apply = BlockStage.APPLY.in(meters);
        replicate = BlockStage.REPLICATE.in(meters);
        blocks = meters.counter("ClickHouseProfileEvents_MergeTreeDataWriterBlocks",
                "Parts that this node has written for its inserts, views and Kafka tables.");
        rows = meters.counter("ClickHouseProfileEvents_MergeTreeDataWriterRows",
                "Rows in the parts that this node has written.");
        bytes = meters.counter("ClickHouseProfileEvents_MergeTreeDataWriterCompressedBytes",
                "Bytes of the parts that this node has written.");
        fetched = meters.counter("ClickHouseProfileEvents_ReplicatedPartFetches",
                "Parts fetched from other nodes.");
        fetchedBytes = meters.counter("millrace_fetched_bytes_total", "Bytes of parts fetched from other nodes.");
        failedFetches = meters.counter("ClickHouseProfileEvents_ReplicatedPartFailedFetches",
                "Failed attempts to fetch a part. Each is retried.");
        lost = meters.counter("ClickHouseProfileEvents_ReplicatedDataLoss",
                "Parts found to have no good copy on any node.");
    }
}
