package io.millrace.ingest.consume;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.DecodedSlice;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PolledRecords;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.block.SpareArrays;
import io.millrace.ingest.block.UnknownSchemaPolicy;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.block.VirtualColumns;
import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.budget.ShortOfMemoryException;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.text.UnknownSchemaException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Decodes polled records into the open block until the block is full, and closes it (consume.3 and consume.4). Not thread-safe; owned by
 * the consumer's thread.
 */
final class BlockFiller {
    private static final int LEAST_EXPECTED_ROWS = 256;
    /**
     * Each message with an unknown schema id costs requests to the registry. If a call of {@code fill} has run for this long when it meets
     * such a message, it ends early, so that the consumer can do its other work.
     */
    private static final long ASKING_NS = 250_000_000;
    /**
     * After a large block has touched too many table partitions, this many blocks keep to the smaller limits before a large one is tried
     * again.
     */
    private static final int USUAL_BLOCKS = 100;

    private final BlockRules blocks;
    private final Subscription subscription;
    private final Timing timing;
    private final Assignment assignment;
    private final ConsumerLog log;
    private final ConsumerMemory memory;
    private final PolledRecords polled = new PolledRecords();
    private final Tracing tracing = new Tracing();
    private final DecodeAhead ahead;
    private final SkipSpan skips;
    private Set<VirtualColumn> virtuals = EnumSet.noneOf(VirtualColumn.class);
    private RecordDecoder decoder;
    private OpenBlock open;
    private BlockBuilder rows;
    private VirtualColumns virtualColumns;
    private SpareArrays spare = new SpareArrays();
    /** The time that was spent on decoding messages into the open block. */
    private long decodeNs;
    /** Whether the builders may have grown since the last {@link #idle}. */
    private boolean isUsed;
    /** When the current call of {@link #fill()} began. {@code isOverdue} is set when that call has taken too long and must end early. */
    private long fillStartNs;
    private boolean isOverdue;
    private boolean hasDecoded;
    /**
     * Whether messages may be decoded ahead on the pool. It is turned off for the rest of a block once a slice was decoded there in vain.
     */
    private boolean decodesAhead;
    /** How many more blocks must keep to the smaller limits; 0 while large blocks are allowed. */
    private int usualBlocksLeft;
    /** The most bytes that the current column builders have held, as an estimate of the memory that they keep. */
    private long builderBytes;
    /** The size of the last message, which serves as the estimate for the next one when checking that the block has room. */
    private int lastMessageBytes;

    BlockFiller(BlockRules blocks, Subscription subscription, Timing timing, Assignment assignment, ConsumerLog log,
            ConsumerMemory memory) {
        this.memory = memory;
        this.blocks = blocks;
        this.subscription = subscription;
        this.timing = timing;
        this.assignment = assignment;
        this.log = log;
        this.ahead = new DecodeAhead(blocks, memory);
        this.skips = new SkipSpan(blocks.limits());
        this.decoder = blocks.decoders().get();
        this.rows = new BlockBuilder(blocks.schema(), LEAST_EXPECTED_ROWS);
        this.virtualColumns = new VirtualColumns(virtuals, blocks.table(), LEAST_EXPECTED_ROWS);
        this.open = newBlock();
    }

    OpenBlock open() {
        return open;
    }

    Tracing tracing() {
        return tracing;
    }

    PolledRecords polled() {
        return polled;
    }

    /**
     * Closes the open block, returns it, and opens the next one.
     *
     * @param isEarly whether the block is closed only because of an {@link EarlyFlush}
     */
    ClosedBlock closeBlock(boolean isEarly) {
        skips.blockClosed(open, isEarly, timing.nowNs());
        log.filled(open.ageNs(timing.nowNs()), decodeNs);
        long sizeBytes = Math.max(open.sizeBytes(), rows.sizeBytes());
        builderBytes = Math.max(builderBytes, sizeBytes);
        ClosedBlock closed = open.close(subscription.ledgers().newToken(), subscription.group(), spare,
                decoder.unknownFields().take(), blocks.pool());
        usualBlocksLeft = Math.max(0, usualBlocksLeft - 1);
        spare = new SpareArrays();
        if (memory.blockClosed(sizeBytes) || rows.sizeBytes() > 2 * blocks.largeLimits().maxBytes()) {
            renewBuilders(); // do not keep builders that one giant message has inflated
        }
        open = newBlock();
        return closed;
    }

    /**
     * Makes the next blocks keep to the smaller limits, after a block has failed for making too many parts. Returns false if that cannot
     * help, for example because the failed block already kept to those limits.
     */
    boolean fallBack(ClosedBlock failed) {
        boolean wasLarge = usualBlocksLeft == 0 && !blocks.largeLimits().equals(blocks.limits())
                && failed.counts().messages() > 1;
        usualBlocksLeft = USUAL_BLOCKS;
        return wasLarge;
    }

    /** Takes back the arrays of a finished block, to reuse them for the next one. Nobody may read that block's rows any more. */
    void takeBack(ClosedBlock settled) {
        spare = settled.memory();
    }

    /** Discards the open block and the polled records. The caller must seek back, so that their messages are read again. */
    void drop() {
        builderBytes = builderBytes();
        log.rejected(open.rowCount());
        polled.clear();
        open = newBlock();
    }

    /** Discards the records that were polled but not decoded, and seeks back so that they are fetched again. */
    void forgetPolled() {
        for (TopicPartition unread : polled.topicPartitions()) {
            OwnedPartition partition = assignment.get(unread);
            if (partition != null && partition.phase() == PartitionPhase.RUNNING) {
                assignment.seek(partition);
            }
        }
        polled.clear();
    }

    /** Frees the spare arrays, and also the column builders if the consumer holds a reservation of memory. The open block must be empty. */
    void release() {
        spare = new SpareArrays();
        if (memory.hasRooms()) {
            renewEmpty();
        }
    }

    long builderBytes() {
        return Math.max(builderBytes, open.sizeBytes());
    }

    /** Replaces the empty open block with a new one, which restarts its age and gives it the virtual columns that the views need now. */
    void renewEmpty() {
        renewBuilders(); // no messages arrive: free the builders
        open = newBlock();
    }

    /** Restarts the empty open block and frees unused memory. Called when a whole flush interval has passed without a message. */
    void idle() {
        if (isUsed) {
            isUsed = false;
            renewEmpty();
        } else {
            spare = new SpareArrays();
            open = emptyBlock();
        }
    }

    /**
     * Replaces the decoder to free memory: a decoder keeps references to the builders, and to the whole fetch response of its last message.
     */
    private void renewDecoder() {
        try {
            decoder = blocks.decoders().get();
        } catch (UserException e) {
            log.failed("the format's schema cannot be read again, so the one that was read before stays in use", e);
        }
    }

    private void renewBuilders() {
        if (hasDecoded) {
            hasDecoded = false;
            renewDecoder();
        }
        ahead.release();
        builderBytes = 0;
        spare = new SpareArrays();
        rows = new BlockBuilder(blocks.schema(), LEAST_EXPECTED_ROWS);
        virtualColumns = new VirtualColumns(virtuals, blocks.table(), LEAST_EXPECTED_ROWS);
    }

    /** Opens a new block. The column builders are cleared and reused, which is safe because a closed block has copies of its rows. */
    private OpenBlock newBlock() {
        rows.clear();
        decoder.unknownFields().clear();
        decodeNs = 0;
        decodesAhead = true;
        Set<VirtualColumn> wanted = askedFor();
        if (wanted.equals(virtuals)) {
            virtualColumns.clear();
        } else {
            virtuals = wanted;
            virtualColumns = new VirtualColumns(virtuals, blocks.table(), LEAST_EXPECTED_ROWS);
        }
        return emptyBlock();
    }

    private OpenBlock emptyBlock() {
        BlockLimits limits = usualBlocksLeft > 0 ? blocks.limits() : blocks.largeLimits();
        return new OpenBlock(rows, virtualColumns, tracing.newTrace(),
                limits.withAgeOfAtLeast(blocks.sink().leastBlockAge()), timing.nowNs());
    }

    /** Returns the virtual columns that the table's views need now. */
    private Set<VirtualColumn> askedFor() {
        try {
            return VirtualColumn.among(
                    blocks.sink().requiredColumns(), blocks.schema(), blocks.errorMode() == ErrorMode.STREAM);
        } catch (RuntimeException e) {
            // The views are broken; the block's preparation will say so, and the block is read again.
            log.failed("the views' columns are not known", e);
            return virtuals;
        }
    }

    /** Decodes polled records into the open block until none are left, the block is full, or memory is short. */
    void fill() {
        if (!polled.isEmpty() && !open.hasProgress() && !askedFor().equals(virtuals)) {
            renewEmpty(); // a view was added while no message arrived
        }
        long messages = open.messageCount();
        long rows = open.rowCount();
        long bytes = open.payloadBytes();
        long startNs = timing.nowNs();
        fillStartNs = startNs;
        isOverdue = false;
        while (!open.isFull() && !isOverdue && !memory.isShort()) {
            MessageRun run = polled.first();
            if (run == null) {
                break;
            }
            OwnedPartition partition = assignment.get(run.topicPartition());
            if (partition != null && !open.admits(partition)) {
                break;
            }
            try {
                if (partition == null || partition.phase() != PartitionPhase.RUNNING) {
                    polled.drop(Set.of(run.topicPartition()));
                } else if (open.sharesOutputsWith(partition)) {
                    fillFirst(run, partition);
                } else if (!polled.moveToFront(this::sharesOutputs)) {
                    open.fillUp();
                }
            } catch (ShortOfMemoryException e) {
                forgetPolled();
            }
        }
        if (open.messageCount() > messages) {
            decodeNs += timing.nowNs() - startNs;
            log.read(open.messageCount() - messages, open.rowCount() - rows, open.payloadBytes() - bytes);
        }
        report(decoder.changedTimes());
    }

    private boolean sharesOutputs(TopicPartition topicPartition) {
        OwnedPartition partition = assignment.get(topicPartition);
        return partition != null && partition.phase() == PartitionPhase.RUNNING && open.sharesOutputsWith(partition);
    }

    private void report(ChangedTimes changed) {
        if (changed.count() > 0) {
            log.changedDates(changed.count(), changed.firstUnasked());
            changed.clear();
        }
    }

    private void fillFirst(MessageRun polledFirst, OwnedPartition partition) {
        isUsed = true;
        hasDecoded = true;
        boolean isSliced = mayDecodeAhead(polledFirst, partition) && ahead.start(polled, polledFirst, open, virtuals);
        MessageRun run = isSliced ? Objects.requireNonNull(polled.first()) : polledFirst;
        open.enter(partition);
        long endExclusive = partition.withheldEndExclusive();
        DecodedSlice slice = polled.takeDecoded(run);
        if (slice != null && isUsable(slice, partition) && slice.last().offset() < endExclusive) {
            if (!hasRoom(slice.rows().sizeBytes())) {
                polled.decoded(run, slice); // keep the decoded slice for the next block
                return;
            }
            open.add(slice);
            report(slice.changedTimes());
            if (slice.isWhole()) {
                passToEndOf(run);
                polled.removeFirst();
                return;
            }
        } else if (slice != null || isSliced) {
            decodesAhead = false;
        }
        switch (fill(run, partition, endExclusive)) {
            case STANDS_STILL -> polled.drop(Set.of(run.topicPartition()));
            case ENDED -> {
                passToEndOf(run);
                polled.removeFirst();
            }
            case GOES_ON -> {} // the run continues in the next block, or on the pool
        }
    }

    /** Whether the open block decides the type of a new column, so that it should see as many values as it can. */
    boolean isInferringType() {
        return decoder.unknownFields().isInferringType();
    }

    private boolean mayDecodeAhead(MessageRun run, OwnedPartition partition) {
        return ahead.divides(run) && decodesAhead && !polled.hasDecoded() && !open.isTraced()
                && partition.suspectOffset() < partition.readOffset();
    }

    /**
     * Returns whether a slice that was decoded ahead can be added to the open block. A slice that proposes a type for a new column cannot:
     * the type has to fit all values of the block, so one decoder must see them all.
     */
    private boolean isUsable(DecodedSlice slice, OwnedPartition partition) {
        return slice.virtuals().equals(virtuals) && partition.suspectOffset() < slice.first().offset()
                && open.takes(slice)
                && !(decoder.unknownFields().addsColumns()
                        && slice.unknownFields().stream().anyMatch(field -> !field.type().isEmpty()));
    }

    /** Why the decoding of a run of messages has stopped: the run has ended, goes on later, or its topic partition has to wait. */
    private enum Stop {
        ENDED, GOES_ON,
        /** The run's topic partition has to wait at a message, so the rest of its polled records are discarded. */
        STANDS_STILL
    }

    /**
     * Decodes the messages of a run into the open block on the consumer's own thread, and returns why the decoding stopped.
     *
     * @param endExclusive the messages from this offset on go to other outputs, and so need another block
     */
    private Stop fill(MessageRun run, OwnedPartition partition, long endExclusive) {
        while (run.hasNext() && !open.isFull() && !isOverdue && hasRoom(lastMessageBytes)) {
            Message message = run.next();
            if (message.offset() < partition.readOffset()) {
                continue; // the message was delivered twice, or was already decoded ahead
            }
            if (message.offset() >= endExclusive) {
                open.passTo(endExclusive, -1);
                assignment.seek(partition); // the run has moved past this message, so it is fetched again
                return Stop.STANDS_STILL;
            }
            lastMessageBytes = message.valueLength();
            if (lastMessageBytes >= memory.blockRoomBytes() && !memory.admitsMessage(lastMessageBytes + 1L)) {
                forgetPolled();
                return Stop.STANDS_STILL;
            }
            try {
                if (message.offset() == partition.suspectOffset() && !passesViews(message, partition)) {
                    return Stop.STANDS_STILL;
                }
                open.add(message, decoder);
            } catch (UserException e) {
                if (waitsForRegistry(message, partition, e) || !broken(message, partition, e)) {
                    return Stop.STANDS_STILL;
                }
                partition.backoff().reset(); // the next id that a slow registry is asked for starts with a short pause
            } catch (DecoderUnavailableException e) {
                String why = place(partition.topicPartition(), message) + " waits and will be tried again: "
                        + e.getMessage();
                if (!e.isRoutine()) {
                    log.record(why);
                }
                partition.become(PartitionPhase.DECODER_UNAVAILABLE, why, e.isRoutine());
                partition.sleepUntil(timing.inNs(partition.backoff().nextPause()));
                return Stop.STANDS_STILL;
            }
            if (mayDecodeAhead(run, partition)) {
                return Stop.GOES_ON;
            }
        }
        return run.hasNext() ? Stop.GOES_ON : Stop.ENDED;
    }

    private void passToEndOf(MessageRun run) {
        OffsetAndMetadata next = run.nextPosition();
        if (next != null) {
            open.passTo(next.offset(), next.leaderEpoch().orElse(-1));
        }
    }

    /** Returns whether the open block has memory for this many more bytes. If not, the block is marked as full. */
    private boolean hasRoom(long moreBytes) {
        long sizeBytes = open.sizeBytes() + moreBytes;
        if (sizeBytes <= memory.blockRoomBytes() || open.messageCount() == 0 || memory.admitsBlock(sizeBytes)) {
            return true;
        }
        open.fillUp();
        return false;
    }

    /**
     * Runs the views on a suspect message alone, so that the message cannot fail a whole block again. Returns false if a view fails, and
     * the topic partition then waits at the message.
     */
    private boolean passesViews(Message message, OwnedPartition partition) {
        MessageRows alone = new MessageRows(decoder, blocks.schema(), askedFor(), blocks.table(),
                blocks.errorMode() == ErrorMode.STREAM);
        KeptMessage kept = alone.add(KeptMessage.copyOf(partition.topicPartition().topic(),
                partition.topicPartition().partition(), message, 0));
        // The message's unknown fields are counted when it enters the block, so this trial must not count them too.
        decoder.unknownFields().forgetMessage();
        try {
            blocks.sink().check(kept, alone.build());
            return true;
        } catch (RuntimeException e) {
            String why = e instanceof PoisonException ? String.valueOf(e.getMessage())
                    : kept + " waits and will be tried again: " + e.getMessage();
            log.broken();
            waitAtBroken(partition, message, why, why);
            return false;
        }
    }

    /**
     * Returns whether the topic partition waits at a message whose schema the registry does not know. The schema may only be too new for
     * the registry, so the message does not count as broken at once.
     */
    private boolean waitsForRegistry(Message message, OwnedPartition partition, UserException e) {
        UnknownSchemaException unknown = UnknownSchemaException.behind(e);
        if (unknown == null) {
            return false;
        }
        long nowNs = timing.nowNs();
        Duration pause = partition.schemaDoubt()
                .pauseAfter(unknown, message.offset(), assignment.logEndExclusive(partition), nowNs);
        if (pause.isZero()) {
            isOverdue = nowNs - fillStartNs > ASKING_NS;
            return false;
        }
        String why = place(partition.topicPartition(), message)
                + " waits, and is broken if the registry still lacks its schema after "
                + UnknownSchemaPolicy.TIMEOUT.toSeconds() + " s: " + unknown.getMessage();
        log.record(why);
        partition.become(PartitionPhase.DECODER_UNAVAILABLE, why);
        partition.sleepUntil(timing.inNs(pause));
        return true;
    }

    /**
     * Handles a message that cannot be parsed as the error mode says: adds it as an error row, makes it a dead letter, skips it, or stops
     * at it. Returns false if the topic partition has to wait at the message.
     */
    private boolean broken(Message message, OwnedPartition partition, UserException e) {
        log.broken();
        if (blocks.errorMode() == ErrorMode.STREAM) {
            open.addBroken(message, String.valueOf(e.getMessage()));
            return true;
        }
        if (blocks.errorMode() == ErrorMode.DEAD_LETTER_QUEUE) {
            log.record("dead letter: " + open.addDeadLetter(message, e).error());
            return true;
        }
        UserException named = named(partition.topicPartition(), message, e);
        if (skips.skippedWith(open, timing.nowNs()) < blocks.skipBroken()) {
            open.skipBroken(message);
            log.record("skipped: " + named.describe());
            return true;
        }
        waitAtBroken(partition, message, named.describe(), "offset " + message.offset() + ": " + e.getMessage());
        return false;
    }

    private void waitAtBroken(OwnedPartition partition, Message message, String error, String why) {
        log.recordBlocking(error, new ConsumerStatus.MessagePlace(partition.topicPartition().topic(),
                partition.topicPartition().partition(), message.offset()));
        partition.become(PartitionPhase.BROKEN_MESSAGE, why);
        partition.sleepUntil(timing.inNs(partition.backoff().nextPause()));
    }

    /** Returns the parse error extended by the message's topic, partition and offset, in the words that ClickHouse uses. */
    static UserException named(TopicPartition partition, Message message, UserException e) {
        return e.withDetail(": while parsing " + place(partition, message));
    }

    static String place(TopicPartition partition, Message message) {
        return "Kafka message (topic: " + partition.topic() + ", partition: " + partition.partition() + ", offset: "
                + message.offset() + ")";
    }
}
