package io.millrace.ingest.consume;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.budget.ConsumerMemory.ViewRoom;
import io.millrace.ingest.pin.ShardRule;
import io.millrace.ingest.pin.ShardRules;
import io.millrace.ingest.source.TopicIds;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes and commits a consumer's blocks on the executor's thread, one at a time (steps 1 to 4 of the commit), so that the consumer can
 * fill the next block meanwhile.
 *
 * <p>The consumer's thread submits a block, polls its state and takes its result. The block in flight is all that the two threads share. A
 * transient failure is retried for as long as the pipeline is open, and the block stays in memory unless that memory is needed elsewhere.
 */
final class CommitPipeline {
    /** The result of writing and committing one block. */
    sealed interface Result {
        /** The commit has a known outcome, for example that the block was committed, that a ledger was fenced, or that a table is gone. */
        record Decided(CommitOutcome outcome, int rowCount) implements Result {}

        /**
         * The block failed, for example because a view threw or a target table refused the rows. If only the wait for the quorum's copies
         * failed, the block is committed after all, and the ledger's version fences the consumer's next commit.
         */
        record Failed(Throwable cause) implements Result {}

        /** The block was not committed, because the topic was deleted and created again: its id differs from the one in the ledger. */
        record TopicRecreated(String topic) implements Result {}

        /** The block was not committed, because the topic no longer exists, so its id cannot be checked against the ledger. */
        record TopicGone(String topic) implements Result {}

        /** The block was not committed, because the shard rule does not allow this node's shard to store its rows. */
        record Misplaced() implements Result {}

        /** The pipeline was closed before the block had a result. The block may or may not be committed. */
        record Abandoned() implements Result {}
    }

    /**
     * A block together with its result, as the consumer takes it back.
     *
     * @param keepsRows whether the sink may still read the block's rows, in which case their memory must not be reused
     * @param write how long it took to run the views and write the parts
     * @param commit how long it took from the written parts to the result
     */
    record Finished(ClosedBlock block, Result result, boolean keepsRows, Duration write, Duration commit) {}

    private static final class InFlight {
        /** The block being committed. The commit thread replaces it with a copy when it corrects the ledger states or frees the rows. */
        private volatile ClosedBlock block;
        /**
         * Whether the sink may still read the rows. The commit thread writes this field and the two timings before the volatile
         * {@code result}, and the consumer's thread reads them only after {@code result}, so they need no lock.
         */
        private boolean keepsRows = true;
        private long writeNs;
        private long totalNs;
        private volatile @Nullable Result result;

        private final ViewRoom views;
        private final long submittedNs;
        private volatile boolean isMemoryWanted;
        private volatile boolean holdsRows = true;

        InFlight(ClosedBlock block, ViewRoom views, long submittedNs) {
            this.block = block;
            this.views = views;
            this.submittedNs = submittedNs;
        }
    }

    /** A topic that the brokers report as missing for this long is taken to be deleted. */
    static final Duration TOPIC_GONE = Duration.ofSeconds(5);

    /** A block that is in flight for longer than this is reported as stuck, even if nothing has failed. */
    private static final Duration STUCK = Duration.ofSeconds(10);

    private final BlockSink sink;
    private final TopicIds topicIds;
    private final ShardRules rules;
    private final Executor executor;
    /** Runs the request for the topics' ids, so that the brokers are asked while the block's parts are being written. */
    private final Executor questions;
    /** Raised when the block in flight gets its result, and when the brokers have answered the request for the topics' ids. */
    private final Signal done;
    private final Ticker ticker;
    private final Retry backoff;
    private final ConsumerLog log;
    /** The submitted block whose result has not been taken yet, or null. Only the consumer's thread writes this field. */
    private volatile @Nullable InFlight inFlight;
    private volatile boolean closed;
    private volatile String obstacle = "";

    CommitPipeline(BlockSink sink, TopicIds topicIds, ShardRules rules, Executor executor, Executor questions,
            Signal done, Ticker ticker,
            Retry backoff, ConsumerLog log) {
        this.sink = sink;
        this.topicIds = topicIds;
        this.rules = rules;
        this.executor = executor;
        this.questions = questions;
        this.done = done;
        this.ticker = ticker;
        this.backoff = backoff;
        this.log = log;
    }

    /** Returns whether a submitted block has no result yet. */
    boolean isBusy() {
        InFlight current = inFlight;
        return current != null && current.result == null;
    }

    /** Returns why the last attempt on the block in flight failed, or an empty string if no attempt has failed. */
    String obstacle() {
        return obstacle;
    }

    boolean isStuck(long nowNs) {
        InFlight current = inFlight;
        return current != null && current.result == null
                && (!obstacle.isEmpty() || nowNs - current.submittedNs > STUCK.toNanos());
    }

    /** Returns whether the pipeline has a block whose rows are still in memory. */
    boolean holdsRows() {
        InFlight current = inFlight;
        return current != null && current.holdsRows;
    }

    /**
     * Asks the commit thread to free the rows of a delayed block, because others need the memory. The commit continues if it can do without
     * the rows. Otherwise the block fails, unless an earlier attempt may have been applied, in which case the commit must continue.
     */
    void letGoOfRows() {
        InFlight current = inFlight;
        if (current != null) {
            current.isMemoryWanted = true;
        }
    }

    /** Returns the block that was submitted last, or empty if its result has already been taken. */
    Optional<ClosedBlock> unsettled() {
        InFlight current = inFlight;
        return current == null ? Optional.empty() : Optional.of(current.block);
    }

    /** Starts to write and commit a block on the executor. The result of the previous block must have been taken. */
    void submit(ClosedBlock block, ViewRoom views) {
        if (inFlight != null) {
            throw new IllegalStateException("a block is in flight");
        }
        InFlight next = new InFlight(block, views, ticker.nanoTime());
        inFlight = next;
        executor.execute(() -> run(next));
    }

    /** Removes and returns the block in flight with its result. Empty if there is no such block, or it has no result yet. */
    Optional<Finished> take() {
        InFlight current = inFlight;
        if (current == null || current.result == null) {
            return Optional.empty();
        }
        inFlight = null;
        return Optional.of(new Finished(current.block, current.result, current.keepsRows,
                Duration.ofNanos(current.writeNs), Duration.ofNanos(current.totalNs - current.writeNs)));
    }

    /**
     * Waits until the block that is now in flight, if any, has its result. Returns false on a timeout or an interrupt. Any thread may call
     * it.
     */
    boolean await(Duration timeout) {
        InFlight awaited = inFlight;
        long endNs = ticker.nanoTime() + timeout.toNanos();
        try {
            while (true) {
                long seen = done.count();
                if (awaited == null || awaited.result != null) {
                    return true;
                }
                long leftNs = endNs - ticker.nanoTime();
                if (leftNs <= 0) {
                    return false;
                }
                done.awaitBeyond(seen, Duration.ofNanos(leftNs));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Stops all retries. An attempt that is running may finish, but a block that needs another attempt is abandoned. Any thread may call
     * it.
     */
    void close() {
        closed = true;
    }

    private void run(InFlight flight) {
        Result result = new Result.Abandoned();
        try {
            result = take(flight);
        } catch (RuntimeException e) {
            result = new Result.Failed(e);
        } catch (Error e) {
            result = new Result.Failed(e);
            throw e;
        } finally {
            flight.views.close();
            obstacle = "";
            flight.totalNs = ticker.nanoTime() - flight.submittedNs;
            flight.result = result;
            done.raise();
        }
    }

    private Result take(InFlight flight) {
        backoff.reset();
        TopicIdQuestion question = new TopicIdQuestion(topicIds, flight.block.ranges(), done);
        questions.execute(question::askAhead);
        PreparedInsert prepared = null;
        while (prepared == null) {
            if (!obeysRule(flight)) {
                return new Result.Misplaced();
            }
            try {
                prepared = sink.prepare(flight.block.toSource(flight.views::require)); // step 1
            } catch (RetriableException e) {
                if (!pause("preparing a block", e, () -> flight.isMemoryWanted)) {
                    return new Result.Abandoned();
                }
                if (flight.isMemoryWanted) {
                    return new Result.Failed(e);
                }
            } catch (UserException e) {
                if (e.code() == ErrorCode.MEMORY_LIMIT_EXCEEDED) {
                    flight.views.refused();
                }
                throw e;
            }
        }
        flight.writeNs = ticker.nanoTime() - flight.submittedNs;
        return commit(flight, prepared, question);
    }

    /**
     * Returns whether the current shard rule lets this node commit the block, and if so stamps the block's ledger states by that rule. The
     * check runs both before and after the views, because the views may come from the catalog of either moment.
     */
    private boolean obeysRule(InFlight flight) {
        ShardRule rule = rules.current();
        if (!flight.block.advances().stream().allMatch(advance -> rule.allowsCommit(advance.next()))) {
            return false;
        }
        flight.block = flight.block.under(rule);
        return true;
    }

    /**
     * Checks the topics' ids, commits the prepared block and waits for its copies, retrying transient failures. The method keeps no local
     * reference to the block, so that the rows can be freed while it waits.
     */
    private Result commit(InFlight flight, PreparedInsert prepared, TopicIdQuestion question) {
        int rowCount = flight.block.block().rowCount();
        BooleanSupplier meanwhile = () -> {
            if (flight.isMemoryWanted && flight.holdsRows && prepared.forgetRows()) {
                flight.block = flight.block.withoutRows();
                flight.views.close();
                flight.holdsRows = false;
            }
            return false;
        };
        try {
            if (!obeysRule(flight)) {
                return new Result.Misplaced();
            }
            List<Rejection> rejections = prepared.rejections();
            if (!rejections.isEmpty()) {
                flight.block = flight.block.withRejections(rejections);
                log.record("messages that a view went without: " + flight.block.counts().rejected() + ". The first: "
                        + rejections.getFirst().error());
            }
            if (!prepared.repeats().isEmpty()) {
                flight.block = flight.block.withRepeats(prepared.repeats());
            }
            Result refused = refusedTopic(flight.block.ranges(), question, meanwhile);
            if (refused != null) {
                return refused;
            }
            backoff.reset();
            boolean isInDoubt = false;
            while (true) {
                try {
                    CommitOutcome outcome = prepared.commit(flight.block.advances()); // steps 2 to 4
                    if (outcome instanceof CommitOutcome.Committed) {
                        log.visible(flight.block);
                    }
                    return awaitCopies(prepared, meanwhile) ? new Result.Decided(outcome, rowCount)
                            : new Result.Abandoned();
                } catch (StaleBlockException e) {
                    return new Result.Failed(e);
                } catch (RequestTooLargeException e) {
                    // Make the next blocks smaller: fewer messages give fewer parts, and so a smaller request.
                    flight.views.refused();
                    throw e;
                } catch (RetriableException | UnknownOutcomeException e) {
                    isInDoubt |= e instanceof UnknownOutcomeException;
                    boolean isAbsent = !isInDoubt;
                    BooleanSupplier givesUp = () -> meanwhile.getAsBoolean()
                            || (isAbsent && flight.isMemoryWanted && flight.holdsRows);
                    if (!pause("the commit of a block", e, givesUp)) {
                        return new Result.Abandoned();
                    }
                    if (givesUp.getAsBoolean()) {
                        return new Result.Failed(e);
                    }
                }
            }
        } finally {
            flight.keepsRows = prepared.keepsRows();
            release(prepared);
        }
    }

    /** Waits until enough replicas have the committed block. Returns false if the pipeline was closed first. */
    private boolean awaitCopies(PreparedInsert prepared, BooleanSupplier meanwhile) {
        while (true) {
            try {
                prepared.awaitCopies();
                return true;
            } catch (RetriableException e) {
                // Keep the pauses short, because each call of awaitCopies already waits.
                backoff.reset();
                if (!pause("the wait for the copies of a block", e, meanwhile)) {
                    return false;
                }
            }
        }
    }

    private void release(PreparedInsert prepared) {
        try {
            prepared.close();
        } catch (RuntimeException e) {
            // The commit's outcome is not affected. Files that are left behind are removed at the next start.
            log.failed("a block's files could not be released", e);
        }
    }

    /**
     * Checks that no topic of the block was deleted or created again. Returns null if the block may be committed, and otherwise its result.
     *
     * <p>Kafka never reuses a topic id. So if the id that is read after the messages were fetched equals the ledger's, the messages are
     * from the ledger's topic. Without an answer nothing may be committed, or the messages of a recreated topic could be counted for the
     * old one; the brokers are therefore asked until they answer. The wait ends only for a topic that is missing for some time, because the
     * block holds up the other topics.
     */
    private @Nullable Result refusedTopic(List<SourceRange> ranges, TopicIdQuestion question,
            BooleanSupplier meanwhile) {
        backoff.reset();
        long missingSinceNs = ticker.nanoTime();
        while (true) {
            RuntimeException failure;
            try {
                String missing = null;
                Map<String, Optional<String>> now = question.answer();
                for (SourceRange range : ranges) {
                    // Check every range, not every topic: the ledgers of one topic can have different ids if only some have moved on to a
                    // recreated topic.
                    Optional<String> id = now.getOrDefault(range.topic(), Optional.empty());
                    if (id.isEmpty()) {
                        missing = range.topic();
                    } else if (TopicIds.areOfTwo(id.get(), range.topicId())) {
                        return new Result.TopicRecreated(range.topic());
                    }
                }
                if (missing == null) {
                    return null;
                }
                if (ticker.nanoTime() - missingSinceNs >= TOPIC_GONE.toNanos()) {
                    return new Result.TopicGone(missing);
                }
                // A broker that lags may not know the topic yet.
                failure = new RetriableException("there is no topic " + missing);
            } catch (RuntimeException e) {
                missingSinceNs = ticker.nanoTime();
                failure = e;
            }
            if (!pause("the check of topic ids before the commit", failure, meanwhile)) {
                return new Result.Abandoned();
            }
        }
    }

    /**
     * Logs a failure and sleeps before the next attempt. Returns false if there must be no further attempt, because the pipeline is closed
     * or the thread was interrupted. {@code meanwhile} is called repeatedly during the sleep, and ends it early by returning true.
     */
    private boolean pause(String what, RuntimeException e, BooleanSupplier meanwhile) {
        if (closed) {
            return false;
        }
        obstacle = String.valueOf(e.getMessage());
        Duration pause = backoff.nextPause();
        log.failed(what + " failed, retrying in " + pause.toMillis() + " ms", e);
        long endNs = ticker.nanoTime() + pause.toNanos();
        while (!closed && !meanwhile.getAsBoolean() && endNs - ticker.nanoTime() > 0) {
            try {
                ticker.sleep(Duration.ofMillis(Math.min(50, pause.toMillis())));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return !closed && !Thread.currentThread().isInterrupted();
    }
}
