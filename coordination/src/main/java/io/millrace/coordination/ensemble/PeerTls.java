package io.millrace.coordination.ensemble;

import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings.Check;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.InstantSource;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.common.QuorumX509Util;

/**
 * Makes the TLS sockets between servers from the node's current certificates. As on the part transfer port, each side must show a
 * certificate of a trusted authority, whatever name is in it. Any thread.
 */
final class PeerTls extends QuorumX509Util {
    private static final int FIRST_BYTES_TIMEOUT_MS = 5_000;

    private final TlsFiles accepting;
    private final TlsFiles connecting;

    PeerTls(EnsembleSettings.Certificates certificates) {
        accepting = TlsFiles.load(certificates.accepting().withCheck(Check.STRICT), InstantSource.system());
        connecting = TlsFiles.load(certificates.connecting(), InstantSource.system());
    }

    TlsFiles accepting() {
        return accepting;
    }

    /** Reads the files that have changed, for the connections that begin afterwards. */
    void renew() {
        accepting.look();
        connecting.look();
    }

    @Override
    public SSLSocket createSSLSocket() throws IOException {
        SSLSocket socket = (SSLSocket) connecting.context().getSocketFactory().createSocket();
        socket.setEnabledProtocols(connecting.protocols(socket.getEnabledProtocols()));
        return socket;
    }

    @Override
    public SSLSocket createSSLSocket(Socket accepted, byte[] consumed) throws IOException {
        SSLSocket socket = (SSLSocket) accepting.context()
                .getSocketFactory()
                .createSocket(accepted, new ByteArrayInputStream(consumed), true);
        socket.setNeedClientAuth(true);
        socket.setEnabledProtocols(accepting.protocols(socket.getEnabledProtocols()));
        return socket;
    }

    @Override
    public int getSslHandshakeTimeoutMillis() {
        return FIRST_BYTES_TIMEOUT_MS;
    }
}
