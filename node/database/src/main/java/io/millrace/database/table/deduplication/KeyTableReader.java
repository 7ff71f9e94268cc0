package io.millrace.database.table.deduplication;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.merge.JoinedRanges;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads this node's replica of a key table, which stores the keys that a Kafka table has seen and the offsets of the rows that it has
 * dropped as duplicates. Thread-safe.
 */
public final class KeyTableReader {
    /**
     * How long a call waits for the replica to catch up or to get a part. It is short, because the caller retries and shows the reason
     * meanwhile.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * Only unmerged parts below this size count as a backlog of merges, for which consumers are slowed down. A consumer that commits early,
     * because it has caught up, makes no larger part. And larger parts may never be merged, since the table of deduplication keys keeps its
     * parts small so that they can expire whole.
     */
    private static final long SMALL_PART_BYTES = 1 << 20;
    private static final int MOST_UNMERGED_PARTS = 200;

    private final QualifiedName name;
    private final TableReplica replica;
    private final StreamIndexes known;

    public KeyTableReader(QualifiedName name, TableReplica replica, StreamIndexes known) {
        this.name = name;
        this.replica = replica;
        this.known = known;
    }

    public QualifiedName name() {
        return name;
    }

    TableReplica replica() {
        return replica;
    }

    StreamIndexes indexes() {
        return known;
    }

    /**
     * Returns how long a consumer that has caught up with its topic should wait between commits. Each commit adds a small part to the table
     * of deduplication keys, and the delay lets the merges of those parts keep up.
     */
    public FlushDelay flushDelay() {
        long count = replica.storage()
                .index()
                .inPartition(KeyTableRows.KEYS)
                .stream()
                .filter(part -> part.fact().level() == 0 && part.fact().sizeBytes() < SMALL_PART_BYTES)
                .count();
        return FlushDelay.ofQueue(Math.max(1, (int) count), MOST_UNMERGED_PARTS,
                "the merges of " + name + " are behind");
    }

    /**
     * Waits until this node's replica of the table of deduplication keys has applied the table's replication log to its current end. The
     * replica then knows of every block of messages that was committed up to the consumer offsets which this node last read from ZooKeeper
     * or wrote there.
     *
     * @throws RetriableException if the replica has not caught up in time
     */
    void catchUp() {
        try {
            if (!replica.awaitApplied(replica.changes().endOfLog(), replica.deadline(TIMEOUT))) {
                throw new RetriableException("this node has not applied the whole log of " + name + " yet");
            }
        } catch (TableGoneException e) {
            throw new RetriableException("table " + name + " has no log now: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the data parts that this node lacks in one partition of the table of deduplication keys, as far as they may have rows for the
     * Kafka topic partition of {@code range} below {@code endOffsetExclusive}.
     */
    List<PartFact> missing(String partition, SourceRange range, long endOffsetExclusive) {
        return replica.storage()
                .index()
                .uncovered()
                .stream()
                .filter(part -> part.tablePartition().equals(partition))
                .filter(part -> part.sourceRanges().isEmpty() || part.sourceRanges().size() >= JoinedRanges.MAX_RANGES
                        || part.sourceRanges()
                                .stream()
                                .anyMatch(its -> isSamePartition(its, range) && its.firstOffset() < endOffsetExclusive))
                .toList();
    }

    static boolean isSamePartition(SourceRange one, SourceRange other) {
        return one.topicPartition() == other.topicPartition() && one.topic().equals(other.topic());
    }

    /**
     * Takes a snapshot of the table of deduplication keys, at a moment when this node has every part of the given table partition that may
     * have rows for the range's topic partition below {@code endOffsetExclusive}. The caller must close the snapshot.
     *
     * @throws RetriableException if a part is still missing after a short wait, or the table is closed
     */
    PartSnapshot completeSnapshot(String partition, SourceRange range, long endOffsetExclusive) {
        Deadline deadline = replica.deadline(TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        PartIndex index = replica.storage().index();
        while (true) {
            long changeCount = index.changeCount();
            try (PartSnapshot parts = replica.storage().snapshot()) {
                List<PartFact> missing = missing(partition, range, endOffsetExclusive);
                if (replica.view().phase().isOver()) {
                    throw new RetriableException("table " + name + " is closed");
                }
                if (missing.isEmpty() && index.changeCount() == changeCount) {
                    return parts.share();
                }
                if (!missing.isEmpty() && !retry.pause(deadline)) {
                    throw waitingFor(missing.getFirst());
                }
            }
        }
    }

    RetriableException waitingFor(PartFact part) {
        return new RetriableException("repeats cannot be told without part " + part.name() + " of " + name
                + ", which this node does not have yet. See system.replication_queue");
    }

    /**
     * Returns where the stored deduplication rows of one topic partition lie: one {@link StreamSpan} for each granule (group of adjacent
     * rows) that has such rows below {@code endOffsetExclusive}.
     *
     * @param stream the number under which the topic partition's rows are stored
     */
    Stream<StreamSpan> spans(PartSnapshot parts, long stream, long endOffsetExclusive) {
        return parts.parts()
                .stream()
                .flatMap(part -> known.spansOf(part.stored(), stream).stream())
                .filter(span -> span.firstOffset() < endOffsetExclusive);
    }

    /**
     * Reads the stored deduplication rows of one topic partition below {@code endOffsetExclusive}, and passes them to {@code out}, one
     * granule (group of adjacent rows) at a time.
     *
     * @param stream the number under which the rows are stored. The keys and the records of dropped rows have different numbers, so there
     *     is no need to choose a table partition
     * @param isWanted gets the range of offsets in each granule, and says whether to read that granule
     */
    void read(PartSnapshot parts, long stream, long endOffsetExclusive, Predicate<StreamSpan> isWanted,
            Consumer<SpanRows> out) {
        for (VisiblePart part : parts.parts()) {
            List<StreamSpan> spans = known.spansOf(part.stored(), stream)
                    .stream()
                    .filter(span -> span.firstOffset() < endOffsetExclusive && isWanted.test(span))
                    .toList();
            if (!spans.isEmpty()) {
                PartReader reader = part.stored().newOnePassReader();
                spans.forEach(span -> out.accept(new SpanRows(reader, span, endOffsetExclusive)));
            }
        }
    }

    /**
     * Returns the names of the virtual columns that identify a row's Kafka message: topic, partition, offset and timestamp. A block must
     * have them for {@link #recordedRepeats} to tell which of its rows consumers dropped as duplicates when they last read them.
     */
    public static List<String> placeColumns() {
        return MessageRuns.COLUMNS;
    }

    /**
     * Returns the positions of the rows that consumers dropped as duplicates, in a block of messages that is being read from Kafka again.
     *
     * @param ranges the offsets of the block, one range for each of its topic partitions
     * @throws RetriableException if this node does not have all records of dropped rows yet
     */
    public BitSet recordedRepeats(Block rows, List<SourceRange> ranges) {
        catchUp();
        BitSet repeats = new BitSet();
        for (MessageRuns.Run run : MessageRuns.of(rows, ranges)) {
            long end = run.offsets().valueAt(run.rowCount() - 1) + 1;
            try (PartSnapshot parts = completeSnapshot(KeyTableRows.REPEATS, run.range(), end)) {
                recordsIn(parts, run).repeats().stream().forEach(row -> repeats.set(run.firstRow() + row));
            }
        }
        return repeats;
    }

    /**
     * Returns the stored records of which of these rows, all of one topic partition, were dropped as duplicates. There are records only if
     * the messages were read before, as after a seek. The caller is a consumer whose node has applied all blocks up to the committed offset
     * of that topic partition.
     *
     * @throws RetriableException if the messages were read before, and this node lacks a part with records of that time
     */
    RepeatRecords recordsOf(MessageRuns.Run run) {
        SourceRange range = run.range();
        boolean lacksSome = missing(KeyTableRows.REPEATS, range, range.endOffsetExclusive()).stream()
                .flatMap(part -> part.sourceRanges().stream())
                .anyMatch(its -> isSamePartition(its, range) && its.endOffsetExclusive() > range.firstOffset());
        try (PartSnapshot parts = lacksSome ? completeSnapshot(KeyTableRows.REPEATS, range, range.endOffsetExclusive())
                : replica.storage().snapshot()) {
            return recordsIn(parts, run);
        }
    }

    RepeatRecords recordsIn(PartSnapshot parts, MessageRuns.Run run) {
        RepeatRecords records = new RepeatRecords(run);
        try (PartSnapshot ofRepeats = parts.only(part -> part.fact().tablePartition().equals(KeyTableRows.REPEATS))) {
            read(ofRepeats, KeyTableRows.streamOfRepeats(run.range()), run.offsets().valueAt(run.rowCount() - 1) + 1,
                    span -> span.lastOffset() >= run.offsets().valueAt(0), records::add);
        }
        return records;
    }
}
