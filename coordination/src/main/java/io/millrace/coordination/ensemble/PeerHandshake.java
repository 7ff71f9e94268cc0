package io.millrace.coordination.ensemble;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The exchange that begins each connection between two servers, in the place of ZooKeeper's SASL. Each side proves that it knows one of the
 * other's credentials, without sending it. Any thread.
 *
 * <pre>
 * acceptor   version (1), id, length of the list, nonce
 * connector  nonce, number of codes, one code for each of its credentials
 * acceptor   accepted (0 or 1); if so: empty (0 or 1), node is new (0 or 1), number of codes, its codes
 * </pre>
 */
final class PeerHandshake {
    private static final int VERSION = 1;
    private static final int NONCE_BYTES = 32;
    private static final int CODE_BYTES = 32;
    private static final String ALGORITHM = "HmacSHA256";
    private static final String CONNECTOR = "zookeeper connector";
    private static final String ACCEPTOR = "zookeeper acceptor";
    private static final String OTHER_SECRET = "the two nodes have different interserver_http_credentials";

    private final SecureRandom random = new SecureRandom();
    private final EnsembleSettings settings;
    private final BooleanSupplier isEmpty;

    PeerHandshake(EnsembleSettings settings, BooleanSupplier isEmpty) {
        this.settings = settings;
        this.isEmpty = isEmpty;
    }

    /** @throws IOException also if the other side is refused */
    void accept(Socket socket, DataInputStream in) throws IOException {
        byte[] ownNonce = nonce();
        send(socket, new byte[] {VERSION, (byte) settings.id(), (byte) settings.servers().size()}, ownNonce);
        byte[] otherNonce = read(in, NONCE_BYTES);
        if (!readsValidCode(in, CONNECTOR, otherNonce, ownNonce)) {
            send(socket, new byte[] {0});
            throw new IOException(OTHER_SECRET);
        }
        send(socket, new byte[] {1, (byte) (isEmpty.getAsBoolean() ? 1 : 0), (byte) (settings.isNodeNew() ? 1 : 0)},
                codes(ACCEPTOR, otherNonce, ownNonce));
    }

    /** @throws IOException also if one side refuses the other */
    PeerAnswer.Given connect(Socket socket) throws IOException {
        // There is no buffer, because the bytes that follow the handshake are ZooKeeper's.
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (in.readUnsignedByte() != VERSION) {
            throw new IOException("it is no server of a Millrace node, or zookeeper.secure differs");
        }
        int otherId = in.readUnsignedByte();
        int serverCount = in.readUnsignedByte();
        if (serverCount != settings.servers().size()) {
            throw new IOException("its list zookeeper.node has " + serverCount + " servers");
        }
        byte[] otherNonce = read(in, NONCE_BYTES);
        byte[] ownNonce = nonce();
        send(socket, ownNonce, codes(CONNECTOR, ownNonce, otherNonce));
        if (!in.readBoolean()) {
            throw new IOException(OTHER_SECRET);
        }
        PeerAnswer.Given answer = new PeerAnswer.Given(otherId, in.readBoolean(), in.readBoolean());
        if (!readsValidCode(in, ACCEPTOR, ownNonce, otherNonce)) {
            throw new IOException(OTHER_SECRET);
        }
        return answer;
    }

    /** The same on an election port, for a connection that only asks. ZooKeeper closes it, since no server has the id 0. */
    PeerAnswer.Given ask(Socket socket) throws IOException {
        new DataOutputStream(socket.getOutputStream()).writeLong(0);
        return connect(socket);
    }

    private boolean readsValidCode(DataInputStream in, String side, byte[] connectorNonce, byte[] acceptorNonce)
            throws IOException {
        List<byte[]> expected = settings.secret()
                .credentials()
                .stream()
                .map(credential -> code(credential, side, connectorNonce, acceptorNonce))
                .toList();
        boolean isValid = settings.secret().allowsNone();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            byte[] shown = read(in, CODE_BYTES);
            isValid |= expected.stream().anyMatch(code -> MessageDigest.isEqual(code, shown));
        }
        return isValid;
    }

    private byte[] codes(String side, byte[] connectorNonce, byte[] acceptorNonce) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(settings.secret().credentials().size());
        for (String credential : settings.secret().credentials()) {
            out.writeBytes(code(credential, side, connectorNonce, acceptorNonce));
        }
        return out.toByteArray();
    }

    private static byte[] code(String credential, String side, byte[] connectorNonce, byte[] acceptorNonce) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(credential.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            mac.update(side.getBytes(StandardCharsets.UTF_8));
            mac.update(connectorNonce);
            return mac.doFinal(acceptorNonce);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }

    private byte[] nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return nonce;
    }

    private static byte[] read(DataInputStream in, int sizeBytes) throws IOException {
        byte[] bytes = new byte[sizeBytes];
        in.readFully(bytes);
        return bytes;
    }

    private static void send(Socket socket, byte[]... pieces) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        for (byte[] piece : pieces) {
            message.writeBytes(piece);
        }
        message.writeTo(socket.getOutputStream());
        socket.getOutputStream().flush();
    }
}
