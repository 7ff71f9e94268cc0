package io.millrace.coordination.ensemble;

import io.millrace.coordination.embedded.DurableSnapLog;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.auth.QuorumAuthLearner;
import org.apache.zookeeper.server.quorum.auth.QuorumAuthServer;

/** ZooKeeper's server, with the nodes' handshake and certificates between peers, and without a vote until it has caught up. Any thread. */
final class GuardedPeer extends QuorumPeer {
    /** ZooKeeper's value for the zxid and the epoch of a server that has no data and is no founder. */
    static final long NO_VOTE = -1;

    private static final int ANSWER_TIMEOUT_MS = 3_000;
    private static final int CONNECTION_THREAD_COUNT = 20;

    private final EnsembleSettings settings;
    private final Optional<PeerTls> tls;
    private final PeerHandshake handshake;
    private volatile boolean isStarted;

    GuardedPeer(EnsembleSettings settings, Optional<PeerTls> tls) throws SaslException {
        this.settings = settings;
        this.tls = tls;
        this.handshake = new PeerHandshake(settings, this::isEmpty);
        replace("authServer", acceptor());
        replace("authLearner", connector());
        tls.ifPresent(sockets -> replace("x509Util", sockets));
    }

    /** Replaces ZooKeeper's own handling of its files, before that has read or written one. */
    @Override
    public void setTxnFactory(FileTxnSnapLog unused) {
        try {
            unused.close();
            super.setTxnFactory(new DurableSnapLog(settings.directory()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** ZooKeeper would put its own authentication back here. */
    @Override
    public void initialize() {}

    /** ZooKeeper has interfaces for these parts, but lets only its own package choose their implementations. */
    private void replace(String fieldName, Object part) {
        try {
            Field field = QuorumPeer.class.getDeclaredField(fieldName);
            field.setAccessible(true);
            field.set(this, part);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of ZooKeeper has no QuorumPeer." + fieldName, e);
        }
    }

    private QuorumAuthServer acceptor() {
        return new QuorumAuthServer() {
            @Override
            public void authenticate(Socket socket, DataInputStream in) throws IOException {
                handshake.accept(socket, in);
            }

            @Override
            public void shutdown() {}
        };
    }

    private QuorumAuthLearner connector() {
        return new QuorumAuthLearner() {
            @Override
            public void authenticate(Socket socket, String hostName) throws IOException {
                var _ = handshake.connect(socket);
            }

            @Override
            public void shutdown() {}
        };
    }

    /** The last argument moves handshakes off the listener's thread, where one silent connection would hold up an election. */
    @Override
    public QuorumCnxManager createCnxnManager() {
        return new QuorumCnxManager(this, getMyId(), getView(), acceptor(), connector(), getTickTime() * getSyncLimit(),
                getQuorumListenOnAllIPs(), CONNECTION_THREAD_COUNT, true);
    }

    @Override
    public synchronized void start() {
        super.start();
        isStarted = true;
    }

    /** Whether the data is loaded and the ports are open. The other questions may be asked only then. */
    boolean isStarted() {
        return isStarted;
    }

    /**
     * Step 2. ZooKeeper alone would vote as soon as it has a leader's snapshot. If that leader failed before the epoch is written, the vote
     * would lose against any outdated server, and so help to elect it.
     */
    @Override
    public long getLastLoggedZxid() {
        return hasVote() ? super.getLastLoggedZxid() : NO_VOTE;
    }

    boolean hasVote() {
        return epoch() != NO_VOTE;
    }

    private boolean isEmpty() {
        return epoch() <= 0 && getLastLoggedZxid() <= 0;
    }

    private long epoch() {
        try {
            return getCurrentEpoch();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int znodeCount() {
        return getZkDb().getNodeCount();
    }

    EnsembleRole role() {
        if (getZabState() == ZabState.BROADCAST && getPeerState() != ServerState.LOOKING) {
            return getPeerState() == ServerState.LEADING ? EnsembleRole.LEADER : EnsembleRole.FOLLOWER;
        }
        return hasVote() ? EnsembleRole.ELECTING : EnsembleRole.WAITING;
    }

    /** Step 3. */
    PeerAnswer ask(int serverId) {
        try (Socket socket = tls.isPresent() ? tls.get().createSSLSocket() : new Socket()) {
            socket.setSoTimeout(ANSWER_TIMEOUT_MS);
            socket.connect(settings.electionAddress(serverId), ANSWER_TIMEOUT_MS);
            PeerAnswer.Given answer = handshake.ask(socket);
            return answer.serverId() == serverId ? answer
                    : new PeerAnswer.Withheld(serverId, "the server there has the id " + answer.serverId());
        } catch (IOException e) {
            String kind = e.getClass().getSimpleName();
            return new PeerAnswer.Withheld(serverId, e.getMessage() == null ? kind : kind + ": " + e.getMessage());
        }
    }
}
