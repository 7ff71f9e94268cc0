package io.millrace.ingest.consume;

import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.source.RecordSource;
import java.time.Duration;

/**
 * Makes one consumer give its memory back and wait for more: steps 3 to 5 of {@link io.millrace.ingest.budget}. It never blocks, so the
 * consumer goes on polling and stays in its group. Owned by the consumer's thread.
 */
final class MemoryBackoff {
    /** A memory grant ends with its first full block, or after this time. */
    private static final long TURN_NS = Duration.ofSeconds(5).toNanos();
    /** After the grant has ended, what is already fetched is still read for this long. */
    private static final long FINISHING_NS = Duration.ofSeconds(2).toNanos();
    /** How long a grant without input waits for its first response. On a slow link, each new grant would restart the fetch. */
    private static final long FIRST_ANSWER_NS = Duration.ofMinutes(2).toNanos();
    /** A shorter wait is not shown in the status. */
    private static final long SHOWN_NS = Duration.ofSeconds(1).toNanos();
    private static final long QUIET_NS = Duration.ofSeconds(20).toNanos();
    /** The consumer must poll: it is not woken when others want its memory, nor when a statement frees some. */
    private static final long POLL_NS = Duration.ofMillis(500).toNanos();

    private enum Phase {
        READING,
        /** The grant has ended: nothing more is fetched. */
        FINISHING,
        /** Nothing more is decoded; the blocks are committed. */
        RETURNING,
        /** Queued for memory, holding none. */
        WAITING
    }

    private final ConsumerMemory memory;
    private final RecordSource source;
    private final Assignment assignment;
    private final BlockFiller filler;
    private final CommitPipeline pipeline;
    private Phase phase = Phase.READING;
    private long phaseNs;
    private long inputNs;
    private long attendedNs;
    /** When it was last seen not to be halted. */
    private long runningNs;
    /** The size of the blocks that were closed during this grant. */
    private long closedBytes;
    /** Nothing was read during this grant yet. The response that it waited for may have timed out, and the known lag be older still. */
    private boolean expectsInput;

    MemoryBackoff(ConsumerMemory memory, RecordSource source, Assignment assignment, BlockFiller filler,
            CommitPipeline pipeline, long nowNs) {
        this.memory = memory;
        this.source = source;
        this.assignment = assignment;
        this.filler = filler;
        this.pipeline = pipeline;
        this.phaseNs = nowNs;
        this.inputNs = nowNs;
        this.runningNs = nowNs;
    }

    /** Once in each round, before the poll. {@code isHalted}: the consumer is paused or backs off. */
    void attend(boolean isHalted, long nowNs) {
        attendedNs = nowNs;
        if (!isHalted) {
            runningNs = nowNs;
        }
        if (!pipeline.holdsRows()) {
            memory.landed();
        }
        if (phase == Phase.READING || phase == Phase.FINISHING) {
            read(isHalted, nowNs);
        }
        if (phase == Phase.RETURNING) {
            giveBack(nowNs);
        }
        if (phase == Phase.WAITING && memory.tryTurn()) {
            filler.renewEmpty(); // the block gets a whole flush interval
            begin(nowNs);
            expectsInput = true;
        }
        memory.allowFetching(phase == Phase.READING);
    }

    private void read(boolean isHalted, long nowNs) {
        if (memory.isShort()) {
            become(Phase.RETURNING, nowNs);
            return;
        }
        if (!memory.hasRooms()) {
            begin(nowNs);
            return;
        }
        if (nowNs - runningNs > QUIET_NS && !pipeline.isBusy()) {
            become(Phase.RETURNING, nowNs); // statements may need the memory, and they do not ask
            return;
        }
        boolean hasInput = memory.hasFetched() || !filler.polled().isEmpty();
        expectsInput &= closedBytes == 0 && !filler.open().hasProgress();
        boolean isCaughtUp = !hasInput && !expectsInput && !source.isAnswerWaiting() && !hasLag();
        if (isCaughtUp) {
            memory.caughtUp(filler.builderBytes());
        }
        if (hasInput || filler.open().hasProgress() || pipeline.unsettled().isPresent()) {
            inputNs = nowNs;
        } else if (source.isResting() || nowNs - inputNs > QUIET_NS) {
            become(Phase.RETURNING, nowNs);
            return;
        }
        if (!memory.isAskedToGiveBack()) {
            phase = Phase.READING;
        } else if (isHalted || isCaughtUp || pipeline.isStuck(nowNs)) {
            become(Phase.RETURNING, nowNs);
        } else if (phase == Phase.FINISHING) {
            if (!hasInput || nowNs - phaseNs > (expectsInput ? FIRST_ANSWER_NS : FINISHING_NS)) {
                become(Phase.RETURNING, nowNs);
            }
        } else if (2 * closedBytes >= memory.blockRoomBytes() || nowNs - phaseNs > TURN_NS) {
            become(hasInput ? Phase.FINISHING : Phase.RETURNING, nowNs);
        }
    }

    private boolean hasLag() {
        return assignment.inPhase(PartitionPhase.RUNNING)
                .stream()
                .anyMatch(partition -> source.lag(partition.topicPartition()).orElse(1) > 0);
    }

    // step 3
    private void giveBack(long nowNs) {
        filler.forgetPolled();
        source.forgetFetched();
        if (pipeline.isStuck(nowNs)) {
            pipeline.letGoOfRows();
            if (filler.open().hasProgress()) {
                filler.drop();
                assignment.rewind(false);
            }
        }
        if (filler.open().hasProgress()) {
            return; // it is closed as soon as the pipeline is free
        }
        filler.release();
        memory.emptied();
        if (pipeline.unsettled().isEmpty()) {
            if (memory.isShort()) {
                become(Phase.WAITING, nowNs);
            } else {
                begin(nowNs);
            }
        }
    }

    private void begin(long nowNs) {
        become(Phase.READING, nowNs);
        inputNs = nowNs;
        closedBytes = 0;
        expectsInput = false;
    }

    private void become(Phase to, long nowNs) {
        phase = to;
        phaseNs = nowNs;
    }

    /** Gives everything back, so that the reservations are measured anew. */
    void startOver(long nowNs) {
        if (phase != Phase.WAITING) {
            become(Phase.RETURNING, nowNs);
        }
    }

    void handedOver(long blockBytes) {
        closedBytes += blockBytes;
    }

    /** Whether nothing may be read, and the open block is to be closed. */
    boolean isYielding() {
        return phase == Phase.RETURNING || phase == Phase.WAITING;
    }

    /** Whether only the block in flight keeps it from going on. */
    boolean awaitsCommit() {
        return phase == Phase.RETURNING;
    }

    long longestPollNs() {
        return memory.hasRooms() || isYielding() ? POLL_NS : Long.MAX_VALUE;
    }

    /** Empty unless it has been waiting for memory for a while. */
    String shortage() {
        return phase == Phase.WAITING && attendedNs - phaseNs >= SHOWN_NS ? memory.shortage() : "";
    }
}
