package io.millrace.storage.journal;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriteNotes;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.znode.ZnodeOp;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes an intent for each transaction of this node that a recovery of ZooKeeper would need. For any thread. */
final class IntentNotes implements WriteNotes {

    private static final Logger LOG = LoggerFactory.getLogger(IntentNotes.class);

    private final Journal journal;
    private final InstantSource clock;
    private final String clusterId;
    private final String instanceId;
    private final Consumer<List<ZnodeOp>> onApplied;
    private final AtomicLong count = new AtomicLong();
    private volatile boolean isFailing;

    /** @param onApplied gets the operations that were noted; it must not block */
    IntentNotes(Journal journal, InstantSource clock, String clusterId, String instanceId,
            Consumer<List<ZnodeOp>> onApplied) {
        this.journal = journal;
        this.clock = clock;
        this.clusterId = clusterId;
        this.instanceId = instanceId;
        this.onApplied = onApplied;
    }

    @Override
    public Note sending(List<ZnodeOp> ops) {
        boolean hasEntries = ops.stream().anyMatch(JournalPaths::isLogEntry);
        List<ZnodeOp> needed = ops.stream().filter(op -> isNeeded(op, hasEntries)).toList();
        if (needed.isEmpty()) {
            return Note.NONE;
        }
        try {
            String key = journal.add(new Intent(clusterId, clock.millis(), needed, false, List.of()),
                    Journal.hex(count.incrementAndGet()) + "-" + instanceId);
            isFailing = false;
            return new Sent(key, ops, needed);
        } catch (RetriableException e) {
            failed(e);
            return Note.NONE;
        }
    }

    private static boolean isNeeded(ZnodeOp op, boolean hasEntries) {
        return !(op instanceof ZnodeOp.Check) && (JournalPaths.isLogEntry(op) || JournalPaths.isCopied(op.path())
                || (hasEntries && (JournalPaths.isChildOf("blocks", op.path())
                        || JournalPaths.isChildOf("receipts", op.path()))));
    }

    /** Not thrown: a node with a full disk must still commit the DROP that frees it. */
    private void failed(RetriableException e) {
        if (!isFailing) {
            isFailing = true;
            LOG.warn(
                    "Commits are not noted on disk for now. If ZooKeeper loses its data, a recovery has less to go by: {}",
                    e.getMessage());
        }
    }

    private final class Sent implements Note {

        private final String key;
        private final List<ZnodeOp> ops;
        private final List<ZnodeOp> needed;

        Sent(String key, List<ZnodeOp> ops, List<ZnodeOp> needed) {
            this.key = key;
            this.ops = ops;
            this.needed = needed;
        }

        @Override
        public void applied(List<String> paths) {
            List<Long> indexes = new ArrayList<>();
            for (int i = 0; i < paths.size(); i++) {
                if (JournalPaths.isLogEntry(ops.get(i))) {
                    indexes.add(LogIndexes.parse(JournalPaths.entryPath(ops.get(i).path()).orElseThrow().generation(),
                            paths.get(i)));
                }
            }
            try {
                journal.applied(key, indexes);
            } catch (RetriableException e) {
                failed(e);
            }
            onApplied.accept(needed);
        }

        @Override
        public void refused() {
            try {
                journal.refused(key);
            } catch (RetriableException e) {
                failed(e);
            }
        }
    }
}
