package io.millrace.database.table.insert;

import io.millrace.catalog.definer.ViewErrors;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.HashTakenException;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.commit.StaleViewsException;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.part.ContentHash;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.shardcommit.ShardAwayException;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the blocks of one INSERT. Each block is committed by itself, either into the table and all targets of its views, or nowhere. The
 * inserting thread owns this object.
 */
public final class TableWriter implements InsertWriter {
    private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LAST_PAUSE = Duration.ofSeconds(2);

    private final Replanning plans;
    /**
     * The plan is volatile because other threads read it, and because the thread that commits a batch of asynchronous inserts may replace
     * it.
     */
    private volatile InsertPlan plan;
    private final TableDefinition definition;
    /** The table as it was when the INSERT began. */
    private final TableEntry first;
    private final ShardWrites shards;
    private final Options options;
    private final Ticker ticker;
    private long blockNumber;
    /** Other threads read the counts of rows and bytes, to show the progress of the statement. */
    private final AtomicLong rows = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private long repeatedRows;
    private boolean wasRepeated;
    private String tokenEnding = "";
    /**
     * A hash of the block's content, which is appended to the token of its commit, so that a repeat can tell whether it has the same rows.
     * It is empty unless the block is deduplicated by {@code insert_deduplication_token} and {@link #setPlace} was not called.
     */
    private String contentEnding = "";
    private boolean hasMetOtherRows;
    private boolean hasStoredBlock;
    /** Whether a block was dropped for its {@code insert_deduplication_token}, although the earlier block had other rows. */
    private boolean hasDroppedOtherRows;
    /** Whether a block waits in a batch of asynchronous inserts, whose thread then reads this field. */
    private volatile boolean isQueued;
    private boolean isStrict;
    private final Set<String> toldRisks = ConcurrentHashMap.newKeySet();
    private boolean isKeeperMapStrict;
    private boolean ignoresViewErrors;
    private ShardChoice shardChoice = ShardChoice.BY_KEY;
    private UnaryOperator<UserException> shown = UnaryOperator.identity();
    private Consumer<List<UUID>> beforeCommit = _ -> {};
    private Consumer<String> notices = _ -> {};

    /**
     * The settings of an INSERT that govern how its blocks are deduplicated, written and committed.
     *
     * @param deduplicate {@code insert_deduplicate}
     * @param token {@code insert_deduplication_token}, empty for none
     * @param maxPartitions {@code max_partitions_per_insert_block}
     * @param optimize {@code optimize_on_insert}
     * @param timeout how long one block tries to be committed while ZooKeeper or the disk does not let it
     * @param deduplicateInViews {@code deduplicate_blocks_in_dependent_materialized_views}
     */
    public record Options(boolean deduplicate, String token, long maxPartitions, boolean optimize, Duration timeout,
            boolean deduplicateInViews, InsertLimits limits) {
        public Options withDeduplication(boolean isOn, String otherToken) {
            return new Options(isOn, otherToken, maxPartitions, optimize, timeout, deduplicateInViews, limits);
        }
    }

    /** Gives a running INSERT a newer plan, after a statement has changed where its rows go. */
    public interface Replanning {
        InsertPlan newest();

        /** Whether this node has applied a statement that changes where the rows of the plan go. */
        boolean isOutdated(InsertPlan plan);

        /**
         * Returns the plan that takes the place of an outdated one. It waits until this node has applied the statements that it knows of.
         *
         * @throws UserException the INSERT cannot go on, for example because its table was dropped
         */
        InsertPlan after(InsertPlan outdated, Deadline deadline);

        /**
         * Whether a failure may be due to a table that has got a new view or was replaced since {@code plan} was made, so that the block
         * should be tried again with the newest plan.
         */
        boolean explains(RuntimeException failure, InsertPlan plan);
    }

    public TableWriter(Replanning plans, ShardWrites shards, Options options, Ticker ticker) {
        this.plans = plans;
        this.plan = plans.newest();
        this.definition = plan.table().describe();
        this.first = plan.table().entry();
        this.shards = shards;
        this.options = options;
        this.ticker = ticker;
    }

    /**
     * Inserts rows, given by some of the table's columns. A block that was inserted before is dropped, and that is success.
     *
     * @param omitted cells that want their DEFAULT, or null
     * @throws UserException what is wrong with the rows; TABLE_IS_READ_ONLY (242) when it certainly was not inserted, and may be
     *         sent again; UNKNOWN_STATUS_OF_INSERT (319) when it perhaps was
     */
    @Override
    public void write(Block block, @Nullable OmittedMask omitted) {
        write(block, omitted, null);
    }

    /**
     * Inserts a block, or prepares it for a batch of asynchronous inserts.
     *
     * @param later if the block can share its parts with other small inserts, this consumer gets it instead of the table, and must commit
     *     it
     */
    public void write(Block block, @Nullable OmittedMask omitted, @Nullable Consumer<SmallInsert> later) {
        if (block.rowCount() == 0) {
            return;
        }
        // A block that sends rows before its commit may keep an outdated plan, so it must not begin with one.
        if (plans.isOutdated(plan)) {
            replan(Deadline.after(ticker, options.timeout()));
        }
        String source = options.token().isEmpty() ? ContentHash.of(block).toString() : "token:" + options.token();
        contentEnding = options.token().isEmpty() || !options.deduplicate() || !tokenEnding.isEmpty() ? ""
                : RepeatNotices.contentEndingOf(block);
        long number = options.token().isEmpty() ? 0 : blockNumber;
        BiFunction<String, Boolean, Optional<BlockHash>> hashes = (viewPath, isDeduplicating) -> hash(viewPath,
                isDeduplicating, source, number);
        List<InsertPlan.Routed> routed = route(block, omitted, hashes);
        if (hasDroppedOtherRows && patiently(() -> new RepeatedBlocks(shards, hashes).areAllNew(routed))) {
            throw RepeatNotices.mixedBlocks(definition.fullName(), options.token());
        }
        try {
            Optional<SmallInsert> small = later == null ? Optional.empty()
                    : SmallInsert.of(this, block, omitted, routed, hashes);
            if (later != null && small.isPresent()) {
                later.accept(small.get());
            } else {
                beforeCommit.accept(routed.stream().map(each -> each.table().entry().uuid()).toList());
                commitAlone(routed, hashes, options.optimize(), () -> route(block, omitted, hashes));
            }
        } catch (UserException e) {
            throw ViewFailure.isOfValue(e) ? shown.apply(traced(e, routed)) : e;
        }
        blockNumber++;
        repeatedRows += wasRepeated ? block.rowCount() : 0;
        rows.addAndGet(block.rowCount());
        bytes.addAndGet(block.sizeBytes());
    }

    /**
     * Returns the error with the view whose rows have caused it. Keys are computed after all views have run, and perhaps on another shard,
     * so this method computes them again for each target to find the one that fails.
     */
    private UserException traced(UserException e, List<InsertPlan.Routed> routed) {
        for (InsertPlan.Routed each : routed) {
            try {
                var _ = each.checked(options.optimize());
            } catch (UserException again) {
                return each.viewPath().isEmpty() ? again
                        : ViewErrors.inViews(each.viewPath(), String.valueOf(again.getMessage()), again);
            }
        }
        return e;
    }

    /** Runs the defaults and the views on a block, and returns the rows for each target. Nothing is written. */
    List<InsertPlan.Routed> route(Block block, @Nullable OmittedMask omitted,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
        requireSameValues(block);
        RepeatedBlocks repeats = new RepeatedBlocks(shards, hashes);
        RepeatedOwnRows ownRows = new RepeatedOwnRows();
        while (true) {
            List<InsertPlan.Routed> routed;
            try {
                routed = throughViews(block, omitted, ownRows);
            } catch (UserException e) {
                if (ViewFailure.isOfValue(e) && patiently(() -> ownRows.findRepeats(repeats))) {
                    continue; // a view may have failed because it saw rows twice
                }
                throw shown.apply(e);
            }
            if (!patiently(() -> ownRows.findRepeats(repeats))) {
                return patiently(() -> repeats.withoutThoseOfFilledViews(plan, routed));
            }
        }
    }

    /** After a new plan, the table may have other columns than the blocks of this INSERT. No value may be changed or left out by that. */
    private void requireSameValues(Block block) {
        TableEntry now = plan.table().entry();
        if (now.columns().equals(first.columns())) {
            return;
        }
        for (CatalogColumn column : first.columns()) {
            if (block.schema().indexOf(column.name()) >= 0 && now.columns()
                    .stream()
                    .anyMatch(later -> later.id() == column.id() && !later.name().equals(column.name()))) {
                throw new UserException(ErrorCode.ABORTED, "Column " + column.name() + " of " + definition.fullName()
                        + " was renamed during the INSERT. This block and the later ones were not inserted");
            }
        }
        try {
            new RetypedColumns(first, block.schema(), now, shards.contexts()).check(block);
        } catch (UserException e) {
            throw e.withDetail(
                    ": the type has changed during the INSERT. This block and the later ones were not inserted");
        }
    }

    private <T> T patiently(Supplier<T> question) {
        return Retry.every(FIRST_PAUSE)
                .call(Deadline.after(ticker, options.timeout()), List.of(RetriableException.class), question,
                        (last, _) -> gaveUp(last));
    }

    private List<InsertPlan.Routed> throughViews(Block block, @Nullable OmittedMask omitted, OwnRows ownRows) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        InsertPlan split = shards.route(plan, shardChoice).withOwnRows(ownRows);
        if (plan.table().entry().kind().has(TableKind.Feature.STREAM)) {
            routed.add(new InsertPlan.Routed(plan.table(), plan.complete(block, omitted), "", 0, new Route.Direct(),
                    plan.ddlIndex()));
        } else if (ignoresViewErrors) {
            List<ViewFailure> failures = new ArrayList<>();
            split.insert(block, omitted, each -> routed.add(each.checked(options.optimize())), failures);
            for (ViewFailure failure : failures) {
                failure.removeRowsFrom(routed);
                LOG.warn("View {} goes without a block of {} rows: {}", failure.path().getLast().name(),
                        failure.input().rowCount(), failure.cause().describe());
            }
        } else {
            split.insert(block, omitted, routed::add);
        }
        return routed;
    }

    /**
     * Commits a block in a transaction of its own.
     *
     * @param again routes the rows anew, if their shards or views have changed meanwhile
     */
    void commitAlone(List<InsertPlan.Routed> routed, BiFunction<String, Boolean, Optional<BlockHash>> hashes,
            boolean optimize, Supplier<List<InsertPlan.Routed>> again) {
        Deadline deadline = Deadline.after(ticker, options.timeout());
        Retry retry = Retry.doubling(Duration.ofMillis(1), LAST_PAUSE);
        try {
            Optional<StaleBlockException> stale = tryCommit(routed, hashes, optimize);
            while (stale.isPresent()) {
                if (!retry.pause(deadline)) {
                    throw gaveUp(stale.get());
                }
                Allowance.checkCurrent();
                if (stale.get() instanceof StaleViewsException) {
                    replan(deadline);
                }
                stale = tryCommit(again.get(), hashes, options.optimize());
            }
        } catch (ShardAwayException e) {
            throw awayError(e);
        } catch (StaleBlockException e) {
            throw gaveUp(e);
        }
    }

    private void replan(Deadline deadline) {
        try {
            plan = plans.after(plan, deadline);
        } catch (UserException e) {
            throw shown.apply(e);
        }
    }

    static UserException awayError(ShardAwayException e) {
        return new UserException(ErrorCode.ALL_CONNECTION_TRIES_FAILED,
                "The rows were not inserted, they may be sent again: " + e.getMessage(), e);
    }

    /** Tries to commit the rows. A result that is present says why they must be routed again, and then none of them is stored. */
    private Optional<StaleBlockException> tryCommit(List<InsertPlan.Routed> routed,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes, boolean optimize) {
        boolean isCommitted = false;
        try (PreparedWrites insert = prepare(shards.storage().context().newUuid() + tokenEnding + contentEnding, routed,
                hashes,
                optimize)) {
            // If views do not deduplicate, their targets are meant to take a block that the table drops.
            CommitGuard otherRows = !contentEnding.isEmpty() && (options.deduplicateInViews() || isStrict)
                    ? new OtherRowsGuard(contentEnding)
                    : CommitGuard.NONE;
            Supplier<Optional<String>> doubling = () -> Optional.of(RepeatNotices.takenByView(definition.fullName()))
                    .filter(_ -> options.deduplicateInViews()
                            && new RepeatedBlocks(shards, hashes).reachesTargetWithoutHash(routed));
            insert.alsoGuardBy(otherRows.and(new RepeatGuard(earlier -> refusalOf(earlier, doubling))));
            CommitOutcome outcome = commit(insert);
            isCommitted = true;
            hasMetOtherRows = outcome.targets()
                    .stream()
                    .anyMatch(result -> result instanceof TargetResult.AlreadyThere there
                            && !there.existingToken().endsWith(tokenEnding));
            wasRepeated = isRepeat(outcome, hasMetOtherRows);
            if (hasMetOtherRows) {
                return Optional.empty();
            }
            judgeRepeat(outcome);
            if (outcome.targets().stream().anyMatch(TargetResult.AlreadyThere.class::isInstance)) {
                announceRepeat();
                doubling.get().filter(toldRisks::add).ifPresent(this::warn);
            }
            storeDroppedAgain(insert, outcome, routed, hashes, optimize);
            insert.awaitSent(outcome);
            return Optional.empty();
        } catch (RepeatGuard.RefusedRepeatException e) {
            throw e.refusal;
        } catch (OtherRowsGuard.OtherRowsException e) {
            if (!e.isOfFirstTable) {
                throw RepeatNotices.otherRowsInView(definition.fullName(), options.token());
            }
            wasRepeated = true;
            noteOtherRows();
            return Optional.empty();
        } catch (StaleBlockException e) {
            if (isCommitted) {
                throw partlyInserted(e); // a new try would repeat the rows of tables without deduplication
            }
            return Optional.of(e);
        } catch (UserException e) {
            if (isCommitted) {
                throw e;
            }
            return Optional.of(asStalePlan(e).orElseThrow(() -> e));
        } catch (RequestTooLargeException e) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "The block has too many parts for one ZooKeeper transaction: one for"
                            + " each shard, table and partition. Insert into fewer partitions at a time. Cause: "
                            + e.getMessage(),
                    e);
        }
    }

    /** Stores the rows of a repeated block whose table partitions were dropped since. These transactions follow that of the block itself. */
    private void storeDroppedAgain(PreparedWrites insert, CommitOutcome outcome, List<InsertPlan.Routed> routed,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes, boolean optimize) {
        try {
            Set<String> partlyDropped = insert.partlyDroppedPaths(outcome);
            routed.stream()
                    .filter(rows -> partlyDropped.contains(rows.viewPath()))
                    .forEach(new RepeatedBlocks(shards, hashes)::beginRefill);
            // These come first, so that the next two steps find their rows stored, and never store them without their messages.
            insert.partlyDroppedSources(outcome)
                    .forEach(source -> commitWithMessages(source, routed, hashes, optimize));
            insert.prepareDropped(outcome).ifPresent(dropped -> {
                try (dropped) {
                    var _ = commit(dropped);
                }
            });
            insert.droppedInShards(outcome)
                    .forEach((partition, viewPaths) -> commitDropped(rowsIn(routed, viewPaths, partition), partition,
                            hashes, optimize));
        } catch (UserException | RetriableException e) {
            throw partlyInserted(e);
        }
    }

    private static UserException partlyInserted(RuntimeException failure) {
        return new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                "The block repeats an earlier one, and only some of the rows that its tables lack may have been inserted."
                        + " Insert it again, with the same insert_deduplication_token if it has one. The rest has failed with: "
                        + failure.getMessage(),
                failure);
    }

    /**
     * A token names blocks only by their numbers. If a repeat has its rows in another order, the blocks that it drops and those that it
     * stores do not add up to all rows once, so it must not do both.
     */
    private void noteOtherRows() {
        if (hasStoredBlock) {
            throw RepeatNotices.mixedBlocks(definition.fullName(), options.token());
        }
        hasDroppedOtherRows = true;
        allowWeaker(RepeatNotices.otherRows(definition.fullName()));
    }

    private void judgeRepeat(CommitOutcome outcome) {
        if (outcome.targets()
                .stream()
                .anyMatch(result -> result instanceof TargetResult.AlreadyThere earlier
                        && RepeatNotices.hasOtherRows(earlier, contentEnding))) {
            noteOtherRows();
        }
        hasStoredBlock |= outcome.targets().stream().noneMatch(TargetResult.AlreadyThere.class::isInstance);
        outcome.targets()
                .stream()
                .flatMap(result -> result instanceof TargetResult.AlreadyThere earlier
                        ? RepeatNotices.ofFormerKey(earlier, definition.fullName()).stream()
                        : Stream.empty())
                .findFirst()
                .ifPresent(this::warn);
    }

    /**
     * Returns the error with which the INSERT fails, before its commit, if a target has had the block in this way.
     *
     * @param doubling gives the risk if the target of a view would take the block again
     */
    private Optional<UserException> refusalOf(TargetResult.AlreadyThere earlier, Supplier<Optional<String>> doubling) {
        if (!earlier.existingToken().endsWith(tokenEnding)) {
            return Optional.empty(); // the caller learns from hasMetOtherRows that this is no repeat
        }
        String table = definition.fullName();
        return RepeatNotices.ofLoss(earlier, table)
                .or(() -> RepeatNotices.ofFormerKey(earlier, table)
                        .or(doubling)
                        .filter(_ -> isStrict)
                        .map(ExactlyOnce::refusal));
    }

    /**
     * Another node may have written the first block, so this node may lack its parts. All tables of the plan are told, because the first
     * block may have gone to this shard although the repeat was routed to another.
     */
    private void announceRepeat() {
        plan.tables().forEach(table -> {
            if (table.rows() instanceof MergeTreeSource source) {
                source.replica().repeatFound();
            }
        });
    }

    private void allowWeaker(String risk) {
        if (isStrict) {
            throw ExactlyOnce.refusal(risk);
        }
        warn(risk);
    }

    /** Unlike the other risks, this one holds for every block and the node has logged it before. So the client is told once. */
    private void allowAtLeastOnce(String risk) {
        if (isStrict) {
            throw ExactlyOnce.refusal(risk);
        }
        if (toldRisks.add(risk)) {
            notices.accept(risk);
        }
    }

    /** Memory, File, Kafka and Redis tables take rows while ZooKeeper is away, although a new view may then miss them. */
    private void unconfirmed(RetriableException failure) {
        if (!TableKind.WITHOUT_ZOOKEEPER.contains(first.kind())) {
            throw failure;
        }
        allowWeaker("This node cannot reach ZooKeeper. If a materialized view on " + definition.fullName()
                + " was created meanwhile, it misses these rows. Insert them on a node that is ready.");
    }

    private void warn(String text) {
        LOG.warn("{}", text);
        notices.accept(text);
    }

    /** If an outdated plan may have caused a failure, returns the exception that makes this writer plan the block again. */
    private Optional<StaleViewsException> asStalePlan(RuntimeException failure) {
        return plans.explains(failure, plan)
                ? Optional.of(new StaleViewsException(String.valueOf(failure.getMessage())))
                : Optional.empty();
    }

    private static boolean isRepeat(CommitOutcome outcome, boolean staysDropped) {
        List<? extends TargetResult> targets = outcome.targets();
        return !targets.isEmpty() && targets.getFirst() instanceof TargetResult.AlreadyThere first
                && (staysDropped || BlockRecord.isWholeRepeat(first.droppedPartitions()));
    }

    /**
     * Tells the writer which rows of the input file the next block has. A deduplication token identifies a block only by its number, so a
     * second load of the file could have other rows under that number. The writer therefore stores {@code place} with the block's hash, as
     * the ending of the commit's token, and {@link #hasMetOtherRows} reports a mismatch.
     *
     * @param place a text that identifies the block's rows within the file
     */
    public void setPlace(String place) {
        tokenEnding = "_" + place;
    }

    /**
     * Whether a table has skipped the last block as a repeat, although the earlier block came from other rows of the input file, as
     * {@link #setPlace} named them. The skipped rows may then be missing from the table.
     */
    public boolean hasMetOtherRows() {
        return hasMetOtherRows;
    }

    /** Returns how many of the written rows were in blocks that the table has dropped, because it had all of their rows before. */
    public long repeatedRows() {
        return repeatedRows;
    }

    /**
     * Inserts the rows that a repeated block has for a table partition which was dropped since the first insert. They get a block hash of
     * their own.
     */
    private void commitDropped(List<InsertPlan.Routed> rows, String partition,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes, boolean optimize) {
        try (PreparedWrites insert = prepare(shards.storage().context().newUuid().toString(), rows,
                hashes.andThen(whole -> whole.map(hash -> InsertTarget.hashOf(hash, partition))), optimize)) {
            insert.awaitSent(commit(insert));
        }
    }

    /** Inserts the rows of each dropped table partition in one transaction with the messages that the views make of only those rows. */
    private void commitWithMessages(OutboxWrites.PartlyDropped source, List<InsertPlan.Routed> routed,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes, boolean optimize) {
        for (String partition : source.partitions()) {
            List<InsertPlan.Routed> missing = rowsIn(routed, Set.of(source.sourcePath()), partition);
            List<InsertPlan.Routed> withMessages = new ArrayList<>(missing);
            missing.forEach(rows -> plan.passOn(rows, source.outboxPaths(), withMessages::add));
            commitDropped(withMessages, partition, hashes, optimize);
        }
    }

    private static List<InsertPlan.Routed> rowsIn(List<InsertPlan.Routed> routed, Set<String> viewPaths,
            String partition) {
        return routed.stream()
                .filter(each -> viewPaths.contains(each.viewPath()))
                .flatMap(each -> each.in(Set.of(partition)).stream())
                .toList();
    }

    PreparedWrites prepare(String token, List<InsertPlan.Routed> routed,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes, boolean optimize) {
        return new PreparedWrites(token, routed, List.of(), hashes,
                new PreparedWrites.Rules(options.maxPartitions(), optimize, options::limits, Stream::empty, "",
                        Set.of(),
                        Optional.of(this::allowAtLeastOnce)),
                shards)
                .plannedAs(plan, isQueued, this::unconfirmed);
    }

    public Options options() {
        return options;
    }

    ShardWrites shards() {
        return shards;
    }

    private Optional<BlockHash> hash(String viewPath, boolean isDeduplicating, String source, long number) {
        // A hidden table that gets a copy of another's inserts must skip exactly the repeated blocks that the other skips.
        InsertPlan.Original original = plan.originalOf(viewPath).orElse(null);
        if (original != null) {
            return hash(original.viewPath(), ((MergeTreeSource) original.table().rows()).meaning().isDeduplicating(),
                    source, number).map(_ -> BlockHashes.ofInsert(source, number, viewPath));
        }
        boolean isWanted = options.deduplicate() && (viewPath.isEmpty() || options.deduplicateInViews())
                && (isDeduplicating || !options.token().isEmpty());
        return isWanted ? Optional.of(BlockHashes.ofInsert(source, number, viewPath)) : Optional.empty();
    }

    CommitOutcome commit(PreparedWrites insert) {
        insert.keeper().setStrict(isKeeperMapStrict);
        Deadline deadline = Deadline.after(ticker, options.timeout());
        Retry retry = Retry.doubling(FIRST_PAUSE, LAST_PAUSE);
        while (true) {
            RuntimeException failure;
            try {
                CommitOutcome outcome = insert.commit(List.of());
                if (outcome instanceof CommitOutcome.Fenced || outcome instanceof CommitOutcome.Overtaken) {
                    throw new IllegalStateException("an insert without ledgers was fenced");
                }
                awaitCopies(insert);
                return outcome;
            } catch (HashTakenException | StaleBlockException | OtherRowsGuard.OtherRowsException
                    | RepeatGuard.RefusedRepeatException e) {
                throw e; // the same parts would fail again
            } catch (RetriableException | UserException e) {
                asStalePlan(e).ifPresent(stale -> {
                    throw stale;
                });
                if (e instanceof UserException) {
                    throw e;
                }
                failure = e;
            } catch (UnknownOutcomeException e) {
                failure = e;
            } catch (SupersededException e) {
                throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                        "It is not known whether the rows were inserted, and this node is"
                                + " stopping. Insert them again on another node with the same"
                                + " insert_deduplication_token, or check the table first. Cause: " + e.getMessage(),
                        e);
            }
            if (shards.storage().rescue().isOn() || !retry.pause(deadline)) {
                throw gaveUp(failure);
            }
        }
    }

    private void awaitCopies(PreparedWrites insert) {
        Duration timeout = options.limits().quorumTimeout();
        Deadline deadline = Deadline.after(ticker, timeout);
        Retry retry = Retry.every(FIRST_PAUSE);
        while (true) {
            try {
                insert.awaitCopies(Duration.ofNanos(Math.clamp(deadline.remainingNs(), 0, LAST_PAUSE.toNanos())));
                return;
            } catch (RetriableException e) {
                if (Allowance.isCurrentOver() || !retry.pause(deadline)) {
                    throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                            "The rows are committed, but have not reached their quorum (insert_quorum_timeout is "
                                    + timeout.toMillis()
                                    + " ms). To wait again, repeat the insert with the same insert_deduplication_token. Cause: "
                                    + e.getMessage(),
                            e);
                }
            }
        }
    }

    private UserException gaveUp(RuntimeException failure) {
        if (failure instanceof UnknownOutcomeException) {
            return new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                    "It is not known whether the rows were inserted: the connection to"
                            + " ZooKeeper broke during the commit. Insert them again with the same"
                            + " insert_deduplication_token, or check the table first. Cause: " + failure.getMessage(),
                    failure);
        }
        return new UserException(ErrorCode.TABLE_IS_READ_ONLY, "The rows were not inserted, they may be sent again: "
                + failure.getMessage(), failure);
    }

    /** Returns the table as it was when the INSERT began. All blocks of the INSERT have these columns, even after an ALTER. */
    @Override
    public TableDefinition definition() {
        return definition;
    }

    /**
     * Sets {@code keeper_map_strict_mode}. If it is on, writing an existing key of a KeeperMap table fails the block instead of overwriting
     * the row.
     */
    public void setKeeperMapStrict(boolean isStrict) {
        isKeeperMapStrict = isStrict;
    }

    /**
     * Sets {@code materialized_views_ignore_errors}. If it is on, a view that fails on a value skips the block instead of failing the
     * INSERT.
     */
    public void setIgnoresViewErrors(boolean ignores) {
        ignoresViewErrors = ignores;
    }

    /** Sets how the errors of views are shown to the user. Without this call, they are thrown as they are. */
    public void setViewErrors(ViewErrors errors) {
        shown = errors::shown;
    }

    /** Sets who gets the notices about repeated blocks. Without this call, they only go to the log. */
    public void setNotices(Consumer<String> reader) {
        notices = reader;
    }

    /** Sets whether {@code exactly_once} is strict, which turns the notices about rows at risk into errors. */
    public void setStrict(boolean strict) {
        isStrict = strict;
    }

    /** Sets whether the block waits in a batch of asynchronous inserts. */
    public void setQueued(boolean queued) {
        isQueued = queued;
    }

    public void setShardChoice(ShardChoice choice) {
        shardChoice = choice;
    }

    /** Sets an action that gets the ids of the tables which a block reaches, before {@link #write} commits that block. */
    public void setBeforeCommit(Consumer<List<UUID>> action) {
        beforeCommit = action;
    }

    @Override
    public long writtenRows() {
        return rows.get();
    }

    @Override
    public long writtenBytes() {
        return bytes.get();
    }
}
