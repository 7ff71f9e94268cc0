package io.millrace.database.table.deduplication;

import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.table.VisiblePart;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which parts of a key table no consumer or job can need any more. It only reads.
 *
 * @param held   the offsets that each topic partition has
 * @param unread for each topic partition that is not read to its end, the earliest timestamp of its next messages
 */
public record ExpiredParts(Deduplicator source, Instant now, List<SourceRange> held, Map<SourceRange, Long> unread) {
    /** Keys stay so much longer than the window, for messages that are out of order and clocks that differ. */
    private static final Duration SLACK = Duration.ofMinutes(2);

    /** Whether it has been here for longer than the window. No other part expires. */
    public static boolean isOld(VisiblePart part, Duration window, Instant now) {
        return part.changedAtMs() + window.plus(SLACK).toMillis() < now.toEpochMilli();
    }

    public static boolean hasKeys(VisiblePart part) {
        return part.fact().tablePartition().equals(KeyTableRows.KEYS);
    }

    public boolean includes(VisiblePart part) {
        // Brokers that do not list a topic may only lack the right to, or lag behind.
        Set<String> listed = held.stream().map(SourceRange::topic).collect(Collectors.toSet());
        if (!isOld(part, source.window(), now)
                || !part.fact().sourceRanges().stream().map(SourceRange::topic).allMatch(listed::contains)) {
            return false;
        }
        return hasKeys(part)
                ? unread.entrySet().stream().noneMatch(each -> isNeeded(part, each.getKey(), each.getValue()))
                : held.stream()
                        .noneMatch(range -> spansOf(part, KeyTableRows.streamOfRepeats(range)).stream()
                                .anyMatch(span -> span.lastOffset() >= range.firstOffset()));
    }

    /** A timestamp in the future counts as the time when it was stored, or it would keep its part for ever. */
    private boolean isNeeded(VisiblePart part, SourceRange range, long unreadMs) {
        long neededFromMs = unreadMs - source.window().plus(SLACK).toMillis();
        List<StreamSpan> spans = spansOf(part, source.streamOf(range));
        if (spans.isEmpty() || part.changedAtMs() < neededFromMs) {
            return false;
        }
        PartReader reader = part.stored().newOnePassReader();
        return spans.reversed()
                .stream()
                .map(span -> new SpanRows(reader, span, Long.MAX_VALUE).timesMs())
                .anyMatch(timesMs -> Arrays.stream(timesMs.copyValues()).anyMatch(timeMs -> timeMs >= neededFromMs));
    }

    private List<StreamSpan> spansOf(VisiblePart part, long stream) {
        return source.table().indexes().spansOf(part.stored(), stream);
    }
}
