package io.millrace.storage.load;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeProgress;
import io.millrace.storage.merge.PartMerger;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Step 2: makes prepared parts of some saved parts. One thread runs {@link #prepare}; after it, another may own the batch. */
final class PartBatch {
    /** Errors that do not show that a mutation fails on the rows. */
    private static final Set<ErrorCode> NOT_OF_THE_ROWS = Set.of(ErrorCode.MEMORY_LIMIT_EXCEEDED,
            ErrorCode.TIMEOUT_EXCEEDED, ErrorCode.QUERY_WAS_CANCELLED, ErrorCode.ABORTED);

    private final ReplicaContext context;
    private final LoadTarget target;
    private final List<SavedPart> saved;
    private final Optional<ColdPlace> place;
    private final AtomicLong readBytes;
    private final String token;
    private final List<PartId> prepared = new ArrayList<>();
    private final List<PartFact> results = new ArrayList<>();
    private final Map<Long, String> notices = new LinkedHashMap<>();

    /**
     * @param place     where to upload the parts; empty for the local disk
     * @param readBytes gets the bytes as they are read
     */
    PartBatch(ReplicaContext context, LoadTarget target, List<SavedPart> saved, Optional<ColdPlace> place,
            AtomicLong readBytes) {
        this.context = context;
        this.target = target;
        this.saved = List.copyOf(saved);
        this.place = place;
        this.readBytes = readBytes;
        this.token = context.partIds().get().toString();
    }

    String token() {
        return token;
    }

    int fileCount() {
        return saved.size();
    }

    /**
     * The local disk space that the batch needs: a file is received whole before its chunks are copied, and a mutation needs scratch space.
     * Uploaded parts pass through one at a time.
     */
    long neededBytes() {
        LongSummaryStatistics sizes = saved.stream().mapToLong(part -> part.fact().sizeBytes()).summaryStatistics();
        return 2 * (place.isPresent() ? sizes.getMax() : sizes.getSum());
    }

    /** The parts to commit, in order. A part of which mutations leave no row has none. */
    List<PartFact> results() {
        return results;
    }

    /** All that it has prepared, also after a failure. */
    List<PartId> prepared() {
        return prepared;
    }

    /** The notices, by the id of the mutation that was left out. */
    Map<Long, String> notices() {
        return notices;
    }

    void prepare(Allowance allowance) {
        context.store().room().refusal(neededBytes(), 0).ifPresent(why -> {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "Cannot restore " + target.name() + ". " + why);
        });
        List<PartFact> copies = new ArrayList<>();
        try (Preparation preparation = context.store().begin(token, place)) {
            saved.forEach(part -> copies.add(copy(part, preparation, allowance)));
            ingest(preparation);
        }
        for (int i = 0; i < saved.size(); i++) {
            SavedPart part = saved.get(i);
            PartFact copy = copies.get(i);
            Optional<PartFact> result = part.pending().isEmpty() ? Optional.of(copy) : mutate(part, copy, allowance);
            result.ifPresent(results::add);
            if (!result.equals(Optional.of(copy))) {
                target.replica().changes().discard(List.of(copy.partId()));
            }
        }
        context.failpoints().reach(LoadFailpoints.AFTER_BATCH);
    }

    private PartFact copy(SavedPart part, Preparation preparation, Allowance allowance) {
        context.failpoints().reach(LoadFailpoints.BEFORE_PART);
        try (InputStream file = counted(part.file().get())) {
            return preparation.copy(specOf(part), part.fact(), file, allowance::checkRunning);
        } catch (UserException e) {
            throw unreadable(part, e.code(), e);
        } catch (CorruptionException e) {
            throw unreadable(part, ErrorCode.CORRUPTED_DATA, e);
        } catch (IOException e) {
            throw unreadable(part, ErrorCode.CANNOT_READ_ALL_DATA, e);
        }
    }

    private UserException unreadable(SavedPart part, ErrorCode code, Exception cause) {
        return new UserException(code,
                "Cannot restore part " + part.fact().name() + " of " + target.name() + ": " + cause.getMessage(),
                cause);
    }

    private InputStream counted(InputStream file) {
        return new FilterInputStream(file) {
            @Override
            public int read(byte[] into, int at, int most) throws IOException {
                int count = super.read(into, at, most);
                readBytes.addAndGet(Math.max(0, count));
                return count;
            }
        };
    }

    /** Level 0, as an added part has. Without offsets: the views that would repair it are not those that made it. */
    private PartSpec specOf(SavedPart part) {
        return new PartSpec(context.partIds().get(), target.replica().tableId(), part.fact().tablePartition(),
                target.recipe().layout(), 0, List.of());
    }

    private void ingest(Preparation preparation) {
        for (StoredPart part : preparation.ingest()) {
            target.replica().storage().adopt(part, token);
            prepared.add(part.partId());
        }
    }

    private Optional<PartFact> mutate(SavedPart part, PartFact copy, Allowance allowance) {
        StoredPart stored = context.store()
                .retain(copy.partId())
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED, "Table " + target.name() + " was closed"));
        try {
            VisiblePart visible = new VisiblePart(stored, copy, "", 0);
            try {
                return rewrite(part, visible, part.pending(), allowance);
            } catch (UserException e) {
                if (NOT_OF_THE_ROWS.contains(e.code())) {
                    throw e;
                }
                return rewrite(part, visible, withoutFailing(part, visible, allowance), allowance);
            }
        } finally {
            stored.release();
        }
    }

    private Optional<PartFact> rewrite(SavedPart part, VisiblePart copy, List<Mutation> mutations,
            Allowance allowance) {
        return allowance.during(() -> {
            if (mutations.isEmpty() || !target.recipe().mutator().changes(copy, mutations, allowance::nextBatch)) {
                return Optional.of(copy.fact());
            }
            return nonEmpty(target.recipe().mutator().read(copy, mutations), allowance).map(rows -> {
                try (Preparation preparation = context.store().begin(token, place)) {
                    PartFact result = new PartMerger(target.recipe(), allowance, new MergeProgress(), () -> {})
                            .writeNew(preparation, specOf(part), List.of(rows), ThreadPool.NONE);
                    ingest(preparation);
                    return result;
                }
            });
        });
    }

    private static Optional<SortedRows> nonEmpty(SortedRows rows, Allowance allowance) {
        KeyedBlock found = rows.next();
        while (found != null && found.rowCount() == 0) {
            allowance.nextBatch();
            found = rows.next();
        }
        return Optional.ofNullable(found).map(first -> new SortedRows() {
            private @Nullable KeyedBlock waiting = first;

            @Override
            public @Nullable KeyedBlock next() {
                KeyedBlock block = waiting;
                waiting = null;
                return block == null ? rows.next() : block;
            }
        });
    }

    /**
     * Leaves out the mutations that fail on this part, as KILL MUTATION would. One that queries were applying without a failure is never
     * left out, because rows would come back.
     */
    private List<Mutation> withoutFailing(SavedPart part, VisiblePart copy, Allowance allowance) {
        List<Mutation> kept = new ArrayList<>();
        for (Mutation mutation : part.pending()) {
            kept.add(mutation);
            try {
                allowance.during(() -> {
                    SortedRows rows = target.recipe().mutator().read(copy, kept);
                    while (rows.next() != null) {
                        allowance.nextBatch();
                    }
                    return rows;
                });
            } catch (UserException e) {
                String what = "Mutation " + mutation.name() + " of " + target.name() + " ("
                        + String.join(", ", mutation.command().texts()) + ") was not finished, and fails on part "
                        + part.fact().name();
                if (NOT_OF_THE_ROWS.contains(e.code())) {
                    throw e;
                }
                if (mutation.failure().isEmpty() && isSeenByQueries(mutation, part.pending())) {
                    throw new UserException(e.code(), what + ": " + e.getMessage()
                            + ". If it reads a dictionary, restore that first", e);
                }
                notices.put(mutation.id(), what + ". Such parts are restored without it. Cause: " + e.getMessage());
                kept.removeLast();
            }
        }
        return kept;
    }

    private static boolean isSeenByQueries(Mutation mutation, List<Mutation> pending) {
        return pending.stream().anyMatch(each -> each.id() >= mutation.id() && each.command().isLightweight());
    }
}
