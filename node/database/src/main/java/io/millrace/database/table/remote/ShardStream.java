package io.millrace.database.table.remote;

import io.millrace.coordination.thread.Signal;
import io.millrace.database.table.remote.FragmentReply.Opened;
import io.millrace.database.table.remote.FragmentReply.Progress;
import io.millrace.database.table.remote.FragmentReply.Rows;
import io.millrace.storage.call.PeerCall;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The answer of one shard, on its way from the thread of its {@link ReplicaCalls} to the query's thread (step 5). The monitor guards
 * memory only.
 */
final class ShardStream implements AutoCloseable {
    /** However large they are, so that the shard works while its last batch is used. */
    private static final int MIN_BATCHES = 2;

    private final Allowance memory;
    private final long maxBytes;
    private final Signal reader;
    private final Signal writer;
    private final Deque<Rows> batches = new ArrayDeque<>();
    private final Set<String> notices = new LinkedHashSet<>();
    private long heldBytes;
    private Progress progress = Progress.NONE;
    private @Nullable Opened opened;
    private @Nullable PeerCall call;
    private @Nullable RuntimeException failure;
    private @Nullable String absence;
    private boolean hasSeenMove;
    private boolean isEnded;
    private boolean isHandedOn;
    private boolean isClosed;

    /**
     * @param memory takes ownership
     * @param reader raised for the query's thread
     * @param writer raised when there may be room again
     */
    ShardStream(Allowance memory, long maxBytes, Signal reader, Signal writer) {
        this.memory = memory;
        this.maxBytes = maxBytes;
        this.reader = reader;
        this.writer = writer;
    }

    Signal writer() {
        return writer;
    }

    /** The call that {@link #close} ends. False if that has happened. */
    synchronized boolean use(PeerCall next) {
        call = next;
        return !isClosed;
    }

    /** False if the replica sees other moves than the one before it, to which the other shards were compared. */
    synchronized boolean opened(Opened next) {
        hasSeenMove = opened != null && !opened.agreesWith(next);
        opened = opened == null ? next : opened;
        notices.addAll(next.notices());
        reader.raise();
        return !hasSeenMove;
    }

    /** @throws io.millrace.values.error.UserException MEMORY_LIMIT_EXCEEDED (241) */
    synchronized void add(Rows rows) {
        if (!isClosed) {
            long bytes = rows.sizeBytes();
            memory.hold(bytes);
            heldBytes += bytes;
            batches.add(rows);
            reader.raise();
        }
    }

    /** Progress that a second replica repeats after a failover does not count twice. */
    synchronized void advance(Progress next) {
        progress = progress.atLeast(next);
    }

    synchronized void end(FragmentReply.End end) {
        advance(end.progress());
        notices.addAll(end.notices());
        isEnded = true;
        reader.raise();
    }

    /** Drops what a failed replica has sent. False if it is too late for that. */
    synchronized boolean startOver() {
        if (!isHandedOn) {
            dropBatches();
        }
        return !isHandedOn;
    }

    synchronized void fail(RuntimeException error) {
        failure = error;
        reader.raise();
    }

    /** No replica answers, and the stream is empty. */
    synchronized void endAbsent(String why) {
        absence = why;
        isEnded = true;
        reader.raise();
    }

    synchronized boolean isFull() {
        return heldBytes >= maxBytes && batches.size() >= MIN_BATCHES;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    synchronized Optional<Opened> opened() {
        return Optional.ofNullable(opened);
    }

    synchronized Optional<String> absence() {
        return Optional.ofNullable(absence);
    }

    synchronized Optional<RuntimeException> failure() {
        return Optional.ofNullable(failure);
    }

    synchronized boolean hasSeenMove() {
        return hasSeenMove;
    }

    synchronized Progress progress() {
        return progress;
    }

    synchronized List<String> notices() {
        return List.copyOf(notices);
    }

    /** Whether {@link #take} has a batch or the end. An answer is held back until it is complete or fills the buffer. */
    synchronized boolean isReady() {
        return isEnded || (isHandedOn ? !batches.isEmpty() : isFull());
    }

    /** As {@link #isReady}, and if so it stays so: no other replica takes over from now on. */
    synchronized boolean beginHandingOn() {
        boolean isReady = isReady();
        isHandedOn |= isReady;
        return isReady;
    }

    /** After {@link #beginHandingOn}. Null at the end. */
    synchronized @Nullable List<Column> take() {
        Rows rows = batches.poll();
        if (rows == null) {
            return null;
        }
        long bytes = rows.sizeBytes();
        memory.hold(-bytes);
        heldBytes -= bytes;
        writer.raise();
        return rows.columns();
    }

    private void dropBatches() {
        batches.clear();
        memory.hold(-heldBytes);
        heldBytes = 0;
    }

    @Override
    public void close() {
        PeerCall open;
        synchronized (this) {
            isClosed = true;
            dropBatches();
            memory.close();
            open = call;
        }
        writer.raise();
        if (open != null) {
            open.close();
        }
    }
}
