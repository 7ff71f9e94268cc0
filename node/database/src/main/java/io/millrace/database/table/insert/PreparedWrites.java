package io.millrace.database.table.insert;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.GatheredHashes;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.storage.quorum.QuorumInsert;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The rows of one block for all targets of a plan, prepared: parts written, nothing visible. Owned by the inserting thread.
 */
final class PreparedWrites implements PreparedInsert {
    private static final Duration COPIES_PATIENCE = Duration.ofSeconds(5);

    /**
     * How a block is written.
     *
     * @param limits as they are now
     * @param passed tables that the block may leave without rows, but whose earlier blocks its offsets would pass
     */
    record Rules(long maxPartitions, boolean optimize, Supplier<InsertLimits> limits,
            Supplier<Stream<TableQuorum>> passed) {}

    private final PreparedParts parts;
    private final Function<PreparedParts, QuorumInsert> quorumOf;
    private final QuorumInsert quorum;
    private final List<Runnable> afterCommit;
    private final List<Runnable> beforeCommit;
    private final KeeperWrites keeper;
    private final OutboxWrites outboxes;
    private boolean isSent;
    private boolean isLocalWritten;
    private List<Rejection> rejections = List.of();

    private PreparedWrites(KeeperWrites keeper, OutboxWrites outboxes, PreparedParts parts, List<Runnable> afterCommit,
            List<Runnable> beforeCommit, Function<PreparedParts, QuorumInsert> quorumOf) {
        this.keeper = keeper;
        this.outboxes = outboxes;
        this.parts = parts;
        this.quorumOf = quorumOf;
        this.quorum = quorumOf.apply(parts);
        this.afterCommit = afterCommit;
        this.beforeCommit = beforeCommit;
    }

    /**
     * Writes the parts.
     *
     * @param hashes what deduplicates rows that came by a view path, given whether their table deduplicates; empty for none
     */
    static PreparedWrites prepare(String token, List<InsertPlan.Routed> routed, List<SourceRange> ranges,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes, Rules rules, BlockInserter inserter) {
        InsertLimits limits = rules.limits().get();
        List<TableQuorum> tables = new ArrayList<>();
        List<InsertTarget> targets = new ArrayList<>();
        KeeperWrites keeper = new KeeperWrites();
        OutboxWrites outboxes = new OutboxWrites();
        List<Runnable> afterCommit = new ArrayList<>();
        List<Runnable> beforeCommit = new ArrayList<>();
        for (InsertPlan.Routed r : routed) {
            switch (r.table().write(r.block(), ranges, rules.maxPartitions())) {
                case TableWrite.Parts write -> {
                    write.gate().admit(write.rows(), limits);
                    tables.add(write.gate().quorum());
                    targets.add(new InsertTarget(write.replica(),
                            rules.optimize() ? write.merge().apply(write.rows()) : write.rows(), r.viewPath(),
                            r.viewVersion(), hashes.apply(r.viewPath(), write.isDeduplicating())));
                }
                case TableWrite.Keys write -> keeper.add(write.put());
                case TableWrite.Messages(KafkaAccess topic, Outbox outbox) -> {
                    Optional<Outbox.Admitted> admitted = r.viewPath().isEmpty() ? Optional.empty()
                            : outbox.admit(topic, r.block(), ranges);
                    admitted.ifPresentOrElse(
                            messages -> targets.add(outboxes.add(outbox, messages, r, targets, hashes)),
                            () -> beforeCommit.add(r.viewPath().isEmpty() ? () -> topic.produce(r.block())
                                    : () -> topic.deliver(r.block())));
                }
                case TableWrite.BeforeCommit write -> beforeCommit.add(write.send());
                case TableWrite.AfterCommit write -> afterCommit.add(write.keep());
                case TableWrite.None write -> {
                    // Only its views see the rows.
                }
            }
        }
        return new PreparedWrites(keeper, outboxes, inserter.prepare(token, targets), afterCommit, beforeCommit,
                parts -> new QuorumInsert(parts,
                        () -> Stream.concat(tables.stream(), rules.passed().get()).distinct().toList(),
                        () -> rules.limits().get().quorum()));
    }

    /** Commits; may be called again after a RetriableException or UnknownOutcomeException. */
    @Override
    public CommitOutcome commit(List<LedgerAdvance> ledgers) {
        quorum.begin(ledgers);
        if (!isSent) {
            beforeCommit.forEach(Runnable::run); // step 2
            isSent = true;
        }
        CommitOutcome outcome;
        try {
            outcome = keeper.commitWith(parts, ledgers); // steps 3 and 4
        } catch (UnknownOutcomeException e) {
            if (parts.isCommitted()) {
                writeLocalTargets(); // nobody may call again, and a repeated INSERT is a duplicate
            }
            throw e;
        }
        quorum.committed(outcome);
        switch (outcome) {
            case CommitOutcome.Committed c -> writeLocalTargets();
            case CommitOutcome.Duplicate d -> {
                // The rows are there from before.
            }
            case CommitOutcome.Fenced f -> {
                // Nothing was written; the consumer knows what to do.
            }
            case CommitOutcome.Overtaken o -> {
                // Others have the ledgers; what they say counts.
            }
            case CommitOutcome.TableGone g -> throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Tables " + g.tables()
                            + " were dropped while rows were being inserted; nothing was inserted anywhere");
        }
        return outcome;
    }

    private void writeLocalTargets() {
        if (!isLocalWritten) {
            isLocalWritten = true;
            afterCommit.forEach(Runnable::run);
        }
    }

    @Override
    public void awaitCopies() {
        awaitCopies(COPIES_PATIENCE);
    }

    void awaitCopies(Duration patience) {
        quorum.awaitCopies(patience);
    }

    /** Writes the rows that the commit left out as duplicates although they were dropped since; empty if there are none. */
    Optional<PreparedWrites> prepareDropped(CommitOutcome outcome, BlockInserter inserter) {
        OutboxWrites missed = outboxes.missed(parts.placed(outcome));
        List<InsertTarget> missing = Stream.concat(parts.droppedDuplicates(outcome).stream(), missed.targets().stream())
                .toList();
        return missing.isEmpty() ? Optional.empty()
                : Optional.of(new PreparedWrites(new KeeperWrites(), missed,
                        inserter.prepare(UUID.randomUUID().toString(), missing), List.of(), new ArrayList<>(),
                        quorumOf));
    }

    /** Notes the messages that views went without. */
    PreparedWrites without(List<Rejection> rejected) {
        rejections = rejected;
        return this;
    }

    @Override
    public List<Rejection> rejections() {
        return rejections;
    }

    /** Waits until the block's messages have left their outboxes. A consumer does not wait. */
    void awaitSent(CommitOutcome outcome) {
        outboxes.awaitSent(parts.placed(outcome));
    }

    /** Only for a block without rows for a KeeperMap. */
    void alsoCommit(GatheredHashes hashes) {
        parts.alsoCommit(hashes::nextTry);
    }

    KeeperWrites keeper() {
        return keeper;
    }

    /** Not if rows are still to be sent, or kept in a table. */
    @Override
    public boolean forgetRows() {
        if (!afterCommit.isEmpty() || (!isSent && !beforeCommit.isEmpty())) {
            return false;
        }
        beforeCommit.clear();
        parts.forgetRows();
        outboxes.forgetRows();
        return true;
    }

    /** Whether the rows themselves stay in a table; parts and messages have copies. */
    @Override
    public boolean keepsRows() {
        return !afterCommit.isEmpty();
    }

    @Override
    public void close() {
        parts.close();
    }
}
