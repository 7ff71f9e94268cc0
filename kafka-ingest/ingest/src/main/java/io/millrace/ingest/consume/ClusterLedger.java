package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.znode.Versioned;
import io.millrace.ingest.pin.Pins;
import io.millrace.ingest.source.TopicIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * A topic partition's ledger in its Kafka cluster's own path, beside the shared ledger in the path without a cluster. The cluster may have
 * used the shared one before, and consumers that do not know of the new one may still do. So that no message is counted in both:
 * <ol>
 * <li>With each topic the cluster's ledger begins where the shared one stands or stood with it. A consumer that still uses the shared one
 * for that topic is fenced first, and the new ledger is made only if the shared one is still as it was read.
 * <li>A consumer that has taken the shared one checks, after the last write and before the first message, whether it is still the right
 * one.
 * </ol>
 * So a write of 2 is either seen in 1, or comes later and sees the ledger of 1. Owned by the consumer's thread.
 */
record ClusterLedger(Ledgers ledgers, ConsumerLog log, String owner, Pins pins) {
    /**
     * Makes the ledger {@code key} by what the shared one says.
     *
     * @param otherwise where to begin if that says nothing of the topic; empty if the policy forbids choosing
     * @return empty if there is nothing to go by, or {@code key} is the shared one
     */
    Optional<LedgerState> create(LedgerKey key, String topicId, Supplier<OptionalLong> otherwise) {
        Optional<Versioned<LedgerState>> found = readShared(key, topicId);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        LedgerState shared = found.get().value();
        OptionalLong counted = offsetIn(shared, topicId);
        OptionalLong next = counted.isPresent() ? counted : otherwise.get();
        if (next.isEmpty()) {
            return Optional.empty();
        }
        LedgerState first = shared.topicId().equals(topicId) ? shared
                : new LedgerState(topicId, next.getAsLong(), -1, owner, 1, Counters.ZERO, List.of(), ledgers.newToken(),
                        idsBefore(shared, topicId));
        ledgers.createBeside(key.shared(), found.get().version(), key, first);
        if (counted.isPresent()) {
            log.record(key + ": continues at offset " + first.nextOffset() + ", taken from " + key.shared() + "");
        }
        return Optional.of(first);
    }

    /** Where the shared ledger stands or stood with a topic that the ledger {@code key} does not count for yet. */
    OptionalLong countedInShared(LedgerKey key, String topicId) {
        return readShared(key, topicId).map(found -> offsetIn(found.value(), topicId)).orElse(OptionalLong.empty());
    }

    /** Reads the shared ledger, and takes it if it counts for the topic. */
    private Optional<Versioned<LedgerState>> readShared(LedgerKey key, String topicId) {
        LedgerKey shared = key.shared();
        if (key.equals(shared) || topicId.equals(TopicIds.UNTOLD)) {
            return Optional.empty();
        }
        return ledgers.read(shared)
                .map(found -> found.value().topicId().equals(topicId)
                        ? ledgers.takeOwnership(shared, owner, topicId, 0,
                                state -> pins.admit(key.topicPartition(), state))
                        : found);
    }

    private static OptionalLong offsetIn(LedgerState shared, String topicId) {
        if (shared.topicId().equals(topicId)) {
            return OptionalLong.of(shared.nextOffset());
        }
        Optional<TopicChange> change = TopicChange.from(shared, topicId);
        return change.isPresent() ? OptionalLong.of(change.get().formerOffset()) : OptionalLong.empty();
    }

    /** The shared ledger's topic ids before this one. Ids of another cluster do no harm: no broker here reports them. */
    private static List<String> idsBefore(LedgerState shared, String topicId) {
        List<String> ids = new ArrayList<>(shared.formerTopicIds());
        ids.add(shared.topicId());
        ids.remove(TopicIds.UNTOLD);
        int at = ids.indexOf(topicId);
        return at < 0 ? ids : ids.subList(0, at);
    }
}
