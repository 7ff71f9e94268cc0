package io.millrace.storage.transfer;

import io.millrace.coordination.thread.Threads;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connections that wait for another request, because opening them costs as much as a small part or more: those with TLS, and those to a
 * distant peer. Others are not kept, since a new connection finds out sooner that a peer is gone. For any thread.
 */
final class KeptConnections {
    private static final Logger LOG = LoggerFactory.getLogger(KeptConnections.class);
    /** An older connection takes no further request, so that new secrets and certificates come into force. */
    private static final Duration MAX_AGE = Duration.ofSeconds(30);
    /** This is well above the round trips within a region. */
    private static final Duration SLOW_OPENING = Duration.ofMillis(20);

    /** The last used comes last. Guarded by this. */
    private final List<Connection> idle = new ArrayList<>();

    /** Its user closes it, unless it has kept it. */
    final class Connection {
        private final PeerAddress peer;
        private final Socket socket;
        /** Guarded by the outer object. */
        private boolean isKeepable;

        private Connection(PeerAddress peer, Socket socket, boolean isKeepable) {
            this.peer = peer;
            this.socket = socket;
            this.isKeepable = isKeepable;
        }

        Socket socket() {
            return socket;
        }

        /** Only when the whole answer has been read. */
        void keepOrClose() {
            synchronized (KeptConnections.this) {
                if (isKeepable) {
                    idle.add(this);
                    return;
                }
            }
            close();
        }

        private void expire() {
            try {
                Thread.sleep(MAX_AGE);
            } catch (InterruptedException sooner) {
                Thread.currentThread().interrupt();
            }
            synchronized (KeptConnections.this) {
                isKeepable = false;
                if (!idle.remove(this)) {
                    return;
                }
            }
            close();
        }

        void close() {
            try {
                socket.close();
            } catch (IOException e) {
                LOG.debug("The connection to {} has not ended in order", peer, e);
            }
        }
    }

    /**
     * Takes ownership of a new socket.
     *
     * @param opening how long it took to connect and to authenticate
     */
    Connection adopt(PeerAddress peer, Socket socket, Duration opening) {
        boolean isCostly = peer.isSecure() || opening.compareTo(SLOW_OPENING) >= 0;
        Connection connection = new Connection(peer, socket, isCostly);
        if (isCostly) {
            Threads.PLATFORM.startLight("kept-" + peer, connection::expire);
        }
        return connection;
    }

    /** The peer may have closed it meanwhile. */
    synchronized Optional<Connection> take(PeerAddress peer) {
        Optional<Connection> found = idle.reversed().stream().filter(each -> each.peer.equals(peer)).findFirst();
        found.ifPresent(idle::remove);
        return found;
    }
}
