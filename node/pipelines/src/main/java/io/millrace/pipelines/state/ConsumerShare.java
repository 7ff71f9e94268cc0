package io.millrace.pipelines.state;

import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.ingest.consume.ConsumerStatus.ExceptionEntry;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What one consumer is doing.
 *
 * @param lastError its latest exception, if it is in trouble now; otherwise empty
 */
record ConsumerShare(String node, ConsumerState state, boolean isRefused, String reason, String lastError) {
    /** An error may quote a whole message. */
    private static final int MAX_ERROR_CHARS = 2000;

    static ConsumerShare of(String node, ConsumerStatus status, boolean waitsAtMessage) {
        boolean isWell = !waitsAtMessage && status.state() != ConsumerState.BACKING_OFF && status.stalled().isEmpty()
                && status.assignments().stream().allMatch(each -> each.phase() == PartitionPhase.RUNNING);
        return new ConsumerShare(node, status.state(), status.isRefused(), cut(status.stateReason()),
                isWell ? "" : cut(cause(status)));
    }

    /**
     * Whether the consumer flushes less often than it would like to. The reason's text decides, because a node of release 0.4 sends nothing
     * else about it.
     */
    boolean isHeldBack() {
        return reason.startsWith(ConsumerStatus.HELD_BACK);
    }

    /** Failures of other topic partitions may have come after that of a message which blocks its own. */
    private static String cause(ConsumerStatus status) {
        List<ExceptionEntry> latestFirst = status.exceptions().reversed();
        Stream<ExceptionEntry> ofBlockingMessages = status.assignments()
                .stream()
                .filter(each -> each.phase() == PartitionPhase.BROKEN_MESSAGE)
                .sorted(Comparator.comparing(ConsumerStatus.Assignment::topic)
                        .thenComparingInt(ConsumerStatus.Assignment::topicPartition))
                .flatMap(partition -> latestFirst.stream().filter(exception -> exception.blocks(partition)));
        return Stream.concat(ofBlockingMessages, latestFirst.stream()).findFirst().map(ExceptionEntry::text).orElse("");
    }

    private static String cut(String text) {
        return text.length() <= MAX_ERROR_CHARS ? text : text.substring(0, MAX_ERROR_CHARS) + "…";
    }

    void write(ByteWriter out) {
        out.text(state.name());
        out.u8(isRefused ? 1 : 0);
        out.text(reason);
        out.text(lastError);
    }

    static ConsumerShare read(String node, ByteReader in) {
        return new ConsumerShare(node, ConsumerState.valueOf(in.text()), in.u8() == 1, in.text(), in.text());
    }
}
