package io.millrace.database.table.insert;

import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.GatheredHashes;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.PlacementGuard;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxDestination;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.storage.quorum.QuorumInsert;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.shardcommit.Participants;
import io.millrace.storage.shardcommit.ShardAwayException;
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
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows that one inserted block gives to its table and to the targets of all materialized views. Their parts are written, but nothing is
 * visible until the commit. One thread at a time owns this object.
 */
final class PreparedWrites implements PreparedInsert {
    private static final Duration COPIES_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The settings under which a block's parts are written and committed.
     *
     * @param limits gives the current limits of inserts, such as the number of parts and the quorum
     * @param passed further tables whose quorum the commit checks even if they get no rows, because the block's Kafka offsets move past
     *     those tables' earlier blocks too
     * @param writer the name of the {@link HistoryWriter} that writes the block; empty for other writers
     * @param sideTables the ids of tables whose parts are worth writing on a second thread, at the same time as the others
     * @param ifAtLeastOnce is told the risk if a view has to send its rows outside the commit, and throws to refuse the block. If it is
     *     empty, {@code exactly_once} of the default profile decides
     */
    record Rules(long maxPartitions, boolean optimize, Supplier<InsertLimits> limits,
            Supplier<Stream<TableQuorum>> passed, String writer, Set<UUID> sideTables,
            Optional<Consumer<String>> ifAtLeastOnce) {
        Rules(long maxPartitions, boolean optimize, Supplier<InsertLimits> limits,
                Supplier<Stream<TableQuorum>> passed, String writer, Set<UUID> sideTables) {
            this(maxPartitions, optimize, limits, passed, writer, sideTables, Optional.empty());
        }

        Rules(long maxPartitions, boolean optimize, Supplier<InsertLimits> limits,
                Supplier<Stream<TableQuorum>> passed) {
            this(maxPartitions, optimize, limits, passed, "", Set.of());
        }
    }

    private final ShardWrites shards;
    private final Rules rules;
    private final List<TableQuorum> tables = new ArrayList<>();
    private final Set<TableReplica> sideTables = new HashSet<>();
    private final List<Runnable> afterCommit = new ArrayList<>();
    private final List<Runnable> beforeCommit = new ArrayList<>();
    private final KeeperWrites keeper = new KeeperWrites();
    private final OutboxWrites outboxes = new OutboxWrites();
    private final Participants holders;
    private final PreparedParts parts;
    private final QuorumInsert quorum;
    private CommitGuard guard;
    /** Adds the guard of the outboxes, which must come after all others. */
    private final UnaryOperator<CommitGuard> withOutboxes;
    /**
     * For each table that gets parts, the block hash by which it recognises a repeat, if it has one. The key is the chain of views that
     * leads to the table.
     */
    private final Map<String, Optional<BlockHash>> hashed = new HashMap<>();
    /** The block hashes that must be looked up in all shards, each with the logs of its table. */
    private final Map<BlockHash, List<TablePath>> spread = new HashMap<>();
    /** The block hashes of this node's targets, each with the log of its table. */
    private final Map<BlockHash, List<TablePath>> ownLogs = new HashMap<>();
    /** Proves the plan of a block without a transaction. It does nothing for a writer that has no {@link PlanGuard}. */
    private Runnable confirmation = () -> {};
    private boolean isSent;
    private boolean hasSentRows;
    private boolean isLocalWritten;
    private List<Rejection> rejections = List.of();
    private Runnable onVisible = () -> {};

    /**
     * Writes the parts of a block without committing them. Rows for other shards are sent to a node there, which writes their parts.
     *
     * @param hashes gets the chain of views that leads to a table and whether that table deduplicates, and returns the block hash for the
     *     table's rows; empty for none
     * @throws ShardAwayException a shard takes no rows now
     * @throws StaleBlockException the rows must be routed again
     */
    PreparedWrites(String token, List<InsertPlan.Routed> routed, List<SourceRange> ranges,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes, Rules rules, ShardWrites shards) {
        StorageServices storage = shards.storage();
        boolean isFromKafka = !ranges.isEmpty();
        PlacementGuard placements = new PlacementGuard(storage.placements(), storage.ticker());
        ShardedBlock block = new ShardedBlock(shards, routed, isFromKafka, !rules.writer().isEmpty(), placements);
        this.shards = shards;
        this.rules = rules;
        this.holders = new Participants(storage.context(), storage.calls(), token);
        this.guard = requireOpen(block.isOwnShardClosed()).and(placements)
                .and(RepeatedBlocks.guardOf(routed))
                .and(block.guardOf(shards.viewsGuard(
                        routed.stream().mapToLong(InsertPlan.Routed::ddlIndex).min().orElse(Long.MAX_VALUE),
                        rules.writer())));
        try {
            block.requireShards(isFromKafka);
            this.parts = prepare(token, block, new Shipment.Terms(isFromKafka, ranges, rules.maxPartitions(),
                    rules.optimize(), rules.limits().get()), hashes);
        } catch (ShardAwayException e) {
            throw block.explain(e);
        }
        this.withOutboxes = others -> outboxes.guard(others, storage.context().znodes(),
                block.isSpread() ? spread : ownLogs, block.isSpread());
        parts.guardBy(withOutboxes.apply(guard));
        parts.spread(spread);
        this.quorum = quorumOf(parts, tables, rules);
    }

    /**
     * Prepares a second commit for rows of this shard that the first commit skipped as duplicates, although the rows of the original insert
     * were dropped since.
     */
    private PreparedWrites(PreparedWrites first, List<InsertTarget> targets) {
        StorageServices storage = first.shards.storage();
        String token = storage.context().newUuid().toString();
        this.shards = first.shards;
        this.rules = first.rules;
        this.holders = new Participants(storage.context(), storage.calls(), token);
        this.guard = first.guard;
        this.withOutboxes = first.withOutboxes;
        this.parts = storage.inserter().prepare(token, targets);
        parts.guardBy(withOutboxes.apply(guard));
        this.quorum = quorumOf(parts, first.tables, rules);
    }

    private static QuorumInsert quorumOf(PreparedParts parts, List<TableQuorum> tables, Rules rules) {
        return new QuorumInsert(parts, () -> Stream.concat(tables.stream(), rules.passed().get()).distinct().toList(),
                () -> rules.limits().get().quorum());
    }

    private static CommitGuard requireOpen(BooleanSupplier isOwnShardClosed) {
        return _ -> {
            if (isOwnShardClosed.getAsBoolean()) {
                throw new StaleBlockException("this node's shard is being removed from the cluster");
            }
            return List.of();
        };
    }

    /**
     * Writes the block's parts in all shards at the same time: it sends the other shards their rows, writes this node's parts, and then
     * waits until the others have written theirs.
     */
    private PreparedParts prepare(String token, ShardedBlock block, Shipment.Terms terms,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
        PreparedParts own;
        try {
            Map<String, Optional<BlockHash>> sent = new HashMap<>();
            block.send(holders, terms, rows -> sent.computeIfAbsent(rows.viewPath(),
                    path -> note(rows, hashes.apply(path, isDeduplicating(rows)), block)));
            own = shards.storage().inserter().prepare(token, ownTargets(block, terms, hashes), sideTables);
        } catch (RuntimeException | Error e) {
            holders.release(true);
            throw e;
        }
        own.alsoCommit(holders);
        try {
            holders.awaitPrepared();
        } catch (RuntimeException | Error e) {
            own.close();
            throw e;
        }
        return own;
    }

    /** Whether the table of these rows deduplicates inserts. The engine gives the same answer for one row as for all. */
    private static boolean isDeduplicating(InsertPlan.Routed rows) {
        return rows.table().write(rows.block().slice(0, 1), List.of(), 0) instanceof TableWrite.Parts write
                && write.isDeduplicating();
    }

    private Optional<BlockHash> note(InsertPlan.Routed rows, Optional<BlockHash> hash, ShardedBlock block) {
        hashed.put(rows.viewPath(), hash);
        if (block.isSpread() && hash.isPresent()) {
            spread.computeIfAbsent(hash.get(), _ -> shards.logsOf(rows.table().entry()));
        }
        return hash;
    }

    private List<InsertTarget> ownTargets(ShardedBlock block, Shipment.Terms terms,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
        List<InsertTarget> targets = new ArrayList<>();
        for (InsertPlan.Routed r : block.own()) {
            BiConsumer<Outbox, Outbox.Admitted> toOutbox = (outbox, outboxPart) -> {
                targets.add(outboxes.add(outbox, outboxPart, r, hashed, hashes));
                var _ = note(r, targets.getLast().hash(), block);
                if (terms.limits().quorum().isOn()) {
                    outbox.awaitReplicas();
                }
                outbox.quorum().ifPresent(tables::add);
            };
            switch (r.table().write(r.block(), terms.ranges(), terms.maxPartitions())) {
                case TableWrite.Parts write -> {
                    write.gate().admit(write.rows(), terms.limits());
                    tables.add(write.gate().quorum());
                    if (rules.sideTables().contains(r.table().entry().uuid())) {
                        sideTables.add(write.replica());
                    }
                    targets.add(new InsertTarget(write.replica(),
                            terms.optimize() ? write.merge().apply(write.rows()) : write.rows(), r.viewPath(),
                            r.viewVersion(), note(r, hashes.apply(r.viewPath(), write.isDeduplicating()), block)));
                }
                case TableWrite.Keys write -> keeper.add(write.put());
                case TableWrite.Messages(KafkaAccess topic, Outbox outbox) -> {
                    if (r.viewPath().isEmpty()) {
                        beforeCommit.add(() -> topic.produce(r.block()));
                    } else {
                        outbox.admit(topic, r.block(), terms.ranges())
                                .ifPresentOrElse(outboxPart -> toOutbox.accept(outbox, outboxPart), () -> {
                                    allowAtLeastOnce(outbox.atLeastOnceRisk(), terms.isFromKafka());
                                    beforeCommit.add(() -> topic.deliver(r.block()));
                                });
                    }
                }
                case TableWrite.Outgoing(OutboxDestination destination, Outbox outbox) ->
                    toOutbox.accept(outbox, outbox.admit(destination, r.block(), terms.ranges()).orElseThrow());
                case TableWrite.BeforeCommit write -> beforeCommit.add(write.send());
                case TableWrite.AfterCommit write -> afterCommit.add(write.keep());
                case TableWrite.None write -> {
                    // Only its views see the rows.
                }
            }
        }
        targets.forEach(target -> target.hash().ifPresent(hash -> ownLogs.put(hash, List.of(target.table().path()))));
        return targets;
    }

    private void allowAtLeastOnce(String risk, boolean isFromKafka) {
        if (rules.ifAtLeastOnce().isPresent()) {
            rules.ifAtLeastOnce().get().accept(risk);
        } else if (ExactlyOnce.isStrict(shards.contexts().get().settings())) {
            UserException refusal = ExactlyOnce.refusal(risk);
            throw isFromKafka ? new RetriableException(refusal.describe(), refusal) : refusal;
        }
    }

    /** Commits the block. It may be called again after a RetriableException or an UnknownOutcomeException. */
    @Override
    public CommitOutcome commit(List<LedgerAdvance> ledgers) {
        quorum.begin(ledgers);
        holders.beginQuorum(() -> rules.limits().get().quorum(), ledgers);
        if (!isSent) {
            if (ledgers.isEmpty() && !parts.hasTargets()) {
                confirmation.run();
            }
            beforeCommit.forEach(Runnable::run); // step 2: send the rows that cannot be part of the transaction
            hasSentRows = !beforeCommit.isEmpty();
            isSent = true;
        }
        CommitOutcome outcome;
        try {
            outcome = keeper.commitWith(parts, ledgers); // steps 3 and 4: commit in ZooKeeper, and apply that on this node
        } catch (UnknownOutcomeException e) {
            if (parts.isCommitted()) {
                writeLocalTargets(); // the caller may give up, and a repeat of the INSERT would be dropped
            }
            throw e;
        }
        quorum.committed(outcome);
        switch (outcome) {
            case CommitOutcome.Committed c -> {
                writeLocalTargets();
                if (parts.isVisible()) {
                    onVisible.run();
                }
            }
            case CommitOutcome.Duplicate d -> {
                // An earlier commit has stored the rows.
            }
            case CommitOutcome.Fenced f -> {
                // Another consumer has taken over a topic partition, so nothing was written. The caller handles that.
            }
            case CommitOutcome.Overtaken o -> {
                // Other consumers own the topic partitions now, and go on from the offsets in ZooKeeper, whether or not this commit was
                // applied.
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
        awaitCopies(COPIES_TIMEOUT);
    }

    void awaitCopies(Duration maxWait) {
        quorum.awaitCopies(maxWait);
        holders.awaitCopies(() -> rules.limits().get().quorum(), maxWait);
    }

    /**
     * Prepares the rows that the commit has left out as duplicates, although their table partitions were dropped since the first insert.
     * The result is empty if there are no such rows.
     */
    Optional<PreparedWrites> prepareDropped(CommitOutcome outcome) {
        List<InsertTarget> missing = parts.droppedDuplicates(outcome);
        return missing.isEmpty() ? Optional.empty() : Optional.of(new PreparedWrites(this, missing));
    }

    /** Returns the chains of views that lead to the tables which have had the block, and have lost some of its table partitions since. */
    Set<String> partlyDroppedPaths(CommitOutcome outcome) {
        return parts.resultsByViewPath(outcome)
                .entrySet()
                .stream()
                .filter(each -> each.getValue() instanceof TargetResult.AlreadyThere there
                        && !BlockRecord.isWholeRepeat(there.droppedPartitions()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns the tables with outboxes behind them that have had the block, and have lost some of its table partitions since. */
    List<OutboxWrites.PartlyDropped> partlyDroppedSources(CommitOutcome outcome) {
        return outboxes.partlyDropped(parts.resultsByViewPath(outcome));
    }

    /**
     * For a repeated block that is spread over shards, returns the table partitions that were dropped since the first insert, each with the
     * tables that lack it. A table is named by the chain of views that leads to it. This node does not have all prepared rows of such a
     * block, so the caller must prepare them again.
     */
    Map<String, Set<String>> droppedInShards(CommitOutcome outcome) {
        Map<String, Set<String>> dropped = new TreeMap<>();
        if (!spread.isEmpty()) {
            parts.resultsByViewPath(outcome).forEach((viewPath, result) -> {
                if (result instanceof TargetResult.AlreadyThere there
                        && !BlockRecord.isWholeRepeat(there.droppedPartitions())) {
                    there.droppedPartitions()
                            .forEach(partition -> dropped.computeIfAbsent(partition, _ -> new HashSet<>())
                                    .add(viewPath));
                }
            });
        }
        return dropped;
    }

    /**
     * Makes the commit fail with a {@link StaleViewsException} if a statement has changed where the rows of the plan go. Jobs and refreshes
     * do without this, because they begin with a catalog that has the whole DDL log. The commit also waits for the ON CLUSTER statements
     * that this shard has missed. Returns this object.
     *
     * @param isQueued whether the rows are of asynchronous inserts. The thread {@code ddl} waits for those before it changes the tables, so
     *     they cannot get a newer plan
     * @param ifUnconfirmed gets the failure if the block has no transaction and ZooKeeper does not answer. It throws to refuse the block
     */
    PreparedWrites plannedAs(InsertPlan plan, boolean isQueued, Consumer<RetriableException> ifUnconfirmed) {
        // Rows that were sent before the commit would be sent again with a new plan. But an outbox must take no rows after its DROP.
        PlanGuard current = new PlanGuard(shards.logged(), plan.flow(),
                () -> isQueued || (hasSentRows && outboxes.targets().isEmpty()));
        guard = guard.and(current).and(shards.storage().backlogGuards().get());
        parts.guardBy(withOutboxes.apply(guard));
        confirmation = () -> {
            try {
                current.confirm();
            } catch (StaleBlockException e) {
                throw e;
            } catch (RetriableException e) {
                ifUnconfirmed.accept(e);
            }
        };
        return this;
    }

    /** Does the same for a block with a ledger, which always has a transaction. */
    PreparedWrites plannedAs(InsertPlan plan) {
        return plannedAs(plan, false, failure -> {
            throw failure;
        });
    }

    /** Records the Kafka messages that views have failed on and left out of this block. Returns this object. */
    PreparedWrites without(List<Rejection> rejected) {
        rejections = rejected;
        return this;
    }

    @Override
    public List<Rejection> rejections() {
        return rejections;
    }

    /** Sets an action that runs once the block is committed and this node has applied it. Returns this object. */
    PreparedWrites whenVisible(Runnable action) {
        onVisible = action;
        return this;
    }

    /**
     * Waits until the committed rows for destinations outside the cluster, such as a Kafka topic, are delivered. Rows that a view writes to
     * a data lake are not waited for. Only an INSERT calls this; a Kafka consumer does not wait.
     */
    void awaitSent(CommitOutcome outcome) {
        outboxes.awaitSent(parts.resultsByViewPath(outcome));
    }

    /** Adds the hashes of a batch of asynchronous inserts to the commit. The block must have no rows for a KeeperMap table. */
    void alsoCommit(GatheredHashes hashes) {
        parts.alsoCommit(hashes::nextTry);
    }

    /**
     * Adds a guard, whose ZooKeeper operations join the commit's transaction and can fail it. The guard is asked only if the block has
     * parts or offsets, since there is no transaction otherwise.
     */
    void alsoGuardBy(CommitGuard further) {
        parts.guardBy(withOutboxes.apply(guard.and(further)));
    }

    KeeperWrites keeper() {
        return keeper;
    }

    /** Frees the rows, unless some of them are still to be sent to Kafka or to be kept in a table in memory. Returns whether it did. */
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

    /** Whether a table in memory keeps the block's own arrays. Parts and messages have copies of the rows. */
    @Override
    public boolean keepsRows() {
        return !afterCommit.isEmpty();
    }

    @Override
    public void close() {
        parts.close();
    }
}
