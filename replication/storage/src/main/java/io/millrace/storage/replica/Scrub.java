package io.millrace.storage.replica;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all parts again and again, slowly, and compares them with their checksums, so that a damaged one is found and replaced
 * while other replicas still have it. Of a cold part it reads only the tail that is kept here. Owned by the thread {@code scrub}.
 */
public final class Scrub implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);

    private final Replicas replicas;
    private final ReplicaContext context;
    private final ScrubLimits limits;
    private final Loop loop;
    /** The part that was checked last; null at the beginning of a pass. */
    private @Nullable PartId last;

    public Scrub(Replicas replicas, ReplicaContext context, ScrubLimits limits) {
        this.replicas = replicas;
        this.context = context;
        this.limits = limits;
        this.loop = context.loops()
                .create(LoopSpec.of("scrub", "checking parts", OnFailure.STOP_NODE, limits.interval()),
                        this::checkSome)
                .start();
    }

    /** The parts after the last one, until the round's bytes are read or a pass is done. */
    private void checkSome(Loop running) {
        NavigableSet<PartId> parts = new TreeSet<>();
        for (TableReplica replica : replicas.all()) {
            try (PartSnapshot snapshot = replica.storage().snapshot()) {
                snapshot.parts().stream().map(VisiblePart::partId).forEach(parts::add);
            } catch (RetriableException e) {
                LOG.debug("Table {} is closing", replica.path(), e);
            }
        }
        PartId from = last;
        long left = limits.byteCount();
        for (PartId part : parts) {
            if (from != null && part.compareTo(from) <= 0) {
                continue;
            }
            if (left <= 0 || running.isStopping()) {
                return;
            }
            left -= check(part);
            last = part;
        }
        last = null;
        try {
            context.store().deletion().clearQuarantine();
        } catch (RetriableException e) {
            LOG.warn("Quarantined files that no table needs stay for now: {}", e.getMessage());
        }
    }

    private long check(PartId part) {
        Optional<StoredPart> here = context.store().retain(part);
        if (here.isEmpty()) {
            return 0;
        }
        try {
            if (here.get().fact().isCold()) {
                return context.store().coldParts().verifyTail(here.get());
            }
            here.get().verifyFile();
        } catch (CorruptionException e) {
            LOG.debug("Part {} is damaged, which has been told to its table", part, e);
        } catch (RetriableException e) {
            LOG.warn("Part {} cannot be checked now: {}", part, e.getMessage());
        } finally {
            here.get().release();
        }
        return here.get().fact().isCold() ? 0 : here.get().sizeBytes();
    }

    @Override
    public void close() {
        loop.close();
    }
}
