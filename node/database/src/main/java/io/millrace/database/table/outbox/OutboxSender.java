package io.millrace.database.table.outbox;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.database.table.outbox.OutboxQueue.Parcel;
import io.millrace.ingest.produce.TopicTransactions;
import io.millrace.ingest.produce.TopicTransactions.Progress;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of sending. Safe beside any number of other senders of the outbox. Owned by one thread. */
final class OutboxSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxSender.class);
    /** A transaction takes no further parcel once it has this much. */
    private static final long TRANSACTION_BYTES = 8 << 20;
    private static final long NOTHING = -1;

    private final OutboxQueue queue;
    private final IntFunction<TopicTransactions> opener;
    private final Failpoints failpoints;
    private @Nullable TopicTransactions topic;
    private long progress = NOTHING;

    /** @param opener gets the size of the largest message */
    OutboxSender(OutboxQueue queue, IntFunction<TopicTransactions> opener, Failpoints failpoints) {
        this.queue = queue;
        this.opener = opener;
        this.failpoints = failpoints;
    }

    /** Runs the next steps. Returns false if there is nothing to do now. After an exception it starts again at step 1. */
    boolean doWork() {
        try {
            return advance();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private boolean advance() {
        List<Parcel> parcels = queue.parcels();
        if (parcels.isEmpty()) {
            return false;
        }
        TopicTransactions open = topic;
        if (open != null && parcels.getFirst().index() <= progress) {
            dropSent();
            return true;
        }
        List<Parcel> batch = batchOf(parcels);
        int largestBytes = batch.stream().mapToInt(queue::largestMessageBytes).max().orElse(0);
        if (open == null || !open.isFor(largestBytes)) {
            takeOver(largestBytes);
            return true;
        }
        if (batch.isEmpty()) {
            return false;
        }
        batch.forEach(parcel -> queue.read(parcel, open::send)); // step 3
        failpoints.reach(OutboxFailpoints.AFTER_SEND);
        open.commit(new Progress(batch.getLast().index(), batch.getLast().mark())); // step 4
        progress = batch.getLast().index();
        failpoints.reach(OutboxFailpoints.AFTER_COMMIT);
        dropSent();
        return true;
    }

    /** Stops at a missing parcel, because the progress would pass it. */
    private static List<Parcel> batchOf(List<Parcel> parcels) {
        int count = 0;
        long sizeBytes = 0;
        while (count < parcels.size() && parcels.get(count).isHere() && sizeBytes < TRANSACTION_BYTES) {
            sizeBytes += parcels.get(count++).sizeBytes();
        }
        return parcels.subList(0, count);
    }

    private void takeOver(int largestBytes) {
        close();
        failpoints.reach(OutboxFailpoints.BEFORE_FENCE);
        TopicTransactions open = opener.apply(largestBytes); // step 1
        topic = open;
        failpoints.reach(OutboxFailpoints.AFTER_FENCE);
        Optional<Progress> found = open.readProgress(); // step 2
        long applied = queue.sync();
        progress = found.filter(each -> isOfThisLog(each, applied, queue.parcels()))
                .map(Progress::index)
                .orElse(NOTHING);
        if (found.isPresent() && progress == NOTHING) {
            LOG.warn(
                    "The offset {} of an outbox's group does not fit its log, which ends at {}: the offset was reset, or"
                            + " the cluster was restored from an older copy. All waiting messages are sent, some perhaps again",
                    found.get().index(), applied);
        }
        failpoints.reach(OutboxFailpoints.AFTER_PROGRESS);
    }

    /** A restored log gives its indexes out again. Step 5 drops all sent parcels at once, so the last is there while any is. */
    private static boolean isOfThisLog(Progress found, long appliedIndex, List<Parcel> parcels) {
        List<Parcel> sent = parcels.stream().filter(parcel -> parcel.index() <= found.index()).toList();
        return found.index() <= appliedIndex && (sent.isEmpty() || found.mark().isEmpty()
                || (sent.getLast().index() == found.index() && sent.getLast().mark().equals(found.mark())));
    }

    private void dropSent() {
        queue.dropUpTo(progress); // step 5
        failpoints.reach(OutboxFailpoints.AFTER_DROP);
    }

    /** Closes the client. The sender can be used again. */
    @Override
    public void close() {
        TopicTransactions open = topic;
        topic = null;
        if (open != null) {
            open.close();
        }
    }
}
