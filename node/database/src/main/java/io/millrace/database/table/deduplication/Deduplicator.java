package io.millrace.database.table.deduplication;

import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PoisonSearch;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides which rows in the blocks of one Kafka table are repeats. A row is a repeat if an earlier row of its topic partition had the same
 * key, was kept, and has a timestamp less than {@code window} away. The class is thread-safe, but the blocks of one topic partition must
 * come one after the other.
 */
public record Deduplicator(KeyExpression key, Duration window, KeyTableReader table) {
    /**
     * Limits how many stored deduplication keys are loaded into the in-memory index while one block of messages is processed, so that no
     * block waits for all of them. The limit is the row count of the table of keys divided by this number, and at least
     * {@link #LEAST_LOADED_KEYS}.
     */
    private static final int LOADED_ONE_IN = 6;
    private static final long LEAST_LOADED_KEYS = 4_000_000;

    /**
     * The result of deduplicating one block of rows from Kafka. A repeat is a row that is dropped because its key was seen before.
     *
     * @param passed the block without its repeats, which is what the views get
     * @param keyRows the rows for the table that stores the seen keys and the dropped rows' offsets; they must be in the same commit as the
     *     block
     * @param repeatedMessages for each range of offsets, the number of messages whose rows were all repeats
     * @param onVisible must be called once the block is committed and this node has applied it. It adds the block's keys to the index in
     *     memory
     */
    public record Decided(SourceBlock passed, List<Block> keyRows, Map<SourceRange, Long> repeatedMessages,
            Runnable onVisible) {}

    /**
     * Returns the columns of the Kafka table that deduplication reads: those that the key is computed from, and virtual columns such as the
     * offset and the timestamp.
     */
    public Set<String> requiredColumns() {
        return key.requiredColumns();
    }

    /**
     * Computes the deduplication key of each row of a block, and finds the rows to drop: those whose key an earlier, kept row of the same
     * topic partition had within the time window (steps 1 to 3 in {@code package-info}). Nothing is stored yet.
     *
     * @throws RetriableException if this node does not have all earlier keys yet
     * @throws PoisonException if the key's expression fails on a message
     */
    public Decided decide(SourceBlock source) {
        StringColumn keys = keysOf(source);
        List<MessageRuns.Run> runs = MessageRuns.of(source.block(), source.ranges());
        Map<SourceRange, LedgerAdvance> advances = new HashMap<>();
        for (int i = 0; i < source.ranges().size(); i++) {
            advances.put(source.ranges().get(i), source.advances().get(i));
        }
        AtomicLong budget = new AtomicLong(
                Math.max(LEAST_LOADED_KEYS, table.replica().storage().index().totals().rowCount() / LOADED_ONE_IN));
        List<KeyTableRows.Decided> decided = table.indexes()
                .pool()
                .map(runs.size(), i -> decide(runs.get(i), keys,
                        Objects.requireNonNull(advances.get(runs.get(i).range())), budget));
        BitSet repeats = new BitSet();
        Map<SourceRange, Long> repeatedMessages = new HashMap<>();
        for (KeyTableRows.Decided each : decided) {
            each.repeats().stream().forEach(row -> repeats.set(each.run().firstRow() + row));
            repeatedMessages.put(each.run().range(), each.run().messagesWithin(each.repeats()));
        }
        KeyTableRows rows = KeyTableRows.of(decided, key.identity(), table::recordsOf);
        Map<SourceRange, PassedKeys> passed = rows.passed();
        return new Decided(source.without(repeats, rows.blocks().stream().mapToLong(Block::sizeBytes).sum()),
                rows.blocks(), repeatedMessages,
                () -> table.indexes()
                        .pool()
                        .forEach(List.copyOf(advances.entrySet()),
                                each -> committed(each.getKey(), each.getValue(),
                                        Optional.ofNullable(passed.get(each.getKey())))));
    }

    private KeyTableRows.Decided decide(MessageRuns.Run run, StringColumn keys, LedgerAdvance advance,
            AtomicLong budget) {
        RepeatSearch search = new RepeatSearch(run, keys, window.toMillis());
        StreamIndex.Position ledger = new StreamIndex.Position(run.range().firstOffset(), advance.consumedBefore());
        table.indexes().use(idOf(run.range()), index -> index.showEarlier(search, run, ledger, table, budget));
        // Step 3: the search has now seen the earlier keys, so it can tell which rows are duplicates.
        return search.decide();
    }

    /**
     * Adds the deduplication keys of a committed range of offsets to the in-memory index of its topic partition, so that later blocks find
     * them (step 4 in {@code package-info}).
     */
    private void committed(SourceRange range, LedgerAdvance advance, Optional<PassedKeys> rows) {
        table.indexes()
                .use(idOf(range),
                        index -> index.committed(rows,
                                new StreamIndex.Position(range.firstOffset(), advance.consumedBefore()),
                                new StreamIndex.Position(range.endOffsetExclusive(),
                                        advance.next().counters().consumed())));
    }

    private StreamIndexes.Id idOf(SourceRange range) {
        return new StreamIndexes.Id(table.replica().tableId(), streamOf(range), window.toMillis());
    }

    long streamOf(SourceRange range) {
        return KeyTableRows.streamOfKeys(range, key.identity());
    }

    private StringColumn keysOf(SourceBlock source) {
        try {
            return key.apply(source.block());
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            if (!source.trace().isOn()) {
                throw new PoisonException(e);
            }
            check(source.block(), source.trace().messages());
            throw e;
        }
    }

    /**
     * Checks that the deduplication key of each message can be computed. Otherwise nobody can tell whether the message is a duplicate, so
     * its topic partition waits at it.
     *
     * @throws PoisonException names the first such message of each topic partition
     */
    public void check(Block rows, List<KeptMessage> messages) {
        var _ = new PoisonSearch(rows, messages, () -> false).run(List.of(new PoisonSearch.Trial() {
            @Override
            public boolean tryAll(Block some) {
                return failureOn(some).isEmpty();
            }

            @Override
            public List<Rejection> tryOne(KeptMessage message, Block its) {
                return failureOn(its).stream()
                        .map(e -> Rejection.of(message, List.of(DeduplicationSettings.KEY), e, ErrorPolicy.STOP))
                        .toList();
            }
        }));
    }

    private Optional<UserException> failureOn(Block rows) {
        try {
            var _ = key.apply(rows);
            return Optional.empty();
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            return Optional.of(e.withDetail(": while computing " + DeduplicationSettings.KEY));
        }
    }
}
