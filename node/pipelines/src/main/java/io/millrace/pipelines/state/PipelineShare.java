package io.millrace.pipelines.state;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the consumers of one node do for one Kafka table.
 *
 * @param lastCommitMs Unix time; 0 before the first commit
 */
record PipelineShare(List<ConsumerShare> consumers, List<PartitionShare> partitions, double messagesPerSecond,
        long lastCommitMs, OutboxShare outboxes, Trace recent) {
    PipelineShare {
        consumers = List.copyOf(consumers);
        partitions = List.copyOf(partitions);
    }

    void write(ByteWriter out) {
        out.i32(consumers.size());
        consumers.forEach(each -> each.write(out));
        out.i32(partitions.size());
        partitions.forEach(each -> each.write(out));
        out.i64(Double.doubleToLongBits(messagesPerSecond));
        out.i64(lastCommitMs);
        OutboxShare.CODEC.write(outboxes, out);
        recent.write(out);
    }

    static PipelineShare read(String node, ByteReader in) {
        return new PipelineShare(Stream.generate(() -> ConsumerShare.read(node, in)).limit(in.count()).toList(),
                Stream.generate(() -> PartitionShare.read(node, in)).limit(in.count()).toList(),
                Double.longBitsToDouble(in.i64()), in.i64(), OutboxShare.CODEC.read(in), Trace.read(in));
    }
}
