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

/** Connections that wait for another request, because a TLS handshake costs much more than a small part. For any thread. */
final class KeptConnections {
    private static final Logger LOG = LoggerFactory.getLogger(KeptConnections.class);
    /** An older connection takes no further request, so that new secrets and certificates come into force. */
    private static final Duration MAX_AGE = Duration.ofSeconds(30);

    /** The last used comes last. Guarded by this. */
    private final List<Connection> idle = new ArrayList<>();

    /** Its user closes it, unless it has kept it. */
    final class Connection {
        private final PeerAddress peer;
        private final Socket socket;
        /** Guarded by the outer object. */
        private boolean isKeepable;

        private Connection(PeerAddress peer, Socket socket) {
            this.peer = peer;
            this.socket = socket;
            isKeepable = peer.isSecure();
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

    /** Takes ownership of a new socket. One without TLS is never kept. */
    Connection adopt(PeerAddress peer, Socket socket) {
        Connection connection = new Connection(peer, socket);
        if (peer.isSecure()) {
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
