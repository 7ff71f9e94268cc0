package io.millrace.storage.replica;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.TableStorage;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepared parts of one table whose outcome is open. They are deleted once the replica has applied the deciding log index and its part set
 * does not name them. Any thread adds; the replica's owner thread decides.
 */
final class UndecidedParts {
    private static final Logger LOG = LoggerFactory.getLogger(UndecidedParts.class);

    private final TablePath path;
    private final TableStorage storage;
    private final WriterFence fence;
    private final TableLog log;
    private final Queue<Decided> decided = new ConcurrentLinkedQueue<>();
    private final Queue<List<PartId>> unknown = new ConcurrentLinkedQueue<>();
    /** Prepared by an earlier run, the log not yet read to its end; null once it was. Owner thread only. */
    private @Nullable Set<PartId> leftovers;

    /** The log names the parts at an index or below, or never will. */
    private record Decided(long logIndex, List<PartId> parts) {}

    UndecidedParts(TablePath path, TableStorage storage, WriterFence fence, TableLog log) {
        this.path = path;
        this.storage = storage;
        this.fence = fence;
        this.log = log;
        this.leftovers = ids(storage.prepared());
    }

    private static Set<PartId> ids(List<PartRecord> parts) {
        return new HashSet<>(parts.stream().map(PartRecord::partId).toList());
    }

    /** Whether the log must be read to its end by a fenced reader for {@link #judgeLeftovers}. */
    boolean hasLeftovers() {
        return leftovers != null;
    }

    /**
     * Judges what an earlier run, or this one before the table was detached, has prepared and the log does not name so far. On the owner's
     * thread, at the log's end.
     */
    void judgeLeftovers() {
        Set<PartId> judged = leftovers;
        leftovers = null;
        if (judged == null || judged.isEmpty()) {
            return;
        }
        Set<PartId> named = ids(storage.partSet());
        List<PartId> unnamed = judged.stream().filter(id -> !named.contains(id)).toList();
        if (!unnamed.isEmpty()) {
            LOG.info(
                    "Table {}: {} parts prepared before the last stop were not committed;"
                            + " removing them unless their commit is still in progress",
                    path, unnamed.size());
            unknown(unnamed);
        }
    }

    /** Removes prepared parts that the log certainly does not name. What cannot be removed now, as on a full disk, goes later. */
    void discard(List<PartId> parts) {
        try {
            storage.discard(parts);
        } catch (RetriableException e) {
            LOG.info("Table {}: {} parts that were not committed stay for now: {}", path, parts.size(),
                    e.getMessage());
            decidedAt(Long.MIN_VALUE, parts);
        }
    }

    /** The log names them at this index or below, or never will. */
    void decidedAt(long logIndex, List<PartId> parts) {
        decided.add(new Decided(logIndex, List.copyOf(parts)));
    }

    /** Their commit may be in the log, or on its way there; nobody will try it again. */
    void unknown(List<PartId> parts) {
        unknown.add(List.copyOf(parts));
    }

    /**
     * Removes a part that is still prepared although the applied index is past its deciding index: it was not committed, or was dropped
     * before it was ever applied here, so neither a clone's state nor a later entry names it. On the owner's thread.
     *
     * @param deadline asked for only when ZooKeeper has to be read
     */
    void judge(long appliedIndex, Supplier<Deadline> deadline) {
        settle(deadline);
        for (Decided each : List.copyOf(decided)) {
            if (each.logIndex() <= appliedIndex) {
                storage.discard(each.parts());
                decided.remove(each);
            }
        }
    }

    /** Raising the fence stops commits in flight; then the log up to its present end decides. */
    private void settle(Supplier<Deadline> deadline) {
        if (unknown.isEmpty()) {
            return;
        }
        Set<PartId> prepared = ids(storage.prepared());
        unknown.removeIf(parts -> parts.stream().noneMatch(prepared::contains));
        List<List<PartId>> asked = List.copyOf(unknown);
        if (!asked.isEmpty()) {
            long end = fence.settle(() -> Optional.of(endOfLog()), deadline.get()).orElseThrow();
            asked.forEach(parts -> decidedAt(end, parts));
            unknown.removeAll(asked);
        }
    }

    /** An index that every entry so far is at or below, be it there or truncated. */
    long endOfLog() {
        return log.end();
    }
}
