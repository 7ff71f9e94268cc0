package io.millrace.database.table.insert;

import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.block.LetterOrigin;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.source.TopicIds;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The readings that one Kafka block belongs to, from which its dead letters get their {@link LetterOrigin}. Immutable.
 *
 * @param gaps those that the ledger of each of the block's ranges had when the block was read. A range that is missing gets no origin
 */
public record LetterOrigins(String group, Map<SourceRange, List<Gap>> gaps) {
    /** Gives letters the ids of format level 8. */
    static final LetterOrigins NONE = new LetterOrigins("", Map.of());

    /** A gap has the time of a node's clock, and a commit that of ZooKeeper's. */
    private static final List<Long> CLOCK_DIFFERENCES_MS = List.of(0L, -100L, -2000L, 2000L, -30_000L, 30_000L);

    static LetterOrigins of(SourceBlock block) {
        Map<SourceRange, List<Gap>> gaps = new HashMap<>();
        for (int i = 0; i < block.advances().size(); i++) {
            gaps.put(block.ranges().get(i), block.advances().get(i).next().gaps());
        }
        return new LetterOrigins(block.group(), gaps);
    }

    /** Returns the readings that a committed block may have belonged to, the likeliest first, for the repair of a lost part. */
    public static List<LetterOrigins> candidates(String group, Map<LedgerKey, LedgerState> ledgers,
            List<SourceRange> ranges, Instant committedAt) {
        Stream<LetterOrigins> byTime = CLOCK_DIFFERENCES_MS.stream()
                .map(differenceMs -> asOf(committedAt.toEpochMilli() + differenceMs, group, ledgers, ranges));
        return Stream.concat(byTime, Stream.of(NONE)).distinct().toList();
    }

    private static LetterOrigins asOf(long timeMs, String group, Map<LedgerKey, LedgerState> ledgers,
            List<SourceRange> ranges) {
        Map<SourceRange, List<Gap>> gaps = new HashMap<>();
        for (SourceRange range : ranges) {
            ledgers.forEach((key, ledger) -> {
                if (key.topic().equals(range.topic()) && key.topicPartition() == range.topicPartition()
                        && !TopicIds.areOfTwo(ledger.topicId(), range.topicId())) {
                    gaps.put(range, ledger.gaps().stream().takeWhile(gap -> gap.recordedAtMs() <= timeMs).toList());
                }
            });
        }
        return new LetterOrigins(group, gaps);
    }

    LetterOrigin originOf(Rejection letter, InsertPlan plan) {
        String view = plan.viewAt(letter.viewPath()).map(InsertPlan.View::id).orElse("");
        return gaps.entrySet()
                .stream()
                .filter(range -> letter.message().isOf(range.getKey()))
                .findAny()
                .map(range -> new LetterOrigin(LetterOrigin.hashOf(view), LetterOrigin.hashOf(range.getKey().topicId()),
                        LetterOrigin.hashOf(group), LetterOrigin.moveOf(range.getValue())))
                .orElse(LetterOrigin.NONE);
    }
}
