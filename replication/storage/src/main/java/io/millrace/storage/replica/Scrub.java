package io.millrace.storage.replica;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.storage.store.FileCheck;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all parts again and again, slowly, and compares them with their checksums, so that a damaged one is found and replaced
 * while other replicas still have it. A large file takes many rounds; between them it is neither open nor referenced. Of a cold part it
 * reads only the tail that is kept here. Owned by the thread {@code scrub}.
 */
public final class Scrub implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
    /** The least that is read of a file at once. A smaller one counts as much, so that a round of tiny parts is short too. */
    private static final long LEAST_PART_BYTES = 64 << 10;

    private final Replicas replicas;
    private final ReplicaContext context;
    private final ScrubLimits limits;
    private final Loop loop;
    /** The rest of this pass. Parts that come meanwhile wait for the next. */
    private final Deque<PartId> waiting = new ArrayDeque<>();
    /** Of the first of them; null until it is begun. */
    private @Nullable FileCheck begun;

    public Scrub(Replicas replicas, ReplicaContext context, ScrubLimits limits) {
        this.replicas = replicas;
        this.context = context;
        this.limits = limits;
        this.loop = context.loops()
                .create(LoopSpec.of("scrub", "checking parts", OnFailure.STOP_NODE, limits.interval()),
                        this::checkSome)
                .start();
    }

    /** Goes on until the round's bytes are read or a pass is done. */
    private void checkSome(Loop running) {
        if (waiting.isEmpty()) {
            beginPass();
        }
        for (long left = limits.byteCount(); left > 0 && !waiting.isEmpty() && !running.isStopping();) {
            left -= checkFirst(left);
        }
        if (waiting.isEmpty()) {
            try {
                context.store().deletion().clearQuarantine();
            } catch (RetriableException e) {
                LOG.warn("Quarantined files that no table needs stay for now: {}", e.getMessage());
            }
        }
    }

    /** It begins at another part each time, or a node that is often restarted would never reach the last ones. */
    private void beginPass() {
        NavigableSet<PartId> parts = new TreeSet<>();
        for (TableReplica replica : replicas.all()) {
            try (PartSnapshot snapshot = replica.storage().snapshot()) {
                snapshot.parts().stream().map(VisiblePart::partId).forEach(parts::add);
            } catch (RetriableException e) {
                LOG.debug("Table {} is closing", replica.path(), e);
            }
        }
        PartId first = new PartId(PartRecord.lineageOf(new PartId(context.clock().millis(), 0)), 0);
        waiting.addAll(parts.tailSet(first, true));
        waiting.addAll(parts.headSet(first, false));
    }

    /** Returns the bytes that count for the round. */
    private long checkFirst(long mostBytes) {
        StoredPart part = context.store().retain(waiting.getFirst()).orElse(null);
        FileCheck check = begun == null || !begun.isOf(part) ? null : begun;
        begun = null;
        if (part == null) {
            waiting.removeFirst();
            return 0;
        }
        long readBytes = 0;
        try {
            if (part.fact().isCold()) {
                readBytes = context.store().coldParts().verifyTail(part);
            } else {
                check = check == null ? new FileCheck(part) : check;
                readBytes = check.read(Math.max(mostBytes, LEAST_PART_BYTES));
                begun = check.isDone() ? null : check;
            }
        } catch (CorruptionException e) {
            LOG.debug("Part {} is damaged, which has been told to its table", part.partId(), e);
        } catch (RetriableException e) {
            LOG.warn("Part {} cannot be checked now: {}", part.partId(), e.getMessage());
        } finally {
            part.release();
        }
        if (begun == null) {
            waiting.removeFirst();
        }
        return Math.max(readBytes, LEAST_PART_BYTES);
    }

    @Override
    public void close() {
        loop.close();
    }
}
