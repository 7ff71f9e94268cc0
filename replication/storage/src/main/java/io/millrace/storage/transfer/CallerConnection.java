package io.millrace.storage.transfer;

import io.millrace.storage.call.CallOutcome;
import io.millrace.storage.call.CallRequest;
import io.millrace.storage.call.CallWire;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The caller's side of a connection. Callers write to the socket from their own threads. The thread {@code caller-<node>} reads, and
 * answers the callee's heartbeats. It closes the socket when the callee is silent, which also frees whoever is stuck in a write.
 */
final class CallerConnection extends CallLink {
    private static final Logger LOG = LoggerFactory.getLogger(CallerConnection.class);
    /** An older connection takes no further call, so that new secrets and certificates come into force. */
    private static final Duration MAX_AGE = Duration.ofMinutes(1);
    /** How long the end of a call waits for another thread's write, before it ends the connection instead. */
    private static final long END_TIMEOUT_MS = 200;
    private static final int BUFFER_BYTES = 8 << 10;

    /** Where connections wait for their next call. */
    interface Pool {
        void put(CallerConnection idle);

        /** @return whether it was there */
        boolean remove(CallerConnection connection);
    }

    private final String node;
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final Pool pool;
    private final ReentrantLock writing = new ReentrantLock();
    private final AtomicInteger callCount = new AtomicInteger();
    private final long openedNs = System.nanoTime();
    private volatile long writtenNs = openedNs;
    private volatile @Nullable String whyLost;

    CallerConnection(String node, Socket socket, Pool pool) throws IOException {
        this.node = node;
        this.socket = socket;
        this.pool = pool;
        socket.setSoTimeout((int) SILENCE.toMillis());
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    CallWire call(CallRequest request, CallWire back) {
        int number = callCount.incrementAndGet();
        Call call = begin(number);
        call.deliverTo(back);
        byte[] body = request.encode();
        write(new Header(Frames.CALL, number, 0, body.length), body, 0);
        String why = whyLost;
        if (why != null) {
            // The reader may have ended before it could know of this call.
            back.end(CallOutcome.lost(why));
        }
        return call;
    }

    boolean isUsable() {
        return whyLost == null && System.nanoTime() - openedNs < MAX_AGE.toNanos();
    }

    /** The body of the thread that reads. */
    void readAll() {
        byte[] start = new byte[HEADER_BYTES];
        String why = "its reader has failed";
        try {
            while (isUsable() || !pool.remove(this)) {
                in.readFully(start);
                read(Header.decode(ByteBuffer.wrap(start)), in::readFully);
                if (System.nanoTime() - writtenNs >= BEAT_INTERVAL.toNanos() / 2) {
                    beat();
                }
            }
            why = "it is not needed any more";
        } catch (SocketTimeoutException e) {
            why = "the node has been silent for " + SILENCE.toSeconds() + " s";
        } catch (EOFException e) {
            why = "the node has closed it";
        } catch (IOException | RuntimeException e) {
            why = String.valueOf(e);
        } finally {
            abort(why);
        }
    }

    @Override
    void write(Header header, byte[] body, int from) {
        if (!lock(header.type())) {
            return;
        }
        try {
            out.write(header.encode());
            out.write(body, from, header.bodyBytes());
            out.flush();
            writtenNs = System.nanoTime();
        } catch (IOException e) {
            abort(String.valueOf(e));
        } finally {
            writing.unlock();
        }
    }

    private boolean lock(byte type) {
        if (type == Frames.BEAT) {
            return writing.tryLock(); // another thread's write serves as a heartbeat
        }
        if (type != Frames.END) {
            writing.lock();
            return true;
        }
        try {
            if (writing.tryLock() || writing.tryLock(END_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                return true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        abort("the call was closed in the middle of a message");
        return false;
    }

    @Override
    void freed() {
        if (whyLost == null) {
            pool.put(this);
        }
    }

    void abort(String why) {
        String first = whyLost;
        if (first == null) {
            first = "the connection to node " + node + " is lost: " + why;
            whyLost = first;
        }
        pool.remove(this);
        lost(first);
        try (socket) {
            if (!socket.isClosed() && writing.isLocked()) {
                socket.setSoLinger(true, 0); // or TLS would wait for the write before it sends its close message
            }
        } catch (IOException e) {
            LOG.debug("Closing the connection to node {} failed", node, e);
        }
    }
}
