package io.millrace.database.table.index;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.store.StoredPart;
import io.millrace.values.allowance.Allowance;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One index in one scan. It holds only the summary that was last asked for. Owned by the query's thread. */
final class IndexCursor<S> {

    private final SkipIndex index;
    private final IndexType<S> type;
    private final IndexedExpressions indexed;

    private @Nullable PartId part;
    private Optional<IndexDirectory.Listed> listed = Optional.empty();
    private int number;
    private Optional<S> summary = Optional.empty();
    /** What the probes said about that summary. */
    private final IdentityHashMap<Predicate<S>, Boolean> answers = new IdentityHashMap<>();

    IndexCursor(SkipIndex index, IndexType<S> type, IndexedExpressions indexed) {
        this.index = index;
        this.type = type;
        this.indexed = indexed;
    }

    SkipIndex index() {
        return index;
    }

    Optional<GranuleCheck> test(Goal goal) {
        return type.probe(goal, indexed).map(probe -> (stored, granule) -> {
            moveTo(stored, granule / index.granularity());
            return answers.computeIfAbsent(probe, _ -> summary.map(probe::test).orElse(true));
        });
    }

    private void moveTo(StoredPart stored, int wanted) {
        if (!stored.partId().equals(part)) {
            part = stored.partId();
            listed = stored.readIndexes().find(index);
            number = -1;
        }
        if (wanted != number) {
            indexed.context().checkRunning();
            number = wanted;
            answers.clear();
            summary = listed
                    .flatMap(place -> Allowance.leaving(_ -> 0, () -> decode(stored.readSummary(place, wanted))));
        }
    }

    private Optional<S> decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return in.u8() == SkipIndex.UNKNOWN ? Optional.empty() : Optional.of(type.read(in));
    }
}
