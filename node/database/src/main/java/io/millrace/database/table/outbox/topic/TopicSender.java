package io.millrace.database.table.outbox.topic;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.database.table.outbox.OutboxQueue;
import io.millrace.database.table.outbox.OutboxQueue.OutboxPart;
import io.millrace.database.table.outbox.OutboxRules;
import io.millrace.database.table.outbox.OutboxSender;
import io.millrace.ingest.produce.PackedMessages;
import io.millrace.ingest.produce.TopicTransactions;
import io.millrace.ingest.produce.TopicTransactions.Progress;
import io.millrace.storage.part.TableLayout;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of sending to a topic. */
public final class TopicSender implements OutboxSender {
    public static final TableLayout LAYOUT = TableLayout.of(PackedMessages.SCHEMA, List.of());
    private static final int MAX_OUTBOX_PARTS = 1000;
    public static final OutboxRules RULES = new OutboxRules(MAX_OUTBOX_PARTS, 1L << 30, Duration.ZERO, 0);
    private static final Logger LOG = LoggerFactory.getLogger(TopicSender.class);
    /** A transaction takes no further part once it has this much. */
    private static final long TRANSACTION_BYTES = 8 << 20;
    private static final long NOTHING = -1;

    private final OutboxQueue queue;
    private final IntFunction<TopicTransactions> opener;
    private final Failpoints failpoints;
    private @Nullable TopicTransactions topic;
    private long progress = NOTHING;

    /** @param opener gets the size of the largest message */
    public TopicSender(OutboxQueue queue, IntFunction<TopicTransactions> opener, Failpoints failpoints) {
        this.queue = queue;
        this.opener = opener;
        this.failpoints = failpoints;
    }

    @Override
    public boolean doWork() {
        try {
            return advance();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private boolean advance() {
        if (queue.first(1).isEmpty()) {
            return false;
        }
        TopicTransactions open = topic;
        if (open != null && queue.lastUpTo(progress).isPresent()) {
            dropSent();
            return true;
        }
        List<OutboxPart> batch = queue.batch(MAX_OUTBOX_PARTS, TRANSACTION_BYTES);
        int largestBytes = batch.stream().mapToInt(this::largestMessageBytes).max().orElse(0);
        if (open == null || !open.isFor(largestBytes) || !open.isReusable()) {
            takeOver(largestBytes);
            return true;
        }
        if (batch.isEmpty()) {
            return false;
        }
        batch.forEach(outboxPart -> queue.read(outboxPart, LAYOUT.columns(), open::send)); // step 3
        failpoints.reach(OutboxFailpoints.AFTER_SEND);
        open.commit(new Progress(batch.getLast().index(), batch.getLast().mark())); // step 4
        progress = batch.getLast().index();
        failpoints.reach(OutboxFailpoints.AFTER_COMMIT);
        dropSent();
        return true;
    }

    private int largestMessageBytes(OutboxPart outboxPart) {
        IntStream.Builder sizes = IntStream.builder();
        queue.read(outboxPart, List.of(Objects.requireNonNull(LAYOUT.column(PackedMessages.SIZE))),
                rows -> sizes.add(PackedMessages.largestBytes(rows)));
        return sizes.build().max().orElse(0);
    }

    private void takeOver(int largestBytes) {
        close();
        failpoints.reach(OutboxFailpoints.BEFORE_FENCE);
        TopicTransactions open = opener.apply(largestBytes); // step 1
        topic = open;
        failpoints.reach(OutboxFailpoints.AFTER_FENCE);
        Optional<Progress> found = open.readProgress(); // step 2
        progress = NOTHING;
        if (found.isEmpty()) {
            var _ = queue.sync();
        } else if (queue.syncAndKnows(found.get().index(), found.get().mark())) {
            progress = found.get().index();
        } else {
            LOG.warn("The offset {} of an outbox's group does not fit its log: the offset was reset, or the cluster was"
                    + " restored from an older copy. All waiting messages are sent, some perhaps again",
                    found.get().index());
        }
        failpoints.reach(OutboxFailpoints.AFTER_PROGRESS);
    }

    private void dropSent() {
        queue.dropUpTo(progress); // step 5
        failpoints.reach(OutboxFailpoints.AFTER_DROP);
    }

    @Override
    public void close() {
        TopicTransactions open = topic;
        topic = null;
        if (open != null) {
            open.close();
        }
    }
}
