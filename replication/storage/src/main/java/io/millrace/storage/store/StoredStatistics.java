package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored statistics of parts. They only save work: a part without them is opened by its manifest. So they are written without a sync,
 * and a failure to write is no error. For any thread.
 */
final class StoredStatistics {
    private static final Logger LOG = LoggerFactory.getLogger(StoredStatistics.class);

    private final PartStore store;
    private final MetaSpace space;
    /** What the start has read, until its table is opened. */
    private final Map<PartId, byte[]> unopened = new ConcurrentHashMap<>();

    StoredStatistics(PartStore store) {
        this.store = store;
        this.space = store.space("statistics");
    }

    /** Empty also if they cannot be read. */
    Optional<PartStatistics> find(PartId part) {
        try {
            return Optional.ofNullable(unopened.remove(part))
                    .or(() -> Optional.ofNullable(space.get(part.toString())))
                    .map(PartStatistics::decode);
        } catch (CorruptionException e) {
            LOG.warn("The statistics of part {} are made again: {}", part, e.getMessage());
            return Optional.empty();
        }
    }

    void put(PartId part, PartStatistics statistics) {
        write(new StoreBatch().put(space, part.toString(), statistics.encode()));
    }

    void delete(List<PartId> parts) {
        StoreBatch batch = new StoreBatch();
        parts.forEach(part -> batch.delete(space, part.toString()));
        write(batch);
    }

    /** Deletes the others. Meant for startup. */
    void keepOnly(Predicate<PartId> isHere) {
        List<PartId> gone = new ArrayList<>();
        space.forEach("", (name, bytes) -> {
            PartId part = PartId.parse(name);
            if (isHere.test(part)) {
                unopened.put(part, bytes);
            } else {
                gone.add(part);
            }
        });
        delete(gone);
    }

    private void write(StoreBatch batch) {
        try {
            if (store.hasSecondLayout() && !batch.isEmpty()) {
                store.commitUnsynced(batch);
            }
        } catch (RetriableException e) {
            LOG.debug("Statistics of parts stay as they are until the next start", e);
        }
    }
}
