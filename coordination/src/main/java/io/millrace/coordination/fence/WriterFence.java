package io.millrace.coordination.fence;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.NotConnectedException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's fence. Made once per process, used by all its writers on any thread: its only state is the fence's
 * version as last seen, which only rises, and the session that saw it.
 */
public final class WriterFence {
    private static final Logger LOG = LoggerFactory.getLogger(WriterFence.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    /** Below every version, and not the one that matches all. */
    private static final int NOT_RAISED = -2;

    private final Znodes znodes;
    private final Ticker ticker;
    private final String node;
    private final WriterRecord record;
    private final String path;
    private final AtomicInteger version = new AtomicInteger(NOT_RAISED);
    private final Failpoints failpoints;
    private final RescueMode rescue;
    private volatile long seenInSession;
    private volatile WriteNotes notes = WriteNotes.NONE;

    /**
     * A fence that is not raised yet. No write passes it before {@link #raise}.
     *
     * @param node           the node's name
     * @param installationId random, kept in the data directory
     * @param instanceId     random, new for each start of the process
     */
    public WriterFence(Znodes znodes, Ticker ticker, String node, String installationId, String instanceId,
            Failpoints failpoints, RescueMode rescue) {
        this.znodes = znodes;
        this.ticker = ticker;
        this.node = node;
        this.record = new WriterRecord(installationId, instanceId, FormatLevel.CURRENT);
        this.path = WriterRecord.path(node);
        this.rescue = rescue;
        this.failpoints = failpoints;
    }

    /** A new fence, {@linkplain #raise raised}. */
    public static WriterFence open(Znodes znodes, Ticker ticker, String node, String installationId,
            String instanceId, Duration timeout) {
        return open(znodes, ticker, node, installationId, instanceId, timeout, Failpoints.NONE);
    }

    /** The same with failpoints. */
    public static WriterFence open(Znodes znodes, Ticker ticker, String node, String installationId,
            String instanceId, Duration timeout, Failpoints failpoints) {
        WriterFence fence = new WriterFence(znodes, ticker, node, installationId, instanceId, failpoints,
                new RescueMode());
        fence.raise(timeout);
        return fence;
    }

    /**
     * Raises the node's fence for this instance (step 1). Blocks until done or until the timeout.
     *
     * @throws RetriableException not done within the timeout
     */
    public void raise(Duration timeout) {
        Deadline deadline = Deadline.after(ticker, timeout);
        Retry retry = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE);
        while (true) {
            try {
                raiseSeen(writeOwnRecord());
                seenInSession = znodes.sessionId();
                return;
            } catch (ZnodeConflictException | UnknownOutcomeException | RetriableException e) {
                rescue.requireOff();
                // Each write expects the version that was read, so resending is harmless; the next read shows the outcome.
                if (!retry.pause(deadline)) {
                    // The session logs the outage's duration; including it here would make the message differ at each try.
                    String why = e instanceof NotConnectedException ? "no connection" : String.valueOf(e.getMessage());
                    throw new RetriableException(
                            "node " + node + " could not raise its fence at " + path + ": " + why, e);
                }
            }
        }
    }

    /** Returns the fence's version. */
    private int writeOwnRecord() {
        znodes.ensurePath(WriterRecord.ROOT);
        Optional<Znode> found = znodes.read(path);
        if (found.isEmpty()) {
            znodes.multi(List.of(new ZnodeOp.Create(path, WriterRecord.CODEC.text(record), CreateMode.PERSISTENT)));
            return 0;
        }
        WriterRecord before = WriterRecord.CODEC.parse(found.get().text(), path);
        if (before.equals(record)) {
            return found.get().version();
        }
        if (!before.installationId().equals(installationId())) {
            LOG.warn("node {} previously used another data directory (installation {}, now {})", node,
                    before.installationId(), installationId());
        }
        znodes.multi(List.of(new ZnodeOp.SetData(path, WriterRecord.CODEC.text(record), found.get().version())));
        return found.get().version() + 1;
    }

    /** Describes the difference if ZooKeeper's fence has gone back since this process raised it. A lagging server can cause that too. */
    public Optional<String> difference() {
        int raised = version.get();
        return znodes.read(path).filter(seen -> seen.version() <= raised).flatMap(seen -> {
            if (!WriterRecord.CODEC.parse(seen.text(), path).installationId().equals(installationId())) {
                return Optional.of("ZooKeeper has node " + node
                        + " with another data directory. If this node was removed and replaced, stop it");
            }
            return Optional.of("ZooKeeper has the fence of node " + node + " at version " + seen.version()
                    + ", although it was raised to " + raised + ": ZooKeeper was restored from an older copy")
                    .filter(_ -> seen.version() < raised);
        });
    }

    /** Sets the listener that is notified of each write from now on. */
    public void noteIn(WriteNotes told) {
        notes = told;
    }

    /** Whether this node has left ZooKeeper for good. */
    public RescueMode rescue() {
        return rescue;
    }

    /**
     * A fence token for parts that are already prepared. Code that later decides their fate must {@linkplain #settle settle} first.
     * The token is made without asking ZooKeeper, so it may be stale; then a commit that checks it fails.
     *
     * @throws RetriableException the fence is not raised yet
     */
    public FenceToken fenceToken() {
        rescue.requireOff();
        int seen = version.get();
        if (seen == NOT_RAISED) {
            throw new RetriableException("node " + node + " has not raised its fence yet");
        }
        return new FenceToken(node, seen);
    }

    /**
     * Replaces a stale fence token. It asks ZooKeeper, and does not raise the fence, so the node's other tokens stay valid.
     *
     * @throws SupersededException another instance of this node has started
     */
    public FenceToken renewedFenceToken() {
        refresh();
        return fenceToken();
    }

    public String node() {
        return node;
    }

    /** The id of this run of the process. */
    public String instanceId() {
        return record.instanceId();
    }

    /** The id of the data directory. */
    public String installationId() {
        return record.installationId();
    }

    Znodes znodes() {
        return znodes;
    }

    /**
     * Applies a write exactly once (steps 2 and 3).
     *
     * @throws ZnodeConflictException  an operation of the write does not fit; not applied. The index counts the
     *                                 write's own operations
     * @throws SupersededException     another instance of this node has started; not applied
     * @throws RetriableException      not applied within the deadline, and it never will be
     * @throws UnknownOutcomeException still unknown at the deadline; see {@link #settle}
     */
    public <R> R write(FencedWrite<R> write, Deadline deadline) {
        Retry retry = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE);
        while (true) {
            int used = version.get();
            List<ZnodeOp> ops = new ArrayList<>();
            ops.add(new ZnodeOp.Check(path, used));
            ops.addAll(write.ops());
            WriteNotes.Note note = notes.sending(ops.subList(1, ops.size()));
            RuntimeException failure;
            try {
                return write.applied(send(ops, note));
            } catch (ZnodeConflictException e) {
                if (e.opIndex() > 0) {
                    throw new ZnodeConflictException(e.opIndex() - 1, e.kind(), e.path());
                }
                refresh();
                failure = e;
            } catch (NotConnectedException e) {
                throw e; // the call has already waited for a connection; the caller decides whether to retry
            } catch (RetriableException e) {
                failure = e;
            } catch (UnknownOutcomeException e) {
                LOG.info("the outcome of a write is unknown; checking it: {}", e.getMessage());
                Optional<R> found = settle(used, write::find, deadline, e);
                if (found.isPresent()) {
                    note.applied(List.of());
                    return found.get();
                }
                note.refused();
                failure = e;
            }
            if (!retry.pause(deadline)) {
                throw new RetriableException("not applied within the deadline", failure);
            }
        }
    }

    /** Returns the paths of the operations after the first, which checks the fence. */
    private List<String> send(List<ZnodeOp> fenced, WriteNotes.Note note) {
        List<String> paths;
        try {
            paths = znodes.multi(fenced).subList(1, fenced.size());
        } catch (ZnodeConflictException | RetriableException | RequestTooLargeException e) {
            note.refused();
            throw e;
        }
        note.applied(paths);
        return paths;
    }

    /**
     * Applies a write that may be lost, or repeated, without harm; but not when another instance of this node has started.
     *
     * @throws ZnodeConflictException  an operation of the write does not fit; not applied. The index counts the write's own
     *                                 operations
     * @throws SupersededException     another instance of this node has started; not applied
     * @throws RetriableException      not applied
     * @throws UnknownOutcomeException perhaps applied
     */
    public void writeOnce(List<ZnodeOp> ops) {
        List<ZnodeOp> fenced = new ArrayList<>();
        fenced.add(new ZnodeOp.Check(path, version.get()));
        fenced.addAll(ops);
        try {
            var _ = send(fenced, notes.sending(ops));
        } catch (ZnodeConflictException e) {
            if (e.opIndex() > 0) {
                throw new ZnodeConflictException(e.opIndex() - 1, e.kind(), e.path());
            }
            refresh();
            throw new RetriableException("the fence was raised meanwhile: " + path, e);
        }
    }

    /**
     * Makes sure that nothing that this writer has sent so far can be applied any more, then looks for what was
     * (step 3).
     *
     * @throws UnknownOutcomeException could not be done within the deadline
     */
    public <R> Optional<R> settle(Supplier<Optional<R>> find, Deadline deadline) {
        return settle(version.get(), find, deadline, null);
    }

    private <R> Optional<R> settle(int used, Supplier<Optional<R>> find, Deadline deadline,
            @Nullable UnknownOutcomeException cause) {
        Retry retry = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE);
        while (true) {
            RuntimeException failure;
            try {
                failpoints.reach(FenceFailpoints.BEFORE_SETTLING);
                raiseAbove(used);
                Optional<R> found = readSettled(find);
                failpoints.reach(FenceFailpoints.AFTER_SETTLING);
                return found;
            } catch (RetriableException e) {
                failure = e;
            }
            // Without a connection it has waited long enough, as in write.
            if (failure instanceof NotConnectedException || !retry.pause(deadline)) {
                if (cause != null) {
                    failure.addSuppressed(cause);
                }
                throw new UnknownOutcomeException(
                        "not known whether a write of node " + node + " was applied; ask again", failure);
            }
        }
    }

    /**
     * Runs reads that see everything this writer has written so far, and everything written before its fence was last
     * raised.
     *
     * @throws RetriableException the session changed meanwhile, or a server lags: try again
     */
    public <T> T readSettled(Supplier<T> reads) {
        long session = znodes.sessionId();
        int expected = version.get();
        Znode seen = readMine();
        if (session == 0 || seen.version() < expected) {
            throw new RetriableException("the ZooKeeper server lags: fence=" + path + " expected=" + expected
                    + " actual=" + seen.version());
        }
        T result = reads.get();
        if (znodes.sessionId() != session) {
            throw new RetriableException("the ZooKeeper session changed while reading: before=" + session);
        }
        return result;
    }

    private void raiseAbove(int used) {
        while (version.get() <= used) {
            try {
                znodes.multi(List.of(new ZnodeOp.SetData(path, WriterRecord.CODEC.text(record), used)));
                raiseSeen(used + 1);
            } catch (ZnodeConflictException e) {
                refresh();
                if (version.get() <= used) {
                    throw new RetriableException("the ZooKeeper server lags: fence=" + path + " used=" + used, e);
                }
            } catch (UnknownOutcomeException e) {
                throw new RetriableException("the fence may or may not be raised: " + path, e);
            }
        }
    }

    /** Learns the fence's version after a conflict. */
    private void refresh() {
        raiseSeen(readMine().version());
    }

    private Znode readMine() {
        long session = znodes.sessionId();
        Znode seen = znodes.read(path).orElseThrow(this::deleted);
        seenInSession = session;
        WriterRecord found = WriterRecord.CODEC.parse(seen.text(), path);
        // A stale read may show the record of an earlier instance; its version is then lower.
        if (!found.equals(record) && seen.version() >= version.get()) {
            throw new SupersededException("another process has started as node " + node + ": instance="
                    + found.instanceId() + " installation=" + found.installationId() + "; this one is instance="
                    + record.instanceId() + " installation=" + record.installationId() + " and must stop");
        }
        return seen;
    }

    /** A node is removed only while it has no session. So a fence that vanishes in a session was deleted by hand, perhaps with all else. */
    private RuntimeException deleted() {
        return seenInSession != 0 && seenInSession == znodes.sessionId()
                ? rescue.enter("its znodes were deleted from ZooKeeper while it ran: " + path + " is gone")
                : new SupersededException("the fence of node " + node + " was deleted: " + path);
    }

    private void raiseSeen(int seen) {
        version.accumulateAndGet(seen, Math::max);
    }

    public Ticker ticker() {
        return ticker;
    }
}
