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
 * Decides which data parts of a key table have expired. A key table stores the keys that deduplication has seen, and the offsets of the
 * rows that it has dropped. A part has expired when no consumer, and no job that reads the topic again, can need it any more. This class
 * deletes nothing itself.
 *
 * @param held the range of offsets that Kafka still has in each topic partition
 * @param unread for each topic partition that is not read to its end, the earliest timestamp among its next messages
 */
public record ExpiredParts(Deduplicator source, Instant now, List<SourceRange> held, Map<SourceRange, Long> unread) {
    /**
     * How much longer than the deduplication window the seen keys are kept, to allow for messages that are out of order and for clocks that
     * differ.
     */
    private static final Duration SLACK = Duration.ofMinutes(2);

    /**
     * Returns whether a part of the table of seen keys has been stored for longer than the deduplication window plus some slack. Only such
     * a part may be deleted.
     */
    public static boolean isOld(VisiblePart part, Duration window, Instant now) {
        return part.changedAtMs() + window.plus(SLACK).toMillis() < now.toEpochMilli();
    }

    public static boolean hasKeys(VisiblePart part) {
        return part.fact().tablePartition().equals(KeyTableRows.KEYS);
    }

    public boolean includes(VisiblePart part) {
        // A part does not expire if the brokers fail to list one of its topics. The topic may still exist: a permission may be missing, or
        // the brokers may lag behind.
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

    /**
     * Returns whether the part stores a deduplication key that is still needed, because an unread message of this topic partition could be
     * a duplicate of it. {@code unreadMs} is the earliest timestamp among the next unread messages. A key's timestamp counts as no later
     * than the time when the part was stored; otherwise a timestamp far in the future would keep the part for ever.
     */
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
