package io.millrace.coordination.ephemeral;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.time.RoundRobin;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps ephemeral znodes in existence. Rounds run on the thread {@code ephemerals} after {@link #start}; without it, on the caller of
 * {@link #round}. A round changes the tree only with version checks, so two rounds at once do no harm.
 */
public final class Ephemerals implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Ephemerals.class);

    /** How many held ephemerals a round checks although no watch has reported a change. */
    private static final int CHECKED_PER_ROUND = 16;

    private final Znodes znodes;
    private final Duration interval;
    private final Map<String, Kept> kept = new ConcurrentHashMap<>();
    /** Released ephemerals that may still exist: their session may live for a long time. */
    private final Map<String, Kept> leaving = new ConcurrentHashMap<>();
    private volatile boolean isClosed;
    private volatile boolean isResigned;
    private volatile @Nullable Loop loop;

    /** @param interval between rounds when idle */
    public Ephemerals(Znodes znodes, Duration interval) {
        this.znodes = znodes;
        this.interval = interval;
        znodes.addSessionListener(_ -> {
            kept.values().forEach(each -> each.isDoubted = true);
            wakeUp();
        });
    }

    /** Starts the thread. Call it only once. */
    public synchronized void start(Loops loops) {
        if (loop != null || isClosed) {
            throw new IllegalStateException("started before or closed");
        }
        RoundRobin turns = new RoundRobin(CHECKED_PER_ROUND);
        Loop created = loops.create(
                LoopSpec.of("ephemerals", "keeping ephemeral znodes", OnFailure.RETRY, interval).startingAtOnce(),
                _ -> round(turns.next(kept.values(), each -> each.isDoubted || each.state != HoldState.HELD)));
        loop = created;
        created.start();
    }

    /**
     * Keeps an ephemeral from now on; makes a first attempt before it returns, and survives its failure.
     *
     * @param path       its parent must exist, now or later: as long as it does not, the hold is pending
     * @param mayReplace whether a value found there, of another session, may be replaced by ours
     */
    public Hold hold(String path, String text, Predicate<String> mayReplace) {
        return keep(new Kept(path, text, mayReplace, false));
    }

    /** As {@link #hold}, but left to others while this process has {@linkplain #resign resigned}. */
    public Hold holdUnlessResigned(String path, String text, Predicate<String> mayReplace) {
        return keep(new Kept(path, text, mayReplace, true));
    }

    /** Releases, or contends again for, all holds of {@link #holdUnlessResigned}. Makes a first attempt before it returns. */
    public void resign(boolean resigned) {
        isResigned = resigned;
        round(kept.values().stream().filter(each -> each.isResignable).toList());
    }

    /** Whether this process leaves work that any node can do to the others. */
    public boolean isResigned() {
        return isResigned;
    }

    private Hold keep(Kept hold) {
        String path = hold.path;
        if (isClosed || kept.putIfAbsent(path, hold) != null) {
            throw new IllegalStateException("closed, or already kept by this process: " + path);
        }
        hold.round();
        hold.watch = znodes.watch(path, () -> {
            hold.isDoubted = true;
            wakeUp();
        });
        hold.isDoubted = true; // the znode may have changed before the watch was set
        return hold;
    }

    /** One attempt for each kept ephemeral, and for each that was released and may still be there. */
    public void round() {
        round(kept.values());
    }

    private void round(Collection<Kept> chosen) {
        chosen.forEach(each -> {
            try {
                each.round();
            } catch (RuntimeException e) {
                // One failure must not keep the round from the other ephemerals.
                LOG.error("ephemeral {} is not held; the next round tries again", each.path, e);
            }
        });
        leaving.values().forEach(Kept::leave);
    }

    private void wakeUp() {
        Optional.ofNullable(loop).ifPresent(Loop::wake);
    }

    /** Releases all and ends the thread. Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        Optional.ofNullable(loop).ifPresent(Loop::close);
        kept.values().forEach(Kept::close);
    }

    private final class Kept implements Hold {
        private final String path;
        private final Predicate<String> mayReplace;
        private final String text;
        private final boolean isResignable;
        private volatile HoldState state = HoldState.PENDING;
        private volatile String blockedBy = "";
        private volatile @Nullable Watch watch;
        private volatile boolean isDoubted;

        Kept(String path, String text, Predicate<String> mayReplace, boolean isResignable) {
            this.isResignable = isResignable;
            this.path = path;
            this.text = text;
            this.mayReplace = mayReplace;
        }

        void round() {
            if (state == HoldState.RELEASED) {
                return;
            }
            isDoubted = false;
            HoldState next = HoldState.PENDING;
            String blocker = "";
            try {
                Optional<Znode> found = znodes.read(path); // step 1
                if (isResignable && isResigned) {
                    deleteIfOurs(found);
                } else if (found.isEmpty()) { // step 2
                    znodes.multi(List.of(create()));
                    next = HoldState.HELD;
                } else {
                    next = meet(found.get());
                    blocker = next == HoldState.BLOCKED ? found.get().text() : "";
                }
            } catch (ZnodeConflictException | UnknownOutcomeException | RetriableException e) {
                // The next round reads the znode's state.
                LOG.debug("ephemeral {} is not held yet: {}", path, e.getMessage());
                next = HoldState.PENDING;
            }
            become(next, blocker);
        }

        private HoldState meet(Znode found) {
            boolean isOfThisSession = found.ephemeralOwner() == znodes.sessionId();
            if (isOfThisSession) { // step 3
                if (!found.text().equals(text)) {
                    znodes.multi(List.of(new ZnodeOp.SetData(path, text, found.version())));
                }
                return HoldState.HELD;
            }
            if (mayReplace.test(found.text())) { // step 4
                znodes.multi(List.of(new ZnodeOp.Delete(path, found.version()), create()));
                return HoldState.HELD;
            }
            return HoldState.BLOCKED; // step 5
        }

        private void deleteIfOurs(Optional<Znode> found) {
            if (found.isPresent() && found.get().ephemeralOwner() == znodes.sessionId()) {
                znodes.multi(List.of(new ZnodeOp.Delete(path, found.get().version())));
            }
        }

        private ZnodeOp create() {
            return new ZnodeOp.Create(path, text, CreateMode.EPHEMERAL);
        }

        private void become(HoldState next, String blocker) {
            HoldState before;
            synchronized (this) {
                before = state;
                if (before != HoldState.RELEASED) {
                    blockedBy = blocker;
                    state = next;
                }
            }
            if (before == HoldState.RELEASED) {
                // Closed during the round: delete what the round has created.
                leave();
            } else if (before != next) {
                if (next == HoldState.BLOCKED) {
                    LOG.info("{} is held by another session: {}", path, blocker.lines().findFirst().orElse(""));
                } else {
                    LOG.debug("ephemeral {}: {} -> {}", path, before, next);
                }
            }
        }

        @Override
        public HoldState state() {
            return state;
        }

        @Override
        public String blockedBy() {
            return blockedBy;
        }

        @Override
        public void close() {
            synchronized (this) {
                if (state == HoldState.RELEASED) {
                    return;
                }
                state = HoldState.RELEASED;
            }
            Watch registered = watch;
            if (registered != null) {
                registered.close();
            }
            kept.remove(path, this);
            leave();
        }

        /** Deletes the znode if this session owns it, now or in later rounds, unless it is held again. */
        private void leave() {
            if (kept.containsKey(path)) {
                leaving.remove(path, this);
                return;
            }
            leaving.put(path, this);
            try {
                deleteIfOurs(znodes.read(path));
                leaving.remove(path, this);
            } catch (ZnodeConflictException | UnknownOutcomeException | RetriableException e) {
                LOG.debug("ephemeral {} is released and may still be there: {}", path, e.getMessage());
            }
        }
    }
}
