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

/** Reads this node's replica of a key table. Any thread. */
public final class KeyTableReader {
    /** The timeout is short, because the caller asks again and shows the reason meanwhile. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** An early flush makes no larger part. Larger ones may never be merged, since parts expire whole. */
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

    /** How seldom consumers should flush early, for the merges of this table to keep up. */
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
     * Applies every block that the ledgers had when this node last read or wrote them.
     *
     * @throws RetriableException not yet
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

    /** The parts of one table partition that this node lacks, and that may have rows of the range's topic partition below an offset. */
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
     * The parts at a moment when none was {@link #missing}. Close the result.
     *
     * @throws RetriableException there was no such moment in time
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

    /** Those of a stream that begin below an offset. */
    Stream<StreamSpan> spans(PartSnapshot parts, long stream, long endOffsetExclusive) {
        return parts.parts()
                .stream()
                .flatMap(part -> known.spansOf(part.stored(), stream).stream())
                .filter(span -> span.firstOffset() < endOffsetExclusive);
    }

    /** Hands out the wanted spans of a stream, without the rows from an offset on. A stream is in one table partition only. */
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

    /** The virtual columns that {@link #recordedRepeats} reads. */
    public static List<String> placeColumns() {
        return MessageRuns.COLUMNS;
    }

    /**
     * The rows that consumers have dropped, among those of messages that are read again.
     *
     * @param ranges one for each topic partition of the rows
     * @throws RetriableException this node does not have all of them yet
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
     * For a consumer that has applied all blocks up to its ledger.
     *
     * @throws RetriableException the messages were read before, and this node lacks a part of that time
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
