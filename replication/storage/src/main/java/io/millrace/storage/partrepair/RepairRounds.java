package io.millrace.storage.partrepair;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.SourcesGoneException;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.ReplicaChanges;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when one thread repairs which of its parts. Owned by that thread. */
final class RepairRounds implements Loop.Step {
    private static final Logger LOG = LoggerFactory.getLogger(RepairRounds.class);
    private static final Retry PAUSES = Retry.doubling(Duration.ofSeconds(1), Duration.ofSeconds(15));

    private final RepairContext context;
    private final Merges merges;
    private final Supplier<List<Fetch>> ownFetches;
    private final Map<Fetch, PartRepair> recoveries = new HashMap<>();
    private final Map<Fetch, Deadline> pauses = new HashMap<>();

    /** @param ownFetches gives the thread's share of the parts that this node lacks, oldest first */
    RepairRounds(RepairContext context, Merges merges, Supplier<List<Fetch>> ownFetches) {
        this.context = context;
        this.merges = merges;
        this.ownFetches = ownFetches;
    }

    @Override
    public void run(Loop running) {
        SequencedSet<Fetch> untried = new LinkedHashSet<>(ownFetches.get());
        recoveries.keySet().retainAll(untried);
        pauses.values().removeIf(Deadline::isPassed);
        Map<TableReplica, PartHistory> histories = new HashMap<>();
        // In the same order, all replicas would repair the same part at once. So each begins with the table partitions that it merges,
        // and then helps the others from the newest part backwards. Parts that are unlikely to be repaired hold up none of these.
        recoverDue(untried, (fetch, table) -> isLikelyInKafka(fetch) && isExecutor(fetch, table), histories, running);
        recoverDue(untried.reversed(), (fetch, _) -> isLikelyInKafka(fetch), histories, running);
        recoverDue(untried, (_, _) -> true, histories, running);
    }

    /** Tries those of the parts that are due and chosen, and removes them from the set. */
    private void recoverDue(SequencedSet<Fetch> untried, BiPredicate<Fetch, TableMerges> isChosen,
            Map<TableReplica, PartHistory> histories, Loop running) {
        for (Fetch fetch : List.copyOf(untried)) {
            if (running.isStopping()) {
                return;
            }
            try {
                Optional<TableMerges> table = merges.find(fetch.table().tableId())
                        .filter(found -> isDue(fetch, found) && isChosen.test(fetch, found));
                if (table.isPresent()) {
                    untried.remove(fetch);
                    recover(fetch, table.get(), histories);
                }
            } catch (SupersededException e) {
                throw e;
            } catch (SourcesGoneException e) {
                LOG.debug("Another replica has dealt with part {}", fetch.part().name(), e);
            } catch (RetriableException | ConflictException | UnknownOutcomeException | UserException e) {
                postpone(fetch, String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                // A failed try has changed nothing, so even a bug in a view must not stop ingestion.
                LOG.warn("Recovering part {} of {} failed", fetch.part().name(), fetch.table().path(), e);
                postpone(fetch, e.toString());
            }
        }
    }

    /** The waits only save work: an absent replica may return, and the one that merges the table partition goes first. */
    private boolean isDue(Fetch fetch, TableMerges table) {
        PartFact part = fetch.part();
        Duration delay = context.maxWait().dividedBy(fetch.isAbsent() ? 30 : part.level() == 0 ? 10 : 1);
        ReplicaChanges changes = fetch.table().changes();
        return !pauses.containsKey(fetch) && changes.isUnavailable(part.partId(), delay) && !fetch.isCovered()
                && (changes.isUnavailable(part.partId(), delay.multipliedBy(2)) || isExecutor(fetch, table));
    }

    private static boolean isExecutor(Fetch fetch, TableMerges table) {
        return table.isExecutorOf(fetch.part().tablePartition());
    }

    private static boolean isLikelyInKafka(Fetch fetch) {
        return !fetch.part().sourceRanges().isEmpty() && fetch.postponement().count() == 0;
    }

    private void recover(Fetch fetch, TableMerges table, Map<TableReplica, PartHistory> histories) {
        PartRepair recovery = recoveries.computeIfAbsent(fetch, _ -> {
            PartHistory history = histories.computeIfAbsent(fetch.table(), _ -> new PartHistory());
            history.read(fetch.table().log());
            return new PartRepair(context, fetch, table.repairs(), history);
        });
        try (Allowance allowance = merges.newAllowance()) {
            recovery.attempt(allowance);
        }
    }

    private void postpone(Fetch fetch, String reason) {
        if (!reason.equals(fetch.postponement().reason())) {
            LOG.warn("No live replica has part {} of {}, and its recovery waits: {}", fetch.part().name(),
                    fetch.table().path(), reason);
        }
        pauses.put(fetch, context.deadline(PAUSES.pauseAfter(fetch.postponement().count())));
        fetch.postpone(reason, context.replicas().clock().millis());
    }
}
