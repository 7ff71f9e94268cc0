package io.millrace.database.table.ttl;

import io.millrace.catalog.definition.BackingTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.mergetree.AddedColumns;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.Mutator;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One version of a table that has a TTL. Any thread, except for {@link Rounds}. */
final class ExpiringTable {

    private static final Logger LOG = LoggerFactory.getLogger(ExpiringTable.class);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(50);
    /** How long work is left to the replica that merges the table partition. */
    private static final long TAKEOVER_SECONDS = 600;
    private static final long PAUSE_AFTER_FAILURE_SECONDS = 300;

    private final Retention node;
    private final TableEntry entry;
    private final TableTtl ttl;
    private final MergeRecipe plain;
    private final PartIndex index;
    private final PartBounds bounds;
    private final boolean onlyDropsParts;
    private final long rewriteEverySeconds;
    private final long openedSeconds;
    private final Rounds hot;
    private final Rounds cold;

    ExpiringTable(Retention node, TableEntry entry, TableTtl ttl, MergeRecipe plain, AddedColumns added,
            PartIndex index) {
        this.node = node;
        this.entry = entry;
        this.ttl = ttl;
        this.plain = plain;
        this.index = index;
        this.bounds = new PartBounds(ttl, added, index);
        this.hot = new Rounds(false, new Recompression(ttl, plain, added, index, entry));
        this.cold = new Rounds(true, new Recompression(ttl, plain, added, index, entry));
        this.onlyDropsParts = TableSetting.TTL_ONLY_DROP_PARTS.isOnIn(entry);
        this.rewriteEverySeconds = Math.max(0, (int) TableSetting.MERGE_WITH_TTL_TIMEOUT.numberIn(entry));
        this.openedSeconds = node.nowSeconds();
    }

    /** The recipe for a merge that starts now. */
    MergeRecipe recipe() {
        return node.isStopped(entry.uuid()) ? plain : new Recipe(this::confirmRunning);
    }

    /** The engine's rule, then the TTL. */
    private final class Recipe implements MergeRecipe {

        private final Runnable confirmation;
        private volatile boolean hasMetExpiredRows;

        Recipe(Runnable confirmation) {
            this.confirmation = confirmation;
        }

        @Override
        public TableLayout layout() {
            return plain.layout();
        }

        @Override
        public SortedRows read(VisiblePart part) {
            return plain.read(part);
        }

        @Override
        public MergeRule rule() {
            long nowSeconds = node.nowSeconds();
            return plain.rule().andThen(rows -> () -> {
                KeyedBlock next = rows.next();
                if (next != null && !hasMetExpiredRows && ttl.hasExpired(next.block(), nowSeconds)) {
                    hasMetExpiredRows = true;
                }
                return next;
            }).andThen(ttl.at(nowSeconds));
        }

        @Override
        public boolean hasChangedRows() {
            return hasMetExpiredRows;
        }

        @Override
        public MergeRule settledRule() {
            return plain.settledRule();
        }

        @Override
        public MergeSettings settings() {
            return plain.settings();
        }

        @Override
        public Mutator mutator() {
            return plain.mutator();
        }

        /** A shard that was away gets to the end of the DDL log only after the mutations that came before an ALTER. */
        @Override
        public MergeRecipe forMutation() {
            try {
                var _ = node.catalog().require();
                return this;
            } catch (RetriableException e) {
                LOG.debug("A mutation of {} leaves the TTL for later: {}", entry.name(), e.getMessage());
                return plain;
            }
        }

        @Override
        public void confirm() {
            confirmation.run();
        }
    }

    // step 2
    private void confirmRule() {
        if (node.catalog()
                .require()
                .tables()
                .filter(now -> now.uuid().equals(entry.uuid()))
                .map(BackingTable::entryOf)
                .noneMatch(now -> now.keepsColumnsOf(entry)
                        && TtlClauses.of(now).equals(TtlClauses.of(entry)))) {
            throw new UserException(ErrorCode.ABORTED,
                    "The TTL of " + entry.name() + " was changed while it was applied");
        }
    }

    private void confirmRunning() {
        confirmRule();
        if (node.isStopped(entry.uuid())) {
            throw new UserException(ErrorCode.ABORTED, "TTL merges of " + entry.name() + " were stopped");
        }
    }

    /** One round of background work on the cold parts or on the others, each by one thread at a time. */
    void expireDue(TableMerges merges, boolean isCold, Allowance allowance) {
        if (!isCold || index.hasColdParts()) {
            (isCold ? cold : hot).run(merges, allowance);
        }
    }

    /** Asks ZooKeeper only if something is due. */
    private final class Rounds {
        private final boolean isCold;
        private final Recompression recompression;
        // By table partition: when it was last rewritten, and when it last failed.
        private final Map<String, Long> rewrittenSeconds = new HashMap<>();
        private final Map<String, Long> failedSeconds = new HashMap<>();

        Rounds(boolean isCold, Recompression recompression) {
            this.isCold = isCold;
            this.recompression = recompression;
        }

        void run(TableMerges merges, Allowance allowance) {
            long now = node.nowSeconds();
            bounds.forgetGoneParts();
            recompression.startRound(now);
            rewrittenSeconds.values().removeIf(then -> now - then >= rewriteEverySeconds);
            failedSeconds.values().removeIf(then -> now - then >= PAUSE_AFTER_FAILURE_SECONDS);
            for (String partition : index.partitions()) {
                if (merges.isStopped() || node.isStopped(entry.uuid()) || failedSeconds.containsKey(partition)) {
                    continue;
                }
                try {
                    expire(merges, partition, now, allowance);
                    recompression.rewriteDue(merges, partition, partsIn(partition), now, allowance);
                } catch (SupersededException e) {
                    throw e;
                } catch (RetriableException | UnknownOutcomeException | ConflictException e) {
                    LOG.info("The TTL of {} is postponed: {}", entry.name(), e.getMessage());
                    return;
                } catch (RuntimeException e) {
                    if (merges.isStopped() || node.isStopped(entry.uuid())
                            || (e instanceof UserException user && user.code() == ErrorCode.ABORTED)) {
                        LOG.debug("The TTL of {} was cancelled", entry.name(), e);
                        return;
                    }
                    // It has changed nothing, so even a bug must not stop ingestion.
                    LOG.warn("The TTL of {} failed in partition {} and will be tried again", entry.name(), partition,
                            e);
                    failedSeconds.put(partition, now);
                }
            }
        }

        private void expire(TableMerges merges, String partition, long now, Allowance allowance) {
            boolean mayRewrite = !onlyDropsParts && !rewrittenSeconds.containsKey(partition);
            Set<PartId> expired = new HashSet<>();
            List<PartId> mixed = new ArrayList<>();
            boolean isOverdue = false;
            for (PartRecord part : partsIn(partition)) {
                TableTtl.Bounds due = bounds.of(part.partId(), now, allowance).orElse(null);
                long knownSince = Math.max(openedSeconds, part.changedAtMs() / 1000);
                if (due != null && due.wholeSeconds() <= now) {
                    expired.add(part.partId());
                    isOverdue |= now - Math.max(due.wholeSeconds(), knownSince) >= TAKEOVER_SECONDS;
                } else if (due != null && due.firstSeconds() <= now && mayRewrite) {
                    mixed.add(part.partId());
                    isOverdue |= now - Math.max(due.firstSeconds(), knownSince) >= TAKEOVER_SECONDS
                            + rewriteEverySeconds;
                }
            }
            if ((expired.isEmpty() && mixed.isEmpty()) || !(isOverdue || merges.isExecutorOf(partition))) {
                return;
            }
            confirmRunning(); // only to give up early
            drop(merges, expired, ExpiringTable.this::confirmRunning);
            for (PartId part : mixed) {
                if (merges.rewrite(part, new Recipe(ExpiringTable.this::confirmRunning), allowance)) {
                    rewrittenSeconds.put(partition, now);
                }
            }
        }

        private List<PartRecord> partsIn(String partition) {
            return index.inPartition(partition).stream().filter(part -> part.fact().isCold() == isCold).toList();
        }
    }

    private void drop(TableMerges merges, Set<PartId> parts, Runnable confirmation) {
        if (!parts.isEmpty()) {
            merges.drop(
                    part -> parts.contains(part.partId()) && !bounds.awaitsUpdate(part) && !merges.isAwaitedByJob(part),
                    confirmation, "TTL",
                    COMMIT_TIMEOUT);
        }
    }

    /** See {@link Retention#materialize}. */
    void materialize(TableMerges merges, Optional<String> only, Duration maxWait, Allowance allowance) {
        long lastBlock = merges.sync(maxWait);
        long now = node.nowSeconds();
        for (String partition : only.map(List::of).orElseGet(index::partitions)) {
            // By block range, which a rewritten part keeps.
            Set<List<Long>> rewritten = new HashSet<>();
            Deadline deadline = node.deadline(maxWait);
            while (true) {
                allowance.checkRunning();
                Set<PartId> expired = new HashSet<>();
                List<String> waiting = new ArrayList<>();
                for (PartRecord part : index.between(partition, 0, lastBlock + 1)) {
                    List<Long> range = List.of(part.fact().minBlock(), part.fact().maxBlock());
                    TableTtl.Bounds due = bounds.of(part.partId(), now, allowance).orElse(null);
                    if (due == null) {
                        waiting.add(part.fact().name());
                    } else if (due.wholeSeconds() <= now) {
                        expired.add(part.partId());
                    } else if (due.firstSeconds() <= now && !onlyDropsParts && !rewritten.contains(range)) {
                        if (merges.rewrite(part.partId(), new Recipe(this::confirmRule), allowance)) {
                            rewritten.add(range);
                            deadline = node.deadline(maxWait);
                        } else {
                            waiting.add(part.fact().name());
                        }
                    }
                }
                drop(merges, expired, this::confirmRule); // a merge may take them first, so look again
                if (expired.isEmpty() && waiting.isEmpty()) {
                    break;
                }
                if (!waiting.isEmpty() && (deadline.isPassed() || !deadline.sleep(POLL))) {
                    throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                            "Cannot apply the TTL of " + entry.name() + " within "
                                    + maxWait.toSeconds() + " s: part " + waiting.getFirst()
                                    + " is being merged, mutated or fetched");
                }
            }
        }
        merges.sync(maxWait); // fails if the table was closed, and so only looked empty
    }
}
