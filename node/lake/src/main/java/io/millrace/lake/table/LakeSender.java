package io.millrace.lake.table;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.outbox.OutboxKind;
import io.millrace.database.table.outbox.OutboxQueue;
import io.millrace.database.table.outbox.OutboxQueue.OutboxPart;
import io.millrace.database.table.outbox.OutboxSender;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.api.LakeTable;
import io.millrace.storage.part.TableLayout;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of sending to a lake. It connects anew for each commit, so it always has the present credentials and allowed hosts, and holds
 * no connection in between.
 */
final class LakeSender implements OutboxSender {
    private static final Logger LOG = LoggerFactory.getLogger(LakeSender.class);
    /** These two limits let a catch-up commit be large, but keep it bounded. */
    private static final int COMMIT_PARTS = 50_000;
    private static final long COMMIT_BYTES = 1L << 30;

    /** What the sender needs of its table's definition. */
    interface Target {
        String table();

        TableLayout layout();

        /** The caller closes it. */
        LakeTable open();

        void committed(LakeAppend.Committed commit);
    }

    private final OutboxQueue queue;
    private final String id;
    private final Target target;
    private final UpkeepThread upkeep;
    private final Ticker ticker;
    private final Failpoints failpoints;
    private @Nullable LakeTable lake;
    private Deadline nextUpkeep;

    LakeSender(OutboxQueue queue, String id, Target target, UpkeepThread upkeep, Ticker ticker, Failpoints failpoints) {
        this.queue = queue;
        this.id = id;
        this.target = target;
        this.ticker = ticker;
        this.failpoints = failpoints;
        this.upkeep = upkeep;
        this.nextUpkeep = Deadline.after(ticker, Duration.ZERO);
    }

    @Override
    public boolean doWork() {
        try {
            return queue.first(1).stream().anyMatch(OutboxPart::isHere) && advance();
        } catch (RuntimeException | Error e) {
            disconnect();
            throw e;
        }
    }

    private boolean advance() {
        failpoints.reach(IcebergFailpoints.BEFORE_PROGRESS);
        LakeTable open = lake == null ? target.open() : lake;
        lake = open;
        Optional<LakeProgress> found = open.readProgress(id); // step 1
        Optional<LakeProgress> known = ofThisLog(found);
        failpoints.reach(IcebergFailpoints.AFTER_PROGRESS);
        if (known.isPresent() && queue.lastUpTo(known.get().index()).isPresent()) {
            open.publish(); // step 4. Once the outbox's parts are dropped, nothing would retry this
            failpoints.reach(IcebergFailpoints.BEFORE_DROP);
            queue.dropUpTo(known.get().index());
            failpoints.reach(IcebergFailpoints.AFTER_DROP);
            keepUp(open);
            disconnect();
            return true;
        }
        List<OutboxPart> batch = readable(queue.batch(COMMIT_PARTS, COMMIT_BYTES));
        if (batch.isEmpty()) {
            disconnect();
            return false;
        }
        if (found.isPresent() && known.isEmpty()) {
            requireRepeatAllowed(batch.getFirst(), found.get());
        }
        open.addColumns(target.layout().schema());
        try (LakeAppend append = open.begin(id, found, target.layout().schema()).orElseThrow(LakeSender::overtaken)) {
            send(batch, append);
        }
        return true;
    }

    private Optional<LakeProgress> ofThisLog(Optional<LakeProgress> found) {
        if (found.isEmpty()) {
            var _ = queue.sync();
        } else if (!queue.syncAndKnows(found.get().index(), found.get().mark())) {
            return Optional.empty();
        }
        return found;
    }

    private void requireRepeatAllowed(OutboxPart first, LakeProgress foreign) {
        String cause = "The Iceberg table has got block " + foreign.index()
                + " of an outbox that ZooKeeper no longer has,"
                + " as after a recovery without the node that sent it";
        if (!queue.readNote().allowsRepeatOf(first.index())) {
            throw OutboxKind.LAKE.doubt(target.table(), cause);
        }
        LOG.warn("The waiting rows of {} are sent, some perhaps again, as a statement has allowed. {}", target.table(),
                cause);
    }

    /** The values of a column that this node does not know yet would be lost. */
    private List<OutboxPart> readable(List<OutboxPart> batch) {
        int version = target.layout().schemaVersion();
        if (!batch.isEmpty() && batch.getFirst().schemaVersion() > version) {
            throw new RetriableException("this node has not applied the last ALTER of the table yet");
        }
        return batch.stream().takeWhile(outboxPart -> outboxPart.schemaVersion() <= version).toList();
    }

    private void send(List<OutboxPart> batch, LakeAppend append) {
        Iterator<OutboxPart> outboxParts = batch.iterator();
        OutboxPart last;
        do {
            last = outboxParts.next();
            queue.read(last, target.layout().columns(), append::write); // step 2
        } while (outboxParts.hasNext() && !append.isFull());
        failpoints.reach(IcebergFailpoints.AFTER_WRITE);
        switch (append.commit(new LakeProgress(last.index(), last.mark()))) { // step 3
            case LakeAppend.Committed commit -> target.committed(commit);
            case LakeAppend.ProgressMoved _ -> throw overtaken();
            case LakeAppend.Unknown(RuntimeException cause) -> throw new UnknownOutcomeException(
                    "it is not known yet whether the last commit was made: " + cause.getMessage(), cause);
        }
        failpoints.reach(IcebergFailpoints.AFTER_COMMIT);
    }

    private static RetriableException overtaken() {
        return new RetriableException("another node has committed rows of this outbox meanwhile");
    }

    /** Hands the connection to the upkeep, if that is due. It is safe beside any commit, so the next one need not wait for it. */
    private void keepUp(LakeTable open) {
        if (nextUpkeep.isPassed() && upkeep.start(target.table(), open, id)) {
            lake = null;
            nextUpkeep = Deadline.after(ticker, UpkeepThread.INTERVAL);
        }
    }

    @Override
    public void close() {
        upkeep.stop();
        disconnect();
    }

    private void disconnect() {
        LakeTable open = lake;
        lake = null;
        if (open != null) {
            open.close();
        }
    }
}
