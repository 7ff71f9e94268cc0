package io.millrace.storage.transfer;

import io.millrace.coordination.tls.TlsFiles;
import io.millrace.storage.transfer.ClusterSecret.Challenge;
import io.millrace.storage.transfer.ClusterSecret.Credentials;
import io.millrace.storage.transfer.ClusterSecret.Side;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Opens connections on which both sides authenticate each other, as far as the configuration asks for it. For any thread. */
final class PeerConnector {
    private final String clusterId;
    private final Duration connectTimeout;
    private final Duration stallTimeout;
    private final ClientGuard guard;

    PeerConnector(String clusterId, Duration connectTimeout, Duration stallTimeout, ClientGuard guard) {
        this.clusterId = clusterId;
        this.connectTimeout = connectTimeout;
        this.stallTimeout = stallTimeout;
        this.guard = guard;
    }

    ClientGuard guard() {
        return guard;
    }

    int stallTimeoutMs() {
        return (int) stallTimeout.toMillis();
    }

    /** @throws PeerAuthenticationException when one does not accept the other */
    Socket connect(PeerAddress peer) throws IOException, RefusedException {
        if (!peer.isSecure() && !guard.allowsPlain()) {
            throw new PeerAuthenticationException(
                    "the node at " + peer + " has no port with TLS, and this node requires TLS. Set"
                            + " interserver_https_port there; or interserver_http_port here until"
                            + " then",
                    null);
        }
        ClusterSecret secret = guard.secretNow().get();
        Socket socket = open(peer);
        try {
            if (!secret.isKnown() || proveEachOther(secret, socket, peer)) {
                return socket;
            }
        } catch (IOException | RefusedException | RuntimeException e) {
            socket.close();
            throw e;
        }
        socket.close();
        if (!secret.allowsNone()) {
            throw new PeerAuthenticationException("the node at " + peer
                    + " has no cluster secret, so no part is fetched from it. Give it the same"
                    + " interserver_http_credentials as this node, after its upgrade; until then, set allow_empty on"
                    + " this node", null);
        }
        return open(peer);
    }

    private Socket open(PeerAddress peer) throws IOException, RefusedException {
        // No proxy: a node is reached directly, and to look for a proxy costs more than to connect.
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(stallTimeoutMs());
            // Resolved anew for each connection: addresses change when nodes restart.
            socket.connect(new InetSocketAddress(peer.host(), peer.port()), (int) connectTimeout.toMillis());
            return peer.isSecure() ? secured(socket, peer) : socket;
        } catch (IOException | RefusedException e) {
            socket.close();
            throw e;
        }
    }

    private Socket secured(Socket plain, PeerAddress peer) throws IOException, RefusedException {
        TlsFiles tls = guard.tls()
                .orElseThrow(() -> new PeerAuthenticationException("the node at " + peer
                        + " serves parts only over TLS, and this node has no TLS: set interserver_https_port here",
                        null));
        SSLSocket socket = (SSLSocket) tls.context()
                .getSocketFactory()
                .createSocket(plain, peer.host(), peer.port(), true);
        socket.setEnabledProtocols(tls.protocols(socket.getEnabledProtocols()));
        try {
            socket.startHandshake();
            Frames.receive(new DataInputStream(socket.getInputStream()), Frames.WELCOME);
            return socket;
        } catch (SSLException e) {
            throw distrusted(peer, e);
        }
    }

    private static PeerAuthenticationException distrusted(PeerAddress peer, SSLException e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String why = e.getMessage() + (cause.equals(e) ? "" : " (" + cause.getMessage() + ")");
        return new PeerAuthenticationException("the node at " + peer
                + " and this one do not accept each other's certificates: "
                + why + ". Both must be valid now, and signed by an authority in the other's caConfig (openSSL)."
                + " If they are, the network may have cut or damaged the handshake", e);
    }

    /** @return false when the peer knows no secret: an older release, or one without the section; it has closed the connection */
    private boolean proveEachOther(ClusterSecret secret, Socket socket, PeerAddress peer)
            throws IOException, RefusedException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] nonce = ClusterSecret.nonce();
        Frames.send(socket, Frames.request(clusterId, Frames.HELLO, nonce.length).put(nonce));
        ByteBuffer payload;
        try {
            payload = Frames.receive(in, Frames.CHALLENGE);
        } catch (RefusedException e) {
            if (e.reason() == RefusedException.Reason.NOT_UNDERSTOOD) {
                return false;
            }
            throw e;
        }
        byte[] theirs = new byte[ClusterSecret.NONCE_BYTES];
        payload.get(theirs);
        Challenge challenge = new Challenge(clusterId, nonce, theirs);
        List<Credentials> mine = secret.credentials();
        ByteBuffer proof = Frames.request(clusterId, Frames.PROOF, 1 + mine.size() * ClusterSecret.CODE_BYTES);
        proof.put((byte) mine.size());
        mine.forEach(each -> proof.put(ClusterSecret.code(each, Side.CLIENT, challenge)));
        Frames.send(socket, proof);
        payload = Frames.receive(in, Frames.PROVEN);
        int shared = payload.get();
        byte[] code = new byte[ClusterSecret.CODE_BYTES];
        payload.get(code);
        @Nullable
        Credentials known = shared < 0 || shared >= mine.size() ? null : mine.get(shared);
        if (known == null || !ClusterSecret.isCode(code, known, Side.SERVER, challenge)) {
            throw new PeerAuthenticationException(
                    "the node at " + peer
                            + " failed to prove that it has the cluster secret. Check which process listens there",
                    null);
        }
        return true;
    }
}
