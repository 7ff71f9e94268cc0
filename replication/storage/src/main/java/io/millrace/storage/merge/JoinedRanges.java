package io.millrace.storage.merge;

import io.millrace.coordination.log.SourceRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The Kafka offsets of a merged part. */
public final class JoinedRanges {
    /** Keeps the log entry small. */
    public static final int MAX_RANGES = 256;

    private record Origin(String topicId, String topic, int topicPartition) {}

    private JoinedRanges() {}

    /**
     * One range for each topic partition, from the least offset to the greatest; messages in between may be in other parts. Of more
     * than {@value #MAX_RANGES} topic partitions the newest are kept.
     *
     * @param ranges of all sources, the oldest first
     */
    static List<SourceRange> of(List<SourceRange> ranges) {
        Map<Origin, SourceRange> joined = new LinkedHashMap<>();
        for (SourceRange range : ranges.reversed()) {
            joined.merge(new Origin(range.topicId(), range.topic(), range.topicPartition()), range, JoinedRanges::span);
        }
        return joined.values().stream().limit(MAX_RANGES).toList().reversed();
    }

    private static SourceRange span(SourceRange a, SourceRange b) {
        return new SourceRange(a.topicId(), a.topic(), a.topicPartition(), Math.min(a.firstOffset(), b.firstOffset()),
                Math.max(a.endOffsetExclusive(), b.endOffsetExclusive()));
    }
}
