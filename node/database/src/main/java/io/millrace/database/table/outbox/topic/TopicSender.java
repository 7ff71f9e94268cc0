package io.millrace.database.table.outbox.topic;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.outbox.OutboxKind;
import io.millrace.database.table.outbox.OutboxQueue;
import io.millrace.database.table.outbox.OutboxQueue.OutboxPart;
import io.millrace.database.table.outbox.OutboxRules;
import io.millrace.database.table.outbox.OutboxSender;
import io.millrace.database.table.outbox.SendingNote;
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
    /**
     * After a longer pause the sender begins at step 1 again, because the progress or the transactional id may have expired. Otherwise its
     * next transaction could fail after the note is written, and the missing progress would look like a lost one.
     */
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    private final OutboxQueue queue;
    private final String table;
    private final IntFunction<TopicTransactions> opener;
    private final Ticker ticker;
    private final Failpoints failpoints;
    private @Nullable TopicTransactions topic;
    private String topicIdentity = "";
    private long progress = NOTHING;
    private Deadline trustedUntil;

    /**
     * @param table  the name of the Kafka table, for messages
     * @param opener gets the size of the largest message
     */
    public TopicSender(OutboxQueue queue, String table, IntFunction<TopicTransactions> opener, Ticker ticker,
            Failpoints failpoints) {
        this.queue = queue;
        this.table = table;
        this.opener = opener;
        this.ticker = ticker;
        this.failpoints = failpoints;
        this.trustedUntil = Deadline.after(ticker, Duration.ZERO);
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
        if (open == null || !open.isFor(largestBytes) || !open.isReusable() || trustedUntil.isPassed()) {
            takeOver(largestBytes);
            return true;
        }
        if (batch.isEmpty()) {
            return false;
        }
        queue.updateNote(note -> note.beforeSending(topicIdentity, progress, batch.getLast().index())); // step 3
        batch.forEach(outboxPart -> queue.read(outboxPart, LAYOUT.columns(), open::send));
        failpoints.reach(OutboxFailpoints.AFTER_SEND);
        open.commit(new Progress(batch.getLast().index(), batch.getLast().mark())); // step 4
        progress = batch.getLast().index();
        trustedUntil = Deadline.after(ticker, LONGEST_PAUSE);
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
        trustedUntil = Deadline.after(ticker, LONGEST_PAUSE);
        findProgress(open); // step 2
        failpoints.reach(OutboxFailpoints.AFTER_PROGRESS);
    }

    private void findProgress(TopicTransactions open) {
        topicIdentity = open.readTopicIdentity();
        Optional<Progress> found = open.readProgress();
        Optional<Progress> ofPart = found.filter(each -> !each.isNothingSent());
        boolean fitsLog = queue.syncAndKnows(ofPart.map(Progress::index).orElse(NOTHING),
                ofPart.map(Progress::mark).orElse(""));
        SendingNote note = queue.readNote();
        List<OutboxPart> first = queue.first(1);
        if (first.isEmpty()) {
            close(); // another node has sent the parts, and the progress can only be judged beside those that wait
            return;
        }
        boolean mayBeSent = note.covers(topicIdentity, first.getFirst().index());
        progress = ofPart.map(Progress::index).orElse(NOTHING);
        // Kafka's tools reset an offset without its metadata.
        boolean isUnmarked = ofPart.filter(each -> each.mark().isEmpty()).isPresent();
        boolean wasReset = (mayBeSent && progress < note.afterIndex())
                || (isUnmarked && note.topic().equals(topicIdentity) && progress > note.upToIndex());
        if (found.isPresent() && fitsLog && !wasReset) {
            return;
        }
        boolean isOfOtherHistory = !fitsLog && !isUnmarked;
        if (isOfOtherHistory || mayBeSent) {
            String cause = isOfOtherHistory
                    ? "The topic has got block " + progress + " of an outbox that ZooKeeper no longer has, as after a"
                            + " recovery without the node that sent it"
                    : "A transaction had the blocks up to " + note.upToIndex()
                            + ", and the offset that tells whether it"
                            + " was committed has been " + (found.isEmpty() ? "deleted, or has expired" : "reset");
            if (!note.allowsRepeatOf(first.getFirst().index())) {
                throw OutboxKind.TOPIC.doubt(table, cause);
            }
            LOG.warn("The waiting messages of {} are sent, some perhaps again, as a statement has allowed. {}", table,
                    cause);
        }
        open.commit(Progress.NOTHING_SENT);
        progress = NOTHING;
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
