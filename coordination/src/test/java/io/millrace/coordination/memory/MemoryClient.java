package io.millrace.coordination.memory;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.MemoryRequest.State;
import io.millrace.coordination.znode.SessionListener;
import io.millrace.coordination.znode.SessionState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client as its service has it: the session, the connection, and the server at its other end with its view of the tree.
 * What the steps mean stands at {@link MemoryZnodes}, through which all others use it. For any thread.
 */
final class MemoryClient {
    private final MemoryZooKeeper service;
    private final Transit transit;
    private final MemoryWatches watches = new MemoryWatches();
    private final List<SessionListener> listeners = new CopyOnWriteArrayList<>();
    private volatile long session;
    private volatile SessionState state = SessionState.CONNECTED;
    private volatile boolean isClosed;
    // Guarded by the service's lock:
    private @Nullable MemoryConnection connection;
    private int lag;
    /** The last transaction that its server shows. */
    private long view;
    /** No server that shows less than this takes the session. */
    private long seenTxn;

    MemoryClient(MemoryZooKeeper service, Transit transit) {
        this.service = service;
        this.transit = transit;
        synchronized (service) {
            service.add(this);
            openSession();
        }
    }

    /** A session is opened by a transaction, so its first server shows all before it. Under the lock. */
    private void openSession() {
        session = service.openSession();
        view = service.lastTxn();
        seenTxn = view;
        connection = new MemoryConnection(session);
    }

    long session() {
        return session;
    }

    SessionState state() {
        return state;
    }

    void listen(SessionListener listener) {
        listeners.add(listener);
    }

    MemoryWatches watches() {
        return watches;
    }

    // --- connection and session

    void disconnect() {
        disconnectIf(_ -> true);
    }

    /** Connection and state change in one step, because another thread may connect anew at any time. */
    private void disconnectIf(Predicate<MemoryConnection> isMeant) {
        synchronized (service) {
            if (connection == null || !isMeant.test(connection)) {
                return;
            }
            breakConnection();
            state = SessionState.SUSPENDED;
        }
        tell(SessionState.SUSPENDED);
    }

    private void breakConnection() {
        synchronized (service) {
            MemoryConnection broken = connection;
            if (broken == null) {
                return;
            }
            connection = null;
            watches.clear();
            broken.breakOff().forEach(call -> service.stray(call.ops(), broken.session(), false));
        }
    }

    void reconnect() {
        if (isClosed) {
            return;
        }
        disconnect();
        boolean isLost;
        synchronized (service) {
            isLost = session == 0 || !service.isLive(session);
        }
        if (isLost && state != SessionState.LOST) {
            become(SessionState.LOST);
        }
        synchronized (service) {
            if (isLost) {
                openSession();
            } else {
                service.reattached(session);
                view = Math.max(seenTxn, service.lastTxn() - lag);
                connection = new MemoryConnection(session);
            }
            if (watches.markAll()) {
                service.notifyLater(this);
            }
            state = SessionState.RECONNECTED;
        }
        tell(SessionState.RECONNECTED);
        service.flushNotices();
    }

    void expire() {
        boolean wasConnected = state.isConnected();
        service.endSession(session);
        if (wasConnected) {
            reconnect();
        }
    }

    long giveUpSession() {
        long old = session;
        disconnect();
        session = 0;
        become(SessionState.LOST);
        return old;
    }

    void kill() {
        isClosed = true;
        breakConnection();
        service.remove(this);
    }

    /** Ends the session at once if there is a connection. */
    void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        boolean isConnected;
        synchronized (service) {
            isConnected = connection != null;
            if (connection != null) {
                connection.arriveForsaken(this, true);
            }
        }
        breakConnection();
        service.remove(this);
        if (isConnected) {
            service.endSession(session);
        }
    }

    private void become(SessionState next) {
        state = next;
        tell(next);
    }

    private void tell(SessionState next) {
        listeners.forEach(listener -> listener.sessionChanged(next));
    }

    // --- what the server shows

    void lagBehind(int transactions) {
        synchronized (service) {
            lag = Math.clamp(transactions, 0, MemoryZooKeeper.MAX_LAG);
            learnOf(service.lastTxn());
        }
        service.flushNotices();
    }

    void catchUp(int transactions) {
        synchronized (service) {
            if (connection != null) {
                advance(Math.min(service.lastTxn(), view + Math.max(0, transactions)));
            }
        }
        service.flushNotices();
    }

    long behind() {
        synchronized (service) {
            return service.lastTxn() - view;
        }
    }

    // --- the same, under the service's lock

    void learnOf(long lastTxn) {
        if (connection != null) {
            advance(lastTxn - lag);
        }
    }

    /** After a write, or what it conflicted with. */
    void showNewest() {
        advance(service.lastTxn());
    }

    private void advance(long toTxn) {
        if (toTxn > view) {
            if (watches.mark(service.changedIn(view, toTxn))) {
                service.notifyLater(this);
            }
            view = toTxn;
        }
    }

    long view() {
        return view;
    }

    /** Lets what interrupted callers left behind arrive. */
    void arriveForsaken() {
        if (connection != null && service.isLive(connection.session())) {
            connection.arriveForsaken(this, false);
        }
    }

    /** Its next server may show less than this one, down to what the client has seen. */
    long oldestNeeded() {
        return Math.max(seenTxn, service.lastTxn() - MemoryZooKeeper.MAX_LAG);
    }

    void startNotices() {
        transit.notices(watches::deliver);
    }

    // --- calls

    /** Sends a request and waits for its answer; null if there is no connection. */
    <T> @Nullable MemoryRequest<T> exchange(ZnodeCall call, Supplier<T> body) {
        MemoryRequest<T> request = new MemoryRequest<>(call, body);
        MemoryConnection used;
        synchronized (service) {
            used = connection;
            if (used == null) {
                return null;
            }
            used.send(request);
        }
        transit.request(call);
        if (Thread.currentThread().isInterrupted()) {
            synchronized (service) {
                request.forsake();
            }
            return request;
        }
        boolean isExpired;
        synchronized (service) {
            isExpired = request.state() == State.SENT && !service.isLive(used.session());
            if (!isExpired) {
                used.arrive(request, this);
            }
        }
        service.flushNotices();
        if (isExpired) {
            disconnectIf(used::equals);
        }
        if (request.state() == State.LOST) {
            return request;
        }
        transit.reply(call);
        if (!Thread.currentThread().isInterrupted()) {
            synchronized (service) {
                seenTxn = Math.max(seenTxn, used.receive(request));
            }
        }
        return request;
    }

    /** Waits for a connection as long as the {@link Transit} does. */
    void requireConnected(ZnodeCall call) {
        while (isClosed || !state.isConnected()) {
            if (isClosed || !transit.awaitRetry(call)) {
                throw new RetriableException("not sent: no connection: " + call);
            }
        }
    }
}
