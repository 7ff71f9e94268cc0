package io.millrace.ingest.consume;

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
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The block being filled: rows, virtual columns, and what it takes of each topic partition. Messages of a topic partition are
 * added in order between {@link #enter} and the next one. Owned by the consumer's thread; spent after {@link #close}.
 */
final class OpenBlock {
    private static final Comparator<PartitionTally> CANONICAL = Comparator
            .comparing((PartitionTally t) -> t.partition().topicPartition().topic())
            .thenComparingInt(t -> t.partition().topicPartition().partition());
    /**
     * Each has its ledger written in the block's one multi, a few hundred bytes; ZooKeeper closes the connection on a request of
     * more than {@code jute.maxbuffer}, 1 MiB by default.
     */
    static final int MAX_TOPIC_PARTITIONS = 500;
    /** Column sizes are added up again after so many bytes of payload. */
    private static final long MEASURE_EVERY_BYTES = 1 << 20;

    private final BlockBuilder rows;
    private final VirtualColumns virtuals;
    private final BlockTrace trace;
    private final BlockLimits limits;
    private final long openedNs;
    private final Map<TopicPartition, PartitionTally> tallies = new LinkedHashMap<>();
    /** Runs of rows of one topic partition, three ints each: index of the tally, first row, end row. */
    private int[] runs = new int[48];
    private int runCount;
    /** By the number of their run, which has no rows in the builders. */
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

    /** Both builders are empty, and in use until {@link #close}. */
    OpenBlock(BlockBuilder rows, VirtualColumns virtuals, BlockTrace trace, BlockLimits limits, long nowNs) {
        this.trace = trace;
        this.rows = rows;
        this.virtuals = virtuals;
        this.limits = limits;
        this.openedNs = nowNs;
    }

    /** Whether messages of this topic partition may be added; if not, the block is full. */
    boolean admits(OwnedPartition partition) {
        isCrowded |= tallies.size() >= MAX_TOPIC_PARTITIONS && !tallies.containsKey(partition.topicPartition());
        return !isCrowded;
    }

    /** The following messages are of this topic partition, beginning at its read offset. */
    void enter(OwnedPartition partition) {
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
     * Adds a message.
     *
     * @throws UserException it is broken; the block is as before
     * @throws DecoderUnavailableException it cannot be decoded now; the block is as before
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

    /** Whether these messages of the entered topic partition can be added as they are. */
    boolean takes(DecodedSlice slice) {
        return slice.first().offset() >= entered().endOffsetExclusive() && slice.rows().rowCount() <= rowsLeft()
                && !isTraced();
    }

    /** Adds messages that it {@link #takes}. */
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

    /** Adds a broken message as one row of defaults with its text: stream mode. */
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

    /** Passes over a broken message. */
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

    /** Offsets of the entered topic partition up to here hold no further message: compacted, aborted, control records. */
    void passTo(long nextOffset, int leaderEpoch) {
        PartitionTally tally = entered();
        if (nextOffset > tally.endOffsetExclusive()) {
            tally.readTo(nextOffset, leaderEpoch);
        }
    }

    /** Cut by rows, bytes or topic partitions: no further message may be added. */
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

    /** Roughly: the last messages count with their payload. */
    long sizeBytes() {
        return measuredBytes + unmeasuredBytes + decodedBytes + trace.sizeBytes();
    }

    /** There is no memory for more: it is full as it is. */
    void fillUp() {
        isCrowded = true;
    }

    /** Cut by age. */
    boolean isDue(long nowNs) {
        return dueInNs(nowNs) <= 0;
    }

    /** Since it was opened. */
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

    /** Broken messages passed over in this block. */
    int brokenCount() {
        return brokenCount;
    }

    /**
     * Ends the block, copying it out of the builders; every ledger it advances must be held and stand where the block begins.
     *
     * @param memory becomes the closed block's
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
                withDecoded(unknownFields));
    }

    /** Those of the builders come first: only they can have the types of new columns. */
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

    /** Shares nothing with the builders, since some piece is not theirs. */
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

    /** The numbers of their runs that have rows. */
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
