package io.millrace.ingest.stall;

import io.millrace.ingest.group.Roster;
import io.millrace.ingest.source.ObservedPartition;
import io.millrace.ingest.source.OutsideView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the topic partitions of one table that stand still; see the package. Owned by the thread {@code kafka-watch-<db>.<table>}. */
public final class StallWatch {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    /** While a consumer works off a backlog, a topic partition may wait so many times longer for its turn. */
    private static final int TURN_FACTOR = 12;
    /** More than one check, because a single one may fall into a rebalance. */
    private static final int OWNERLESS_LOOKS = 2;

    private final OutsideView view;
    private final long timeoutMs;
    private final long commitTimeoutMs;
    private final Map<TopicPartition, PartitionClocks> clocks = new HashMap<>();
    /** By consumer, when it last made progress in a backlog. */
    private final Map<Integer, Long> busyMs = new HashMap<>();

    /** Messages may wait for {@code maxWait} without progress. A block that a rebalance drops takes a second flush interval. */
    public StallWatch(OutsideView view, Duration maxWait, Duration flushInterval) {
        this.view = view;
        this.timeoutMs = maxWait.toMillis();
        this.commitTimeoutMs = maxWait.plus(flushInterval.multipliedBy(2)).toMillis();
    }

    /**
     * Asks the coordinator only about topic partitions that have grown and are not read here.
     *
     * @param seen  the table's topic partitions, without the paused ones
     * @param nowMs of a clock that never goes back
     */
    public List<Stall> look(Map<TopicPartition, ObservedPartition> seen, Map<TopicPartition, ConsumedPartition> held,
            long nowMs) {
        clocks.keySet().retainAll(seen.keySet());
        Map<TopicPartition, Long> ofGroup = askGroup(seen, held);
        seen.forEach((partition, observed) -> advance(clocksOf(partition), observed.endOffsetExclusive(),
                held.get(partition),
                ofGroup.getOrDefault(partition, -1L), nowMs));
        List<Stall> stalls = new ArrayList<>();
        Map<TopicPartition, ObservedPartition> unread = new HashMap<>();
        seen.forEach((partition, observed) -> {
            ConsumedPartition here = held.get(partition);
            if (here != null) {
                judge(partition, observed, here, nowMs).ifPresent(stalls::add);
            } else if (clocksOf(partition).unreadForMs(nowMs) >= timeoutMs) {
                unread.put(partition, observed);
            }
        });
        if (!unread.isEmpty()) {
            stalls.addAll(judgeElsewhere(unread, held.isEmpty(), nowMs));
        }
        stalls.sort(
                Comparator.comparing(Stall::duration).reversed().thenComparing(stall -> stall.partition().toString()));
        return stalls;
    }

    private PartitionClocks clocksOf(TopicPartition partition) {
        return clocks.computeIfAbsent(partition, _ -> new PartitionClocks());
    }

    private Map<TopicPartition, Long> askGroup(Map<TopicPartition, ObservedPartition> seen,
            Map<TopicPartition, ConsumedPartition> held) {
        Set<TopicPartition> asked = new HashSet<>();
        seen.forEach((partition, observed) -> {
            ConsumedPartition here = held.get(partition);
            if ((here == null || here.committedOffset() < 0)
                    && clocksOf(partition).isBehind(observed.endOffsetExclusive())) {
                asked.add(partition);
            }
        });
        try {
            return asked.isEmpty() ? Map.of() : view.committed(asked);
        } catch (KafkaException e) {
            LOG.debug("the group's offsets are not known, so {} count as not having moved", asked, e);
            return Map.of();
        }
    }

    private void advance(PartitionClocks clock, long end, @Nullable ConsumedPartition here, long groupOffset,
            long nowMs) {
        if (here == null || here.committedOffset() < 0) {
            clock.reachedInGroup(groupOffset);
        } else {
            boolean hasBacklog = here.readOffset() < end || clock.unreadForMs(nowMs) >= timeoutMs / 2;
            boolean isKnown = clock.committedOffset() >= 0;
            if (clock.reachedHere(here.committedOffset(), here.readOffset()) && hasBacklog && isKnown) {
                busyMs.put(here.consumerIndex(), nowMs);
            }
        }
        // A log with an unknown end may be growing. One that is shorter than the position is not being read either.
        boolean isDoubtful = here != null
                && (end == ObservedPartition.NO_END || !here.isRunning() && end < here.committedOffset());
        clock.run(isDoubtful || clock.isBehind(end), nowMs);
    }

    private Optional<Stall> judge(TopicPartition partition, ObservedPartition observed, ConsumedPartition here,
            long nowMs) {
        PartitionClocks clock = clocksOf(partition);
        if (clock.uncommittedForMs(nowMs) >= commitTimeoutMs) {
            return Optional.of(stall(partition, observed, clock.uncommittedForMs(nowMs),
                    "what was read is not being committed; see the exceptions"));
        }
        Long busy = busyMs.get(here.consumerIndex());
        boolean waitsItsTurn = here.isRunning() && !here.isThoughtDone()
                && observed.endOffsetExclusive() != ObservedPartition.NO_END
                && busy != null && nowMs - busy < timeoutMs;
        long unreadMs = clock.unreadForMs(nowMs);
        return unreadMs < timeoutMs * (waitsItsTurn ? TURN_FACTOR : 1) ? Optional.empty()
                : Optional.of(stall(partition, observed, unreadMs, whyUnread(observed, here)));
    }

    private static String whyUnread(ObservedPartition observed, ConsumedPartition here) {
        if (!here.isRunning()) {
            return "it waits in the state " + here.waitsIn() + "; see the exceptions";
        }
        return observed.leader()
                .map(node -> "broker " + node.id() + " at " + node.host() + ":" + node.port())
                .map(leader -> observed.endOffsetExclusive() == ObservedPartition.NO_END
                        ? "its leader, " + leader + ", does not tell where it ends"
                        : "the consumer does not read what its leader, " + leader + ", has")
                .orElse("it has no leader");
    }

    private List<Stall> judgeElsewhere(Map<TopicPartition, ObservedPartition> unread, boolean isNothingHeld,
            long nowMs) {
        Set<TopicPartition> ofOthers = new HashSet<>();
        String cause;
        try {
            Roster roster = view.roster();
            roster.members()
                    .stream()
                    .filter(member -> !view.isOurs(member))
                    .forEach(member -> ofOthers.addAll(member.partitions()));
            cause = roster.isStable() || roster.members().isEmpty() ? "no consumer of the group reads it"
                    : "the group's rebalance does not end";
        } catch (KafkaException e) {
            if (!isNothingHeld) { // this node reads on without a coordinator, and so do the others
                LOG.debug("the owners of {} are not known", unread.keySet(), e);
                return List.of();
            }
            cause = "the group's coordinator does not tell who reads it: " + e.getMessage();
        }
        List<Stall> stalls = new ArrayList<>();
        for (var each : unread.entrySet()) {
            PartitionClocks clock = clocksOf(each.getKey());
            if (ofOthers.contains(each.getKey())) {
                clock.leaveToOthers(each.getValue().endOffsetExclusive());
            } else if (clock.seenOwnerless() >= OWNERLESS_LOOKS) {
                stalls.add(stall(each.getKey(), each.getValue(), clock.unreadForMs(nowMs), cause));
            }
        }
        return stalls;
    }

    private Stall stall(TopicPartition partition, ObservedPartition observed, long forMs, String cause) {
        return new Stall(partition, clocksOf(partition).committedOffset(), observed.endOffsetExclusive(),
                Duration.ofMillis(forMs), cause);
    }
}
