package io.millrace.ingest.consume;

import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.TopicPartition;

/** The offsets that queries wait for, shared by a table's consumers. A query that goes on waiting asks again. For any thread. */
final class AwaitedOffsets {
    private static final long KEPT_NS = Duration.ofSeconds(2).toNanos();

    private record Request(Map<TopicPartition, Long> endOffsets, long askedNs) {}

    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    void add(Map<TopicPartition, Long> endOffsets, long nowNs) {
        forgetOld(nowNs);
        requests.add(new Request(endOffsets, nowNs));
    }

    private void forgetOld(long nowNs) {
        requests.removeIf(request -> nowNs - request.askedNs() > KEPT_NS);
    }

    /** Whether a consumer has read all that some query wants from it, and the open block has some of that. */
    boolean areInOpenBlock(Assignment assignment, long nowNs) {
        if (requests.isEmpty()) {
            return false;
        }
        forgetOld(nowNs);
        return requests.stream().anyMatch(request -> isInOpenBlock(request, assignment));
    }

    private static boolean isInOpenBlock(Request request, Assignment assignment) {
        boolean hasSome = false;
        for (var end : request.endOffsets().entrySet()) {
            OwnedPartition partition = assignment.get(end.getKey());
            if (partition != null && assignment.isBeingRead(partition) && partition.readOffset() < end.getValue()) {
                return false;
            }
            hasSome |= partition != null
                    && partition.dispatchedOffset() < Math.min(partition.readOffset(), end.getValue());
        }
        return hasSome;
    }
}
