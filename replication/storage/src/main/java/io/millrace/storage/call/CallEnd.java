package io.millrace.storage.call;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One side of a call: the messages that have arrived, and the window for outgoing ones. For any thread; no lock is held while sending. */
final class CallEnd implements PeerCall {
    /** What a message costs beyond its bytes, so that empty ones fill the window too. */
    private static final int OVERHEAD_BYTES = 64;
    private static final Duration LONG_WAIT = Duration.ofMinutes(1);

    private final String peer;
    private final CallWire out;
    private final Inbox inbox;

    CallEnd(String peer, Inbox inbox, CallWire out) {
        this.peer = peer;
        this.inbox = inbox;
        this.out = out;
    }

    /** What the other side has sent. It exists before the wire to that side does. Never blocks. */
    static final class Inbox implements CallWire {
        private final Signal signal;
        // Guarded by this.
        private final Deque<byte[]> messages = new ArrayDeque<>();
        private final List<Runnable> whenBroken = new ArrayList<>();
        private long queuedBytes;
        /** Bytes consumed here, and not reported yet. */
        private int takenBytes;
        /** Bytes sent from here, and not reported as consumed. */
        private long unreadBytes;
        private boolean isSending;
        private boolean isClosed;
        private @Nullable CallOutcome over;

        Inbox(Signal signal) {
            this.signal = signal;
        }

        @Override
        public void message(byte[] message) {
            boolean isFlooded;
            synchronized (this) {
                isFlooded = queuedBytes >= WINDOW_BYTES;
                if (over == null && !isFlooded) {
                    messages.add(message);
                    queuedBytes += cost(message);
                }
            }
            if (isFlooded) {
                end(CallOutcome.lost("the other node sent more than " + WINDOW_BYTES + " bytes ahead"));
            }
            signal.raise();
        }

        @Override
        public void taken(int costBytes) {
            synchronized (this) {
                unreadBytes -= costBytes;
            }
            signal.raise();
        }

        @Override
        public void end(CallOutcome outcome) {
            List<Runnable> actions;
            synchronized (this) {
                if (over != null) {
                    return;
                }
                over = outcome;
                actions = List.copyOf(whenBroken);
                whenBroken.clear();
            }
            signal.raise();
            actions.forEach(Runnable::run);
        }

        synchronized boolean isOver() {
            return over != null;
        }
    }

    private static int cost(byte[] message) {
        return message.length + OVERHEAD_BYTES;
    }

    @Override
    public String peer() {
        return peer;
    }

    @Override
    public void send(byte[] message) {
        if (message.length > MAX_MESSAGE_BYTES) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "A message of " + message.length + " bytes for node " + peer
                            + " exceeds the limit of " + MAX_MESSAGE_BYTES + " bytes. Use smaller blocks");
        }
        for (long seen = inbox.signal.count(); !beginSending(message); seen = inbox.signal.count()) {
            await(seen, LONG_WAIT);
        }
        try {
            out.message(message);
        } finally {
            synchronized (inbox) {
                inbox.isSending = false;
            }
            inbox.signal.raise();
        }
    }

    private boolean beginSending(byte[] message) {
        synchronized (inbox) {
            if (inbox.over != null) {
                throw inbox.over.toException();
            }
            if (inbox.isSending || inbox.unreadBytes >= WINDOW_BYTES) {
                return false;
            }
            inbox.isSending = true;
            inbox.unreadBytes += cost(message);
            return true;
        }
    }

    @Override
    public Optional<byte[]> poll(Deadline deadline) {
        while (true) {
            long seen = inbox.signal.count();
            Optional<byte[]> message = take();
            if (message.isPresent() || deadline.isPassed()) {
                return message;
            }
            await(seen, Duration.ofNanos(Math.max(1, deadline.remainingNs())));
        }
    }

    private Optional<byte[]> take() {
        byte[] message;
        int report = 0;
        synchronized (inbox) {
            message = inbox.messages.poll();
            if (message == null) {
                if (inbox.over != null) {
                    throw inbox.over.toException();
                }
                return Optional.empty();
            }
            inbox.queuedBytes -= cost(message);
            inbox.takenBytes += cost(message);
            if (inbox.takenBytes >= WINDOW_BYTES / 4 && inbox.over == null) {
                report = inbox.takenBytes;
                inbox.takenBytes = 0;
            }
        }
        if (report > 0) {
            out.taken(report);
        }
        return Optional.of(message);
    }

    private void await(long seen, Duration timeout) {
        try {
            inbox.signal.awaitBeyond(seen, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PeerLostException("interrupted while waiting for node " + peer, e);
        }
    }

    @Override
    public void onBroken(Runnable action) {
        synchronized (inbox) {
            if (inbox.isClosed) {
                return;
            }
            if (inbox.over == null) {
                inbox.whenBroken.add(action);
                return;
            }
        }
        action.run();
    }

    @Override
    public void close() {
        close(CallOutcome.lost("the call was closed by the other node"));
    }

    void close(CallOutcome outcome) {
        synchronized (inbox) {
            if (inbox.isClosed) {
                return;
            }
            inbox.isClosed = true;
            inbox.over = CallOutcome.lost("the call with node " + peer + " is closed");
            inbox.messages.clear();
            inbox.queuedBytes = 0;
            inbox.whenBroken.clear();
        }
        inbox.signal.raise();
        out.end(outcome);
    }
}
