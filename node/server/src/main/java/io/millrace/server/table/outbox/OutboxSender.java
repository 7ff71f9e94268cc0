package io.millrace.server.table.outbox;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.produce.TopicTransactions;
import io.millrace.server.table.outbox.OutboxQueue.Parcel;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The steps of sending. Safe beside any number of other senders of the outbox. Owned by one thread. */
final class OutboxSender implements AutoCloseable {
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
        open.commit(batch.getLast().index()); // step 4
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
        progress = open.readProgress().orElse(NOTHING); // step 2
        long applied = queue.sync();
        if (progress > applied) {
            throw new RetriableException(
                    "the offset of the outbox's group is " + progress + ", but its log ends at " + applied
                            + ". The offset was reset, or ZooKeeper was restored. Delete the group to go on");
        }
        failpoints.reach(OutboxFailpoints.AFTER_PROGRESS);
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
