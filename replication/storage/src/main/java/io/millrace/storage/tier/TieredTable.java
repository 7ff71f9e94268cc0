package io.millrace.storage.tier;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.mergescheduler.ExecutorTurn;
import io.millrace.storage.mergescheduler.Relocation;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartEvents;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.table.PartIndex;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The background moves of one version of a table. Owned by the thread {@code move}; {@link #backlog} is for any thread. */
final class TieredTable {
    private static final Logger LOG = LoggerFactory.getLogger(TieredTable.class);
    private static final Retry BACK_OFF = Retry.doubling(Duration.ofSeconds(1), Duration.ofMinutes(1));
    /** After this long, no further move is started before the other tables have had their turn. */
    private static final Duration SLICE = Duration.ofSeconds(10);
    /** How often, within the quiet time, a table is checked whose parts keep changing. */
    private static final int LOOKS_IN_QUIET_TIME = 6;

    private final Tiers node;
    private final TableReplica replica;
    private final PartIndex index;
    private final TierRules rules;
    private final TierChoice choice;
    private final Map<PartId, PartTimes> times = new HashMap<>();
    /** By table partition. */
    private final Map<String, TierChoice.Waiting> waiting = new HashMap<>();
    /** Parts whose move failed are tried last, so that one damaged part does not block the others. */
    private final Map<PartId, Long> failedAtNs = new HashMap<>();
    private @Nullable ExecutorTurn turn;
    private Set<PartId> crowdedOut = Set.of();
    private long seenChanges = -1;
    private long lookedSeconds;
    private long nextLookSeconds;
    private int failureCount;
    private Deadline pause;
    private volatile MoveBacklog backlog = MoveBacklog.NONE;

    TieredTable(Tiers node, TableReplica replica, TierRules rules) {
        this.node = node;
        this.replica = replica;
        this.index = replica.storage().index();
        this.rules = rules;
        this.choice = new TierChoice(rules.policy(), rules.destinations(), node.policies().quiet().toSeconds());
        this.pause = node.deadline(Duration.ZERO);
    }

    UUID id() {
        return replica.tableId();
    }

    MoveBacklog backlog() {
        return backlog;
    }

    double moveFactor() {
        return rules.policy().moveFactor();
    }

    /** The size of local parts that have been replaced, and will leave the disk by themselves. */
    long leavingBytes(PartEvents events) {
        return Stream.concat(index.standIns().stream(), events.outdated(id()).stream().map(PartEvents.Outdated::record))
                .map(PartRecord::fact)
                .filter(part -> !part.isCold())
                .mapToLong(PartFact::sizeBytes)
                .sum();
    }

    /** Uses what the last visit has found, so it reads nothing. */
    DiskPressure.Offer offer(long nowSeconds) {
        return new DiskPressure.Offer(moveFactor(),
                index.partitions()
                        .stream()
                        .flatMap(partition -> candidates(partition, part -> Optional.ofNullable(times.get(part)))
                                .stream())
                        .filter(part -> choice.canMakeRoom(part, nowSeconds))
                        .map(TierChoice.Candidate::fact)
                        .toList());
    }

    /** @param parts of any table */
    void crowdOut(Set<PartId> parts) {
        if (!parts.equals(crowdedOut)) {
            crowdedOut = parts;
            nextLookSeconds = 0;
        }
    }

    /** Cheap enough to ask each second of every table. */
    boolean needsVisit(long nowSeconds) {
        return pause.isPassed() && (nowSeconds >= nextLookSeconds || (index.changeCount() != seenChanges
                && Math.abs(nowSeconds - lookedSeconds) >= choice.quietSeconds() / LOOKS_IN_QUIET_TIME));
    }

    /**
     * Looks at all parts, and moves some. It asks ZooKeeper only if there is something to move.
     *
     * @return whether a part was moved
     */
    boolean visit(TableMerges merges, Allowance allowance) {
        try {
            ExecutorTurn mine = turn == null ? merges.newTurn("moves") : turn;
            turn = mine;
            List<TierChoice.Departure> departures = look(mine, allowance);
            backlog = new MoveBacklog(departures.size(), backlog.failure().filter(_ -> !departures.isEmpty()));
            if (departures.isEmpty()) {
                failureCount = 0;
                return false;
            }
            nextLookSeconds = Math.min(nextLookSeconds, lookedSeconds + 1);
            return mayMove() && move(departures, merges, mine);
        } catch (SupersededException e) {
            throw e;
        } catch (RuntimeException e) {
            nextLookSeconds = 0;
            if (mayMove()) {
                backOff(e);
            } else {
                LOG.debug("A move of {} was cancelled", replica.path(), e);
            }
            return false;
        }
    }

    private boolean mayMove() {
        return node.isRunning(this) && replica.view().phase() == ReplicaPhase.FOLLOWING
                && replica.view().reason().isEmpty();
    }

    /** A failed move has changed nothing, so even a bug must not stop ingestion. */
    private void backOff(RuntimeException failure) {
        String why = String.valueOf(failure.getMessage());
        if (failureCount > 0) {
            LOG.debug("Moving parts of {} failed again", replica.path(), failure);
        } else if (failure instanceof UserException || failure instanceof RetriableException) {
            LOG.warn("Moving parts of {} failed and will be tried again: {}", replica.path(), why);
        } else {
            LOG.warn("Moving parts of {} failed and will be tried again", replica.path(), failure);
        }
        pause = node.deadline(BACK_OFF.pauseAfter(failureCount++));
        backlog = new MoveBacklog(backlog.partCount(), Optional.of(why));
    }

    private List<TierChoice.Departure> look(ExecutorTurn mine, Allowance allowance) {
        seenChanges = index.changeCount();
        lookedSeconds = node.nowSeconds();
        nextLookSeconds = PartTimes.NEVER;
        times.keySet().removeIf(part -> index.find(part).isEmpty());
        failedAtNs.keySet().retainAll(times.keySet());
        List<String> partitions = index.partitions();
        waiting.keySet().retainAll(new HashSet<>(partitions));
        List<TierChoice.Departure> departures = new ArrayList<>();
        for (String partition : partitions) {
            TierChoice.Decision decision = choice.decide(candidates(partition, part -> learnTimes(part, allowance)),
                    crowdedOut, Optional.ofNullable(waiting.remove(partition)), lookedSeconds);
            decision.waiting().ifPresent(still -> waiting.put(partition, still));
            nextLookSeconds = Math.min(nextLookSeconds, decision.nextLookSeconds());
            departures.addAll(decision.departures());
            if (decision.departures().isEmpty()) {
                mine.expectNothing(partition);
                mine.giveBack(partition);
            }
        }
        return departures;
    }

    private Optional<PartTimes> learnTimes(PartId part, Allowance allowance) {
        return Optional.ofNullable(times.computeIfAbsent(part, _ -> rules.times().apply(part, allowance).orElse(null)));
    }

    /** A part that a mutation is about to rewrite would be uploaded in vain, and its times may change. */
    private List<TierChoice.Candidate> candidates(String partition, Function<PartId, Optional<PartTimes>> timesOf) {
        MutationList mutations = index.mutations();
        return index.inPartition(partition)
                .stream()
                .filter(part -> part.state() != PartState.KNOWN && rules.mayMove(part.fact()))
                .filter(part -> mutations.pendingFor(part.fact()).isEmpty() || mutations.isStuck(part.fact()))
                .flatMap(part -> timesOf.apply(part.partId())
                        .map(known -> new TierChoice.Candidate(part.fact(), part.changedAtMs() / 1000, known))
                        .stream())
                .toList();
    }

    private boolean move(List<TierChoice.Departure> departures, TableMerges merges, ExecutorTurn mine) {
        Map<String, Boolean> isMine = new HashMap<>();
        Map<String, Boolean> isFirstChoice = new HashMap<>();
        for (TierChoice.Departure each : departures) {
            isMine.computeIfAbsent(each.part().tablePartition(),
                    partition -> mine.take(partition, List.of(each.part())));
            isFirstChoice.computeIfAbsent(each.part().tablePartition(), merges::isExecutorOf);
        }
        // What is taken over comes after this replica's own work: the other one may only be busy.
        List<TierChoice.Departure> inOrder = departures.stream()
                .filter(each -> isMine.getOrDefault(each.part().tablePartition(), false))
                .sorted(Comparator
                        .comparing((TierChoice.Departure each) -> failedAtNs.getOrDefault(each.part().partId(),
                                Long.MIN_VALUE))
                        .thenComparing(each -> !isFirstChoice.getOrDefault(each.part().tablePartition(), false)))
                .toList();
        Deadline slice = node.deadline(SLICE);
        boolean hasMoved = false;
        for (TierChoice.Departure each : inOrder) {
            Relocation.Outcome outcome = moveOne(each, merges);
            if (outcome == Relocation.Outcome.MOVED) {
                hasMoved = true;
                failureCount = 0;
                backlog = new MoveBacklog(backlog.partCount() - 1, Optional.empty());
            } else if (outcome == Relocation.Outcome.GONE) {
                mine.giveBack(each.part().tablePartition());
                break;
            }
            if (slice.isPassed()) {
                break;
            }
        }
        if (hasMoved) {
            nextLookSeconds = 0;
        }
        return hasMoved;
    }

    private Relocation.Outcome moveOne(TierChoice.Departure departure, TableMerges merges) {
        try {
            return node.moves().run(id(), merges, departure.part(), departure.disk(), () -> {
                if (!node.isRunning(this)) {
                    throw new UserException(ErrorCode.ABORTED, "Moves were stopped, or the table was changed");
                }
            });
        } catch (RuntimeException e) {
            failedAtNs.put(departure.part().partId(), node.nowNs());
            throw e;
        }
    }
}
