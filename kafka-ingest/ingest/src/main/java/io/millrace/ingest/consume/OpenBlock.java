package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.DeliveredRecords;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.DecodedSlice;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.RunOrder;
import io.millrace.ingest.block.SpareArrays;
import io.millrace.ingest.block.VirtualColumns;
import io.millrace.ingest.block.Withholding;
import io.millrace.ingest.fetch.Message;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The block that a consumer is filling: its rows, their virtual columns, and the offsets that it takes from each topic partition. The
 * caller selects a topic partition with {@link #enter}, and then adds that partition's messages in order. Not thread-safe; owned by the
 * consumer's thread, and not used again after {@link #close}.
 */
final class OpenBlock {
    private static final Comparator<PartitionTally> CANONICAL = Comparator
            .comparing((PartitionTally t) -> t.partition().topicPartition().topic())
            .thenComparingInt(t -> t.partition().topicPartition().partition());
    /**
     * The most topic partitions in one block. Each adds a ledger of a few hundred bytes to the block's ZooKeeper multi, and ZooKeeper
     * closes the connection on a request of more than {@code jute.maxbuffer}, 1 MiB by default.
     */
    static final int MAX_TOPIC_PARTITIONS = 500;
    /**
     * The sizes of the columns are measured again after this many bytes of messages. In between, the messages' sizes serve as an estimate.
     */
    private static final long MEASURE_EVERY_BYTES = 1 << 20;

    private final BlockBuilder rows;
    private final VirtualColumns virtuals;
    private final BlockTrace trace;
    private final BlockLimits limits;
    private final long openedNs;
    private final Map<TopicPartition, PartitionTally> tallies = new LinkedHashMap<>();
    /**
     * The runs of adjacent rows from one topic partition. Each run takes three ints: the index of the topic partition's tally, the first
     * row, and the end row (exclusive).
     */
    private int[] runs = new int[48];
    private int runCount;
    /** The rows that were decoded ahead on other threads, by the number of their run. Such a run has no rows in this block's builders. */
    private final Map<Integer, Block> decodedRuns = new HashMap<>();
    private final Map<String, UnknownField> decodedFields = new LinkedHashMap<>();
    private int decodedRows;
    private long decodedBytes;
    private @Nullable PartitionTally current;
    private long unmeasuredBytes;
    private long measuredBytes;
    private long messageCount;
    private long payloadBytes;
    private int brokenCount;
    private int errorRows;
    private boolean isCrowded;
    /** The outputs that have got this block's messages before a restore. They are the same for all of its messages. */
    private Set<String> withheldOutputs = Set.of();

    /** Opens an empty block. The builders {@code rows} and {@code virtuals} must be empty, and the block uses them until {@link #close}. */
    OpenBlock(BlockBuilder rows, VirtualColumns virtuals, BlockTrace trace, BlockLimits limits, long nowNs) {
        this.trace = trace;
        this.rows = rows;
        this.virtuals = virtuals;
        this.limits = limits;
        this.openedNs = nowNs;
    }

    /**
     * Returns whether messages of this topic partition may be added. If the block has too many topic partitions for that, it becomes full.
     */
    boolean admits(OwnedPartition partition) {
        isCrowded |= tallies.size() >= MAX_TOPIC_PARTITIONS && !tallies.containsKey(partition.topicPartition());
        return !isCrowded;
    }

    /**
     * Returns whether the next messages of this topic partition go to the same outputs as those in the block. A view may combine the rows
     * of a block, so an output can only get all of them or none.
     */
    boolean sharesOutputsWith(OwnedPartition partition) {
        return partition.withheldOutputs().equals(withheldOutputs) || !hasProgress();
    }

    /** Selects the topic partition of the messages that are added next. They begin at the partition's read offset. */
    void enter(OwnedPartition partition) {
        if (!hasProgress()) {
            withheldOutputs = partition.withheldOutputs();
        }
        if (current != null && current.isContinuedBy(partition)) {
            return;
        }
        leave();
        PartitionTally tally = tallies.get(partition.topicPartition());
        if (tally == null || !tally.isContinuedBy(partition)) {
            if (tally != null && tally.hasAdvanced()) {
                throw new IllegalStateException(partition + " was moved or assigned again while a block of it is open");
            }
            tally = new PartitionTally(partition);
            tallies.put(partition.topicPartition(), tally);
        }
        current = tally;
        if (runCount * 3 == runs.length) {
            runs = Arrays.copyOf(runs, runs.length * 2);
        }
        runs[runCount * 3] = indexOf(current);
        runs[runCount * 3 + 1] = rows.rowCount();
        virtuals.enter(partition.topicPartition().topic(), partition.topicPartition().partition());
    }

    private int indexOf(PartitionTally wanted) {
        int i = 0;
        for (PartitionTally tally : tallies.values()) {
            if (tally == wanted) {
                return i;
            }
            i++;
        }
        throw new IllegalStateException("no tally of " + wanted.partition());
    }

    private void leave() {
        if (current != null) {
            runs[runCount * 3 + 2] = rows.rowCount();
            runCount++;
            current = null;
        }
    }

    private PartitionTally entered() {
        if (current == null) {
            throw new IllegalStateException("no topic partition was entered");
        }
        return current;
    }

    /**
     * Decodes a message of the selected topic partition, and adds its rows.
     *
     * @throws UserException if the message is broken; the block is unchanged
     * @throws DecoderUnavailableException if the message cannot be decoded now; the block is unchanged
     */
    void add(Message message, RecordDecoder decoder) {
        PartitionTally tally = entered();
        TopicPartition from = tally.partition().topicPartition();
        int appended = decoder.decodeCounting(from.topic(), from.partition(), message, rows);
        if (appended > 0) {
            virtuals.append(message, appended);
            trace.add(tally.partition().topicPartition(), message, appended);
            tally.inserted();
        } else if (appended == RecordDecoder.TOO_SHORT) {
            tally.skipped();
        } else {
            tally.filtered();
        }
        passed(tally, message);
    }

    /**
     * Returns whether messages that were decoded ahead can be added whole: the block has not passed their offsets, has room for their rows,
     * and does not trace single messages.
     */
    boolean takes(DecodedSlice slice) {
        return slice.first().offset() >= entered().endOffsetExclusive() && slice.rows().rowCount() <= rowsLeft()
                && !isTraced();
    }

    /** Adds messages of the selected topic partition that were decoded ahead. The caller has checked {@link #takes}. */
    void add(DecodedSlice slice) {
        PartitionTally tally = entered();
        if (slice.rows().rowCount() > 0) {
            leave();
            enter(tally.partition());
            decodedRuns.put(runCount, slice.rows());
            leave();
            enter(tally.partition());
            decodedRows += slice.rows().rowCount();
            decodedBytes += slice.rows().sizeBytes();
        }
        slice.unknownFields().forEach(field -> addTo(decodedFields, field));
        tally.add(slice);
        messageCount += slice.messageCount();
        payloadBytes += slice.payloadBytes();
    }

    private static void addTo(Map<String, UnknownField> fields, UnknownField field) {
        boolean hasRoom = fields.size() < UnknownFields.MAX_NAMES || fields.containsKey(field.name());
        fields.merge(hasRoom ? field.name() : UnknownField.OTHERS, hasRoom ? field : field.asOther(),
                UnknownField::plus);
    }

    /**
     * Adds a broken message as one row of defaults, with its text and the error in virtual columns, as the error mode {@code stream} asks.
     */
    void addBroken(Message message, String why) {
        PartitionTally tally = entered();
        virtuals.appendBroken(message, why, rows);
        trace.add(tally.partition().topicPartition(), message, 1);
        tally.inserted();
        errorRows++;
        passed(tally, message);
    }

    Rejection addDeadLetter(Message message, UserException cause) {
        PartitionTally tally = entered();
        Rejection letter = trace.addUnparsed(tally.partition().topicPartition(), message, cause);
        tally.deadLettered();
        passed(tally, message);
        return letter;
    }

    /** Skips a broken message: the block takes its offset and counts it, but gets no row. */
    void skipBroken(Message message) {
        PartitionTally tally = entered();
        tally.skipped();
        brokenCount++;
        passed(tally, message);
    }

    private void passed(PartitionTally tally, Message message) {
        tally.readTo(message.offset() + 1, message.leaderEpoch());
        tally.took(message.timestampMs());
        int size = message.valueLength();
        messageCount++;
        payloadBytes += size;
        unmeasuredBytes += size + 64;
        if (unmeasuredBytes > MEASURE_EVERY_BYTES) {
            measuredBytes = rows.sizeBytes() + virtuals.sizeBytes();
            unmeasuredBytes = 0;
        }
    }

    /**
     * Advances the selected topic partition to {@code nextOffset} over offsets that have no message to read, such as compacted messages,
     * aborted transactions and control records.
     */
    void passTo(long nextOffset, int leaderEpoch) {
        PartitionTally tally = entered();
        if (nextOffset > tally.endOffsetExclusive()) {
            tally.readTo(nextOffset, leaderEpoch);
        }
    }

    /** Returns whether the block has reached a limit, such as of rows, bytes or topic partitions, so that no message may be added. */
    boolean isFull() {
        return isCrowded || rowsLeft() <= 0 || trace.isFull() || bytesLeft() <= 0;
    }

    long rowsLeft() {
        return limits.maxRows() - rowCount();
    }

    long bytesLeft() {
        return limits.maxBytes() - sizeBytes();
    }

    boolean isTraced() {
        return trace.isOn();
    }

    /**
     * Returns an estimate of the block's memory. Messages that were added since the columns were last measured count with their own size.
     */
    long sizeBytes() {
        return measuredBytes + unmeasuredBytes + decodedBytes + trace.sizeBytes();
    }

    /** Marks the block as full although it has reached no limit, because the next messages lack memory or go to other outputs. */
    void fillUp() {
        isCrowded = true;
    }

    /** Returns whether the block has reached its maximum age, and must be closed even if it is not full. */
    boolean isDue(long nowNs) {
        return dueInNs(nowNs) <= 0;
    }

    /** Returns the time since the block was opened. */
    long ageNs(long nowNs) {
        return nowNs - openedNs;
    }

    long dueInNs(long nowNs) {
        return limits.maxAge().toNanos() - (nowNs - openedNs);
    }

    /** Whether there is anything to commit: rows, or offsets passed. */
    boolean hasProgress() {
        for (PartitionTally tally : tallies.values()) {
            if (tally.hasAdvanced()) {
                return true;
            }
        }
        return false;
    }

    boolean holds(TopicPartition partition) {
        PartitionTally tally = tallies.get(partition);
        return tally != null && tally.hasAdvanced();
    }

    boolean holdsAny(Collection<TopicPartition> partitions) {
        return partitions.stream().anyMatch(this::holds);
    }

    int rowCount() {
        return rows.rowCount() + decodedRows;
    }

    long messageCount() {
        return messageCount;
    }

    long payloadBytes() {
        return payloadBytes;
    }

    /** Returns how many broken messages this block has skipped. */
    int brokenCount() {
        return brokenCount;
    }

    /**
     * Ends the block and copies its rows out of the builders. The consumer must own every ledger that the block advances, and each ledger
     * must stand at the offset where the block begins.
     *
     * @param memory spare arrays to copy the rows into; the closed block takes ownership of them
     */
    ClosedBlock close(String token, String group, SpareArrays memory, List<UnknownField> unknownFields,
            ThreadPool pool) {
        leave();
        List<PartitionTally> inOrder = new ArrayList<>(tallies.values());
        inOrder.sort(CANONICAL);
        List<Integer> wanted = runsOf(inOrder);
        Block built = virtuals.buildWith(rows);
        Block whole = decodedRuns.isEmpty() ? order(wanted).apply(built, memory) : joined(built, wanted, pool);
        inOrder.removeIf(tally -> !tally.hasAdvanced());
        inOrder.forEach(tally -> tally.partition().dispatched());
        return new ClosedBlock(whole, decodedRuns.isEmpty() ? memory : new SpareArrays(),
                inOrder.stream().map(PartitionTally::partition).toList(),
                inOrder.stream().map(PartitionTally::range).toList(),
                inOrder.stream().map(tally -> tally.advance(token)).toList(),
                inOrder.stream().map(PartitionTally::firstMessageMs).toList(), token, group, counts(inOrder), trace,
                withDecoded(unknownFields), withholding(inOrder));
    }

    private Withholding withholding(List<PartitionTally> advanced) {
        return new Withholding(withheldOutputs, advanced.stream()
                .filter(tally -> tally.partition().passesDelivered(tally.endOffsetExclusive()))
                .map(tally -> DeliveredRecords.deleting(tally.partition().key()))
                .toList());
    }

    /**
     * Combines the unknown fields that the consumer's own decoder has found with those of the messages that were decoded ahead. The former
     * come first, because only they can carry the types of new columns.
     */
    private List<UnknownField> withDecoded(List<UnknownField> ofBuilders) {
        Map<String, UnknownField> all = new LinkedHashMap<>();
        for (UnknownField field : ofBuilders) {
            UnknownField other = decodedFields.remove(field.name());
            all.put(field.name(), other == null ? field
                    : other.first().offset() < field.first().offset() ? other.plus(field) : field.plus(other));
        }
        decodedFields.values().forEach(field -> addTo(all, field));
        return List.copyOf(all.values());
    }

    /**
     * Concatenates the wanted runs from the builders and from the rows that were decoded ahead. The result shares no memory with the
     * builders: several pieces are copied, and a single piece can only be one that was decoded ahead.
     */
    private Block joined(Block built, List<Integer> wanted, ThreadPool pool) {
        List<Block> pieces = wanted.stream()
                .map(run -> Objects.requireNonNullElseGet(decodedRuns.get(run),
                        () -> built.slice(runs[run * 3 + 1], runs[run * 3 + 2])))
                .toList();
        Schema schema = built.schema();
        return new Block(schema, pool.map(schema.size(),
                i -> Columns.concat(schema.field(i).type(), pieces.stream().map(piece -> piece.column(i)).toList())),
                rowCount());
    }

    private ClosedBlock.Counts counts(List<PartitionTally> inOrder) {
        return new ClosedBlock.Counts(messageCount, payloadBytes,
                inOrder.stream().mapToLong(PartitionTally::skippedCount).sum(),
                inOrder.stream().mapToLong(PartitionTally::filteredCount).sum(), errorRows, 0);
    }

    /** Returns the numbers of the runs that have rows, grouped by topic partition in the order of the given tallies. */
    private List<Integer> runsOf(List<PartitionTally> inOrder) {
        List<PartitionTally> byIndex = new ArrayList<>(tallies.values());
        List<List<Integer>> runsOf = new ArrayList<>();
        byIndex.forEach(tally -> runsOf.add(new ArrayList<>()));
        for (int run = 0; run < runCount; run++) {
            if (runs[run * 3 + 2] > runs[run * 3 + 1] || decodedRuns.containsKey(run)) {
                runsOf.get(runs[run * 3]).add(run);
            }
        }
        List<Integer> wanted = new ArrayList<>();
        inOrder.forEach(tally -> wanted.addAll(runsOf.get(byIndex.indexOf(tally))));
        return wanted;
    }

    private RunOrder order(List<Integer> wanted) {
        boolean isOrdered = true;
        for (int i = 1; i < wanted.size(); i++) {
            isOrdered &= wanted.get(i) > wanted.get(i - 1);
        }
        if (isOrdered) {
            return RunOrder.whole(rows.rowCount());
        }
        int[] from = wanted.stream().mapToInt(run -> runs[run * 3 + 1]).toArray();
        int[] end = wanted.stream().mapToInt(run -> runs[run * 3 + 2]).toArray();
        return RunOrder.of(from, end);
    }
}
