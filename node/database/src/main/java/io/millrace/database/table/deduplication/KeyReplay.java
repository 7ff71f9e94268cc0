package io.millrace.database.table.deduplication;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Block;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Recomputes a lost data part of a key table, which stores the keys that deduplication has seen and the offsets of the rows that it has
 * dropped. The part's Kafka messages are read and deduplicated again. A merged part is recomputed one original block at a time, and none of
 * the blocks is in the table before the last is done. So the keys of the finished blocks are remembered here, to deduplicate the later
 * ones. Thread-safe; the monitor guards the remembered keys.
 */
public final class KeyReplay {
    /**
     * The most memory for deduplication keys that have been recomputed from Kafka during a repair, and are not stored yet. It is several
     * times the size of the largest merged part that a table of such keys has.
     */
    private static final long MOST_REMEMBERED_BYTES = 128 << 20;

    private final Deque<Replayed> replayed = new ArrayDeque<>();

    private record Replayed(UUID table, long stream, long endOffsetExclusive, PassedKeys rows, long sizeBytes) {}

    /**
     * Deduplicates a block of messages that was read from Kafka again, to recompute a lost part of the table of seen keys. That gives up to
     * two sets of rows: the keys of the kept rows, and the records of the dropped rows. Each set is offered to {@code taker} until it
     * accepts one as the lost data. Returns whether it did.
     *
     * @param messages the block's rows, ordered by topic, topic partition and offset, as in a {@link SourceBlock}
     * @throws RetriableException if no rows were accepted, and a part with earlier keys was missing too, which may be the reason
     */
    public boolean offer(Deduplicator source, Block messages, List<SourceRange> ranges, Predicate<Block> taker) {
        KeyTableReader table = source.table();
        // This is asked first, because another repair may bring the part after the rows were computed without it.
        Optional<PartFact> missingAtFirst = missingEarlierPart(table, ranges);
        StringColumn keys = source.key().apply(messages);
        KeyTableRows rows = KeyTableRows
                .of(MessageRuns.of(messages, ranges).stream().map(run -> decide(source, run, keys)).toList(),
                        source.key().identity(), run -> {
                            try (PartSnapshot parts = table.replica().storage().snapshot()) {
                                return table.recordsIn(parts, run);
                            }
                        });
        if (rows.blocks().stream().anyMatch(taker)) {
            remember(source, rows);
            return true;
        }
        Optional<PartFact> missing = missingAtFirst.or(() -> missingEarlierPart(table, ranges));
        if (missing.isPresent()) {
            throw table.waitingFor(missing.get());
        }
        return false;
    }

    private static Optional<PartFact> missingEarlierPart(KeyTableReader table, List<SourceRange> ranges) {
        return ranges.stream()
                .flatMap(range -> table.missing(KeyTableRows.KEYS, range, range.firstOffset())
                        .stream()
                        .filter(part -> hasKeysBefore(part, range)))
                .findFirst();
    }

    private static boolean hasKeysBefore(PartFact part, SourceRange range) {
        return part.sourceRanges()
                .stream()
                .anyMatch(its -> KeyTableReader.isSamePartition(its, range)
                        && its.endOffsetExclusive() <= range.firstOffset());
    }

    private KeyTableRows.Decided decide(Deduplicator source, MessageRuns.Run run, StringColumn keys) {
        TableReplica replica = source.table().replica();
        SourceRange range = run.range();
        long stream = source.streamOf(range);
        RepeatSearch search = new RepeatSearch(run, keys, source.window().toMillis());
        try (PartSnapshot parts = replica.storage().snapshot()) {
            source.table().read(parts, stream, range.firstOffset(), _ -> true, search::show);
        }
        remembered().stream()
                .filter(each -> each.table().equals(replica.tableId()) && each.stream() == stream
                        && each.endOffsetExclusive() <= range.firstOffset())
                .forEach(each -> search.show(each.rows()));
        return search.decide();
    }

    private synchronized List<Replayed> remembered() {
        return List.copyOf(replayed);
    }

    private synchronized void remember(Deduplicator source, KeyTableRows more) {
        long shareBytes = more.blocks().getFirst().sizeBytes() / more.passed().size();
        more.passed()
                .forEach((range, rows) -> replayed
                        .add(new Replayed(source.table().replica().tableId(), source.streamOf(range),
                                range.endOffsetExclusive(), rows, shareBytes)));
        long sizeBytes = replayed.stream().mapToLong(Replayed::sizeBytes).sum();
        while (sizeBytes > Math.min(MOST_REMEMBERED_BYTES, Runtime.getRuntime().maxMemory() / 8)) {
            sizeBytes -= replayed.removeFirst().sizeBytes();
        }
    }
}
