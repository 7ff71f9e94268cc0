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
 * Tracks the prepared parts of one table for which it is not yet known whether they stay. Such a part is deleted once the replica has
 * applied the log up to the index that decides, if the table's set of parts does not include it. Any thread may add parts, and the
 * replica's thread decides about them.
 */
final class UndecidedParts {
    private static final Logger LOG = LoggerFactory.getLogger(UndecidedParts.class);

    private final TablePath path;
    private final TableStorage storage;
    private final WriterFence fence;
    private final TableLog log;
    private final Queue<Decided> decided = new ConcurrentLinkedQueue<>();
    private final Queue<List<PartId>> unknown = new ConcurrentLinkedQueue<>();
    /**
     * The parts that were already prepared when the replica was opened; null once the log has been read to its end. Used only by the
     * replica's thread.
     */
    private @Nullable Set<PartId> leftovers;

    /** Prepared parts with the log index that decides about them: if no entry up to that index names them, no entry ever will. */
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

    /** Returns whether {@link #judgeLeftovers} is still to be called. Before that call, a fenced reader must read the log to its end. */
    boolean hasLeftovers() {
        return leftovers != null;
    }

    /**
     * Handles the parts that were prepared before a restart or a detach. Those that the log does not name so far are treated as having an
     * unknown outcome. Call this method on the replica's thread, when the log is applied to its end.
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

    /**
     * Deletes prepared parts that are certainly not in the log. If that fails now, as it can on a full disk, it is tried again in a later
     * round.
     *
     * @return whether they are deleted
     */
    boolean discard(List<PartId> parts) {
        try {
            storage.discard(parts);
            return true;
        } catch (RetriableException e) {
            LOG.info("Table {}: {} parts that were not committed stay for now: {}", path, parts.size(),
                    e.getMessage());
            decidedAt(Long.MIN_VALUE, parts);
            return false;
        }
    }

    /** Registers prepared parts to be judged once this log index is applied. The caller knows that no later entry can name them. */
    void decidedAt(long logIndex, List<PartId> parts) {
        decided.add(new Decided(logIndex, List.copyOf(parts)));
    }

    /**
     * Registers prepared parts whose commit has an unknown outcome. The commit may be in the log or still in flight, and is not retried.
     */
    void unknown(List<PartId> parts) {
        unknown.add(List.copyOf(parts));
    }

    /**
     * Deletes each part that is still only prepared although the replica has applied its deciding log index. Such a part was not committed,
     * or was dropped before this replica applied it, so neither a cloned state nor a later entry can name it. Runs on the replica's thread.
     *
     * @param deadline called only if ZooKeeper has to be read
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

    /**
     * Finds a deciding log index for the parts with an unknown outcome. Raising the fence stops any commit that is still in flight, so the
     * log up to its end at that moment decides.
     */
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

    /** Returns an index that is at least as high as that of every entry written so far, including truncated entries. */
    long endOfLog() {
        return log.end();
    }
}
