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
 * Takes one block at a time through the sink on the executor's thread (steps 1 to 4 of the commit). The consumer's thread submits, asks
 * and takes the result; the block in flight is all that the two threads share. What failed for a while is tried again for as long
 * as the pipeline is open; the block stays in memory unless the memory is needed elsewhere.
 */
final class CommitPipeline {
    /** How a block ended. */
    sealed interface Result {
        /** Known: committed, fenced, or its tables are gone. */
        record Decided(CommitOutcome outcome, int rowCount) implements Result {}

        /** A view's error, or a target refused it. If only its copies failed it is committed, and the next commit is fenced. */
        record Failed(Throwable cause) implements Result {}

        /** Certainly not committed: the topic is not the one that the ledger counts for. */
        record TopicRecreated(String topic) implements Result {}

        /** Certainly not committed: there is no such topic, so nobody can say of which topic the messages were. */
        record TopicGone(String topic) implements Result {}

        /** Certainly not committed: this shard may not have its rows. */
        record Misplaced() implements Result {}

        /** The pipeline was closed first; it may or may not be committed. */
        record Abandoned() implements Result {}
    }

    /**
     * A finished block.
     *
     * @param keepsRows the block's rows may still be read
     * @param write     how long its views and parts took
     * @param commit    how long it took from then on
     */
    record Finished(ClosedBlock block, Result result, boolean keepsRows, Duration write, Duration commit) {}

    private static final class InFlight {
        /** Replaced when views reject messages. */
        private volatile ClosedBlock block;
        /** Written before the result, read after it. */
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

    /** A topic that is missing for so long is taken to be deleted. */
    static final Duration TOPIC_GONE = Duration.ofSeconds(5);

    /** A block that takes so long is taken to be held up, even if nothing has failed. */
    private static final Duration STUCK = Duration.ofSeconds(10);

    private final BlockSink sink;
    private final TopicIds topicIds;
    private final ShardRules rules;
    private final Executor executor;
    /** Asks the brokers while the block is written. */
    private final Executor questions;
    /** Raised when the block in flight has its result, and when the brokers have answered. */
    private final Signal done;
    private final Ticker ticker;
    private final Retry backoff;
    private final ConsumerLog log;
    /** Written by the consumer's thread only. */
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

    /** Whether a block is being worked on. */
    boolean isBusy() {
        InFlight current = inFlight;
        return current != null && current.result == null;
    }

    /** Why the last try of the block in flight failed; empty if none did. */
    String obstacle() {
        return obstacle;
    }

    boolean isStuck(long nowNs) {
        InFlight current = inFlight;
        return current != null && current.result == null
                && (!obstacle.isEmpty() || nowNs - current.submittedNs > STUCK.toNanos());
    }

    /** Whether the rows of a block are in memory here. */
    boolean holdsRows() {
        InFlight current = inFlight;
        return current != null && current.holdsRows;
    }

    /** Frees the rows of a delayed block, as others need the memory. The commit goes on if it can, else fails unless it may be applied. */
    void letGoOfRows() {
        InFlight current = inFlight;
        if (current != null) {
            current.isMemoryWanted = true;
        }
    }

    /** The block handed over last, until its result was taken. */
    Optional<ClosedBlock> unsettled() {
        InFlight current = inFlight;
        return current == null ? Optional.empty() : Optional.of(current.block);
    }

    /** Hands a block over. The one before must be settled. */
    void submit(ClosedBlock block, ViewRoom views) {
        if (inFlight != null) {
            throw new IllegalStateException("a block is in flight");
        }
        InFlight next = new InFlight(block, views, ticker.nanoTime());
        inFlight = next;
        executor.execute(() -> run(next));
    }

    /** The result of the block in flight, once; empty while it is worked on or when there is none. */
    Optional<Finished> take() {
        InFlight current = inFlight;
        if (current == null || current.result == null) {
            return Optional.empty();
        }
        inFlight = null;
        return Optional.of(new Finished(current.block, current.result, current.keepsRows,
                Duration.ofNanos(current.writeNs), Duration.ofNanos(current.totalNs - current.writeNs)));
    }

    /** Waits until the block that is being worked on now, if any, has its result. Any thread. */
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

    /** Nothing is tried again after this; a block in flight ends as it stands. Any thread. */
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

    /** Asked before and after the views, since they may be of the catalog of either moment. */
    private boolean obeysRule(InFlight flight) {
        ShardRule rule = rules.current();
        if (!flight.block.advances().stream().allMatch(advance -> rule.allowsCommit(advance.next()))) {
            return false;
        }
        flight.block = flight.block.under(rule);
        return true;
    }

    /** Keeps no reference of its own to the block, whose rows may be let go of meanwhile. */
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
                    flight.views.refused(); // fewer messages make fewer parts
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

    /** False if the pipeline was closed first. */
    private boolean awaitCopies(PreparedInsert prepared, BooleanSupplier meanwhile) {
        while (true) {
            try {
                prepared.awaitCopies();
                return true;
            } catch (RetriableException e) {
                backoff.reset(); // the call itself waits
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
            // The outcome stands; what is left behind is removed at the next start.
            log.failed("a block's files could not be released", e);
        }
    }

    /**
     * Null if all messages are of the topics that their ledgers count for. Ids of topics never come again: one that is asked for
     * after the messages were fetched, and is the ledger's, has been the topic's all the time. Without an answer nothing can be
     * committed, or messages of a topic that was created again would be counted for the one before; so it is asked again until
     * there is one. Only a topic that does not exist for a while is given up, since the block holds up the other topics.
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
                    // Each range: a topic's ledgers may be of different ids, where only some of them have moved on.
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

    /** False if there is no use in trying again. {@code meanwhile} is called every few moments, and ends the pause if it is true. */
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
