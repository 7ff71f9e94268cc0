package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.ingest.source.TopicIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A ledger whose topic's id was lost. The first release took an answer without an id for a topic that was created again: it put the
 * real id among the former ones and went back to the beginning. Where it had been follows from the gap that it recorded, and there
 * the ledger goes on.
 */
final class LostTopicId {
    private LostTopicId() {}

    /** No other release replaces an id by none. */
    static boolean isLost(LedgerState ledger) {
        return ledger.topicId().equals(TopicIds.UNTOLD) && !ledger.formerTopicIds().isEmpty();
    }

    /** The ledger as it would be. */
    static LedgerState restore(LedgerState ledger, String token, long nowMs) {
        List<String> former = new ArrayList<>(ledger.formerTopicIds());
        String topicId = former.removeLast();
        former.removeIf(topicId::equals);
        long next = nextOffset(ledger, topicId);
        List<Gap> gaps = new ArrayList<>(ledger.gaps());
        gaps.add(new Gap(next, next, "TOPIC_ID: the topic still has id " + topicId + "; from offset "
                + ledger.nextOffset() + " back to " + next, nowMs));
        return new LedgerState(topicId, next, -1, ledger.owner(), ledger.epoch(), ledger.counters(), gaps, token,
                former, ledger.shard());
    }

    private static long nextOffset(LedgerState ledger, String topicId) {
        for (Gap gap : ledger.gaps().reversed()) {
            Optional<TopicChange> change = TopicChange.of(gap)
                    .filter(each -> each.formerId().equals(topicId) && each.nextId().equals(TopicIds.UNTOLD));
            if (change.isPresent()) {
                long before = change.get().formerOffset();
                // Nothing was read since then, or again what had been read before.
                return ledger.nextOffset() == gap.endOffsetExclusive() ? before
                        : Math.max(before, ledger.nextOffset());
            }
        }
        return ledger.nextOffset();
    }
}
