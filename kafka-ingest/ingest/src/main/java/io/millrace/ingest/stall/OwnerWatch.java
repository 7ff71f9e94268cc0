package io.millrace.ingest.stall;

import io.millrace.coordination.time.Retry;
import io.millrace.ingest.group.Roster;
import io.millrace.ingest.source.OutsideView;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds topic partitions that a group has given to nobody, although it is stable. Static membership has two such holes. A member that
 * is killed between the two rounds of a cooperative rebalance returns without the second. And before Kafka 3.2 a leader that has returned
 * does not watch its topics. This covers every kind of member. Owned by the thread {@code kafka-watch-<db>.<table>}.
 */
public final class OwnerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerWatch.class);
    /** More than one check, because a group is briefly stable between the two rounds of a rebalance. */
    private static final int LOOKS = 2;

    private final OutsideView view;
    private final Retry backoff;
    private @Nullable Situation verified;
    private int ownerlessLooks;
    private long notBeforeMs = Long.MIN_VALUE;

    private record Situation(Set<TopicPartition> elsewhere, long changeCount) {}

    /** {@code backoff}: between rebalances that do not help. */
    public OwnerWatch(OutsideView view, Retry backoff) {
        this.view = view;
        this.backoff = backoff;
    }

    /** Makes the next check ask the coordinator, even if nothing has changed here. */
    public void doubt() {
        verified = null;
    }

    /**
     * The topic partitions for which a rebalance is to be started now; usually none. Asks the coordinator only after a change.
     *
     * @param elsewhere   the table's topic partitions that no consumer of this node has
     * @param changeCount grows when a consumer of this node gets a new client, or its assignment changes
     */
    public Set<TopicPartition> look(Set<TopicPartition> elsewhere, long changeCount, long nowMs) {
        Situation now = new Situation(elsewhere, changeCount);
        if (now.equals(verified) || nowMs < notBeforeMs) {
            return Set.of();
        }
        Set<TopicPartition> ownerless = new HashSet<>(elsewhere);
        if (!ownerless.isEmpty()) {
            Optional<Roster> roster = stableRoster();
            if (roster.isEmpty()) {
                ownerlessLooks = 0;
                return Set.of();
            }
            ownerless.removeAll(roster.get().assigned());
        }
        if (ownerless.isEmpty()) {
            verified = now;
            ownerlessLooks = 0;
            backoff.reset();
        } else if (++ownerlessLooks >= LOOKS) {
            ownerlessLooks = 0;
            notBeforeMs = nowMs + backoff.nextPause().toMillis();
            return ownerless;
        }
        return Set.of();
    }

    private Optional<Roster> stableRoster() {
        try {
            return Optional.of(view.roster()).filter(Roster::isStable);
        } catch (KafkaException e) {
            LOG.debug("the group's assignment is not known; it is asked for again", e);
            return Optional.empty();
        }
    }
}
