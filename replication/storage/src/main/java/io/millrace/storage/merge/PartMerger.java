package io.millrace.storage.merge;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.store.MergeNotes;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.store.StreamedPart;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes one prepared part of several parts. Used once, by one thread, which does all the work of a merge. */
public final class PartMerger {
    /** A piece may be a view that keeps a whole block in memory, so more than these are copied into one. */
    private static final int MAX_PIECES = 16;

    private final MergeRecipe recipe;
    private final Allowance allowance;
    private final MergeProgress progress;
    private final Runnable checkpoint;
    /** The rows of the next granule of the result. */
    private final List<KeyedBlock> pending = new ArrayList<>();
    /** What the last granule has left of a block. */
    private @Nullable KeyedBlock rest;
    private long pendingBytes;
    private long heldBytes;

    /**
     * @param allowance  is asked for the memory as the merge goes; cancelling it ends the merge
     * @param checkpoint runs between granules, outside of the store; it may pause the merge, or end it by throwing
     */
    public PartMerger(MergeRecipe recipe, Allowance allowance, MergeProgress progress, Runnable checkpoint) {
        this.recipe = recipe;
        this.allowance = allowance;
        this.progress = progress;
        this.checkpoint = checkpoint;
    }

    /**
     * Merges and records the result as prepared under {@code token}. Its fact has its level and block numbers. A failure leaves
     * nothing behind.
     *
     * @param place   where to upload the result; an object that a failure leaves there is needed by nobody
     * @param sources neighbours in block order, at least one; the caller holds a reference to each
     * @return one reference to the result; empty when the rule left no row
     * @throws RetriableException  when the disk is full or fails, the store closes, or a source is newer than the recipe
     * @throws CorruptionException when a source is damaged
     * @throws UserException       when the allowance is exceeded or cancelled, or an expression of the table fails
     */
    public Optional<StoredPart> merge(PartStore store, String token, PartId resultId, Optional<ColdPlace> place,
            List<VisiblePart> sources) {
        try (Preparation preparation = store.begin(token, place)) {
            write(preparation, resultId, sources);
            return preparation.ingest().stream().findFirst();
        }
    }

    /** As {@link #merge}, but only writes the file: the caller ingests the preparation. */
    public Optional<PartFact> write(Preparation preparation, PartId resultId, List<VisiblePart> sources) {
        progress.writes(resultId, recipe.layout().columns().size());
        try (StreamedPart result = preparation.stream(specOf(resultId, sources))) {
            return allowance.during(() -> copy(sources, result));
        } finally {
            hold(-heldBytes);
        }
    }

    /**
     * Writes all these rows as a part that has no block number yet. No rule is applied. The caller ingests the preparation.
     *
     * @param pool shares the work
     */
    public PartFact writeNew(Preparation preparation, PartSpec spec, List<SortedRows> sources, ThreadPool pool) {
        try (StreamedPart result = preparation.stream(spec)) {
            return allowance.during(() -> {
                List<SortedRows> counted = sources.stream()
                        .<SortedRows> map(rows -> new CountedRows(rows, new MergeNotes()))
                        .toList();
                if (pool.threadCount() == 0) {
                    cut(MergedRows.of(counted), granule -> append(granule, result));
                } else {
                    PooledMerge merge = new PooledMerge(new MergedRows(counted), granule -> append(granule, result),
                            pool, allowance, progress);
                    cut(merge, merge::write);
                    merge.flush();
                }
                return result.finish(PartFact.OWN_LOG_INDEX, PartFact.OWN_LOG_INDEX, this::check);
            });
        } finally {
            hold(-heldBytes);
        }
    }

    private PartSpec specOf(PartId resultId, List<VisiblePart> sources) {
        int level = 0;
        List<SourceRange> ranges = new ArrayList<>();
        for (VisiblePart source : sources) {
            if (source.fact().schemaVersion() > recipe.layout().schemaVersion()) {
                throw new RetriableException("part " + source.name() + " has schema version "
                        + source.fact().schemaVersion() + ", this node still has " + recipe.layout().schemaVersion());
            }
            level = Math.max(level, source.fact().level() + 1);
            ranges.addAll(source.fact().sourceRanges());
        }
        PartManifest first = sources.getFirst().manifest();
        return new PartSpec(resultId, first.tableId(), first.tablePartition(), recipe.layout(), level,
                JoinedRanges.of(ranges));
    }

    private Optional<PartFact> copy(List<VisiblePart> sources, StreamedPart result) {
        SortedRows rows = recipe.rule()
                .apply(MergedRows
                        .of(sources.stream().map(part -> read(part, sources.size())).toList()));
        cut(rows, granule -> append(granule, result));
        if (result.rowCount() == 0) {
            return Optional.empty();
        }
        return Optional.of(
                result.finish(sources.getFirst().fact().minBlock(), sources.getLast().fact().maxBlock(), this::check));
    }

    /** A single part keeps its order whatever it is, so that its rows can always be deleted. */
    private SortedRows read(VisiblePart part, int sourceCount) {
        SortedRows rows = new CountedRows(recipe.read(part), part.stored().mergeNotes());
        return sourceCount == 1 ? rows : new OrderCheck(part, rows);
    }

    private void cut(SortedRows rows, Consumer<KeyedBlock> granules) {
        while (gather(rows)) {
            granules.accept(pending.getFirst());
        }
    }

    private void append(KeyedBlock granule, StreamedPart result) {
        result.addGranule(granule.block(), granule.key());
        progress.wrote(granule.rowCount(), granule.block().sizeBytes());
    }

    /** Makes the next granule the only pending block. False at the end. */
    private boolean gather(SortedRows rows) {
        pending.clear();
        resizePending(0);
        int rowCount = 0;
        while (rowCount < PartLayout.GRANULE_ROWS) {
            KeyedBlock block = rest == null ? rows.next() : rest;
            if (block == null) {
                break;
            }
            check();
            int taken = Math.min(block.rowCount(), PartLayout.GRANULE_ROWS - rowCount);
            rest = taken < block.rowCount() ? block.slice(taken, block.rowCount()) : null;
            if (taken > 0) {
                pending.add(block.slice(0, taken));
                resizePending(pendingBytes + pending.getLast().block().sizeBytes());
                rowCount += taken;
            }
            if (pending.size() == MAX_PIECES) {
                joinPending();
            }
        }
        if (rowCount > 0) {
            joinPending();
        }
        return rowCount > 0;
    }

    private void joinPending() {
        check();
        KeyedBlock joined = KeyedBlock.concat(pending);
        pending.clear();
        pending.add(joined);
        resizePending(joined.block().sizeBytes());
    }

    private void resizePending(long sizeBytes) {
        hold(sizeBytes - pendingBytes);
        pendingBytes = sizeBytes;
    }

    private void hold(long moreBytes) {
        allowance.hold(moreBytes);
        heldBytes += moreBytes;
        progress.holds(heldBytes);
    }

    private void check() {
        checkpoint.run();
        allowance.nextBatch();
    }

    /** A source whose latest block counts as held. */
    private final class CountedRows implements SortedRows {
        private final SortedRows source;
        private final MergeNotes notes;
        private long blockBytes;

        CountedRows(SortedRows source, MergeNotes notes) {
            this.notes = notes;
            this.source = source;
        }

        @Override
        public @Nullable KeyedBlock next() {
            check();
            KeyedBlock next = source.next();
            long sizeBytes = next == null ? 0 : next.block().sizeBytes();
            notes.noteGranule(sizeBytes);
            hold(sizeBytes - blockBytes);
            blockBytes = sizeBytes;
            progress.read(next == null ? 0 : next.rowCount(), sizeBytes);
            return next;
        }
    }
}
