package io.millrace.pipelines.state;

import io.millrace.coordination.ledger.Counters;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A topic partition as the node that has it sees it. An offset is negative, and a time NaN, if it is not known.
 *
 * @param position   the next offset to commit
 * @param readOffset the next offset to read
 * @param counters   of its ledger; empty while the node does not hold that
 */
record PartitionShare(String node, String topic, int id, PartitionPhase phase, boolean isPaused, long epoch,
        long position, long readOffset, long startOffset, long endOffsetExclusive, long lagMessages, double lagSeconds,
        double retentionLeftSeconds, Optional<Counters> counters) {
    static PartitionShare of(String node, ConsumerStatus.Assignment shown, long nowMs) {
        ConsumerStatus.Standing standing = shown.standing();
        return new PartitionShare(node, shown.topic(), shown.topicPartition(), shown.phase(), shown.isPaused(),
                shown.epoch(), shown.committedOffset().orElse(-1), shown.nextOffset(),
                standing.log().map(LogBounds::startOffset).orElse(-1L),
                standing.log().map(LogBounds::endOffsetExclusive).orElse(-1L), standing.lagMessages().orElse(-1L),
                standing.lagSeconds(nowMs).orElse(Double.NaN), standing.retentionLeftSeconds(nowMs).orElse(Double.NaN),
                shown.ledger().map(_ -> standing.counters()));
    }

    boolean waitsAtMessage() {
        return phase == PartitionPhase.BROKEN_MESSAGE || phase == PartitionPhase.DECODER_UNAVAILABLE;
    }

    /** While a message is tried again, the phase is RUNNING for a moment. It still waits if it has not moved since it was seen waiting. */
    PartitionShare after(List<PartitionShare> waited) {
        for (PartitionShare before : waited) {
            if (phase == PartitionPhase.RUNNING && before.id == id && before.readOffset == readOffset
                    && before.topic.equals(topic)) {
                return new PartitionShare(node, topic, id, before.phase, isPaused, epoch, position, readOffset,
                        startOffset,
                        endOffsetExclusive, lagMessages, lagSeconds, retentionLeftSeconds, counters);
            }
        }
        return this;
    }

    /** For a sentence. */
    String name() {
        return "partition " + id + " of topic " + topic;
    }

    /** Whether an error names the message that is to be read next. A node of release 0.4 sends only the text of an error. */
    boolean isNamedIn(String error) {
        return error.contains("partition: " + id + ", offset: " + readOffset + ")");
    }

    void write(ByteWriter out) {
        out.text(topic);
        out.i32(id);
        out.text(phase.name());
        out.u8(isPaused ? 1 : 0);
        out.i64(epoch);
        out.i64(position);
        out.i64(readOffset);
        out.i64(startOffset);
        out.i64(endOffsetExclusive);
        out.i64(lagMessages);
        out.i64(Double.doubleToLongBits(lagSeconds));
        out.i64(Double.doubleToLongBits(retentionLeftSeconds));
        out.u8(counters.isPresent() ? 1 : 0);
        counters.ifPresent(n -> LongStream
                .of(n.consumed(), n.inserted(), n.filtered(), n.skipped(), n.deadLettered(), n.gap())
                .forEach(out::i64));
    }

    static PartitionShare read(String node, ByteReader in) {
        return new PartitionShare(node, in.text(), in.i32(), PartitionPhase.valueOf(in.text()), in.u8() == 1, in.i64(),
                in.i64(), in.i64(),
                in.i64(), in.i64(), in.i64(), Double.longBitsToDouble(in.i64()), Double.longBitsToDouble(in.i64()),
                readCounters(in));
    }

    private static Optional<Counters> readCounters(ByteReader in) {
        return in.u8() == 0 ? Optional.empty()
                : Optional.of(new Counters.Sent(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64()).counters());
    }
}
