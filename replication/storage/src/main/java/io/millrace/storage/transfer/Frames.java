package io.millrace.storage.transfer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The wire format, see the package: its numbers, and the client's side of writing and reading it. */
final class Frames {
    static final int MAGIC = 0x4D4C5452;
    static final byte VERSION = 1;
    static final int HEADER_BYTES = 10;
    /** A part record has a few hundred bytes and one source range per topic partition. */
    static final int MAX_PAYLOAD_BYTES = 16 << 20;
    static final int MAX_REQUEST_BYTES = 4096;

    static final byte GET_PART = 1;
    static final byte GET_STATE = 2;
    static final byte PART = 3;
    static final byte STATE = 4;
    static final byte STATE_PART = 5;
    static final byte REFUSED = 6;
    static final byte HELLO = 7;
    static final byte CHALLENGE = 8;
    static final byte PROOF = 9;
    static final byte PROVEN = 10;
    static final byte WELCOME = 11;
    static final byte HAS_COPY = 20;
    static final byte COPY = 21;
    static final byte GET_HOLDINGS = 12;
    static final byte OPEN_CALLS = 30;
    static final byte CALLS_OPEN = 31;
    static final byte CALL = 32;
    static final byte PIECE = 33;
    static final byte TAKEN = 34;
    static final byte END = 35;
    static final byte BEAT = 36;

    static final byte NOT_HERE = 1;
    static final byte WRONG_CLUSTER = 2;
    static final byte NOT_UNDERSTOOD = 3;
    static final byte FAILED = 4;
    static final byte NOT_PROVEN = 5;
    static final byte COVERED = 6;

    private Frames() {}

    static byte[] utf8(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 0xFFFF) {
            throw new IllegalArgumentException("text of " + bytes.length + " bytes does not fit a frame");
        }
        return bytes;
    }

    /** The beginning of a request; the argument is to be put behind it. */
    static ByteBuffer request(String clusterId, byte type, int argumentBytes) {
        byte[] cluster = utf8(clusterId);
        int length = 2 + cluster.length + argumentBytes;
        return ByteBuffer.allocate(HEADER_BYTES + length)
                .putInt(MAGIC)
                .put(VERSION)
                .put(type)
                .putInt(length)
                .putShort((short) cluster.length)
                .put(cluster);
    }

    static void send(Socket socket, ByteBuffer request) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.write(request.array(), request.arrayOffset(), request.position());
        out.flush();
    }

    /** The payload of the next frame, which must be of that type. */
    static ByteBuffer receive(DataInputStream in, byte expectedType) throws IOException, RefusedException {
        byte[] start = new byte[HEADER_BYTES];
        in.readFully(start);
        ByteBuffer header = ByteBuffer.wrap(start);
        int magic = header.getInt();
        byte version = header.get();
        byte type = header.get();
        int length = header.getInt();
        if (magic != MAGIC || version != VERSION || length < 0 || length > MAX_PAYLOAD_BYTES) {
            throw new IOException(
                    "not a frame of the transfer protocol: magic=" + Integer.toHexString(magic) + " version="
                            + version + " length=" + length);
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        ByteBuffer payload = ByteBuffer.wrap(bytes);
        try {
            if (type == REFUSED) {
                byte reason = payload.get();
                if (reason == NOT_PROVEN) {
                    throw new PeerAuthenticationException(text(payload), null);
                }
                throw refused(reason, text(payload));
            }
            if (type != expectedType || length < minimalLength(expectedType)) {
                throw new IOException(
                        "frame of type " + type + " with " + length + " bytes instead of type " + expectedType);
            }
        } catch (java.nio.BufferUnderflowException e) {
            throw new IOException("frame of type " + type + " is cut short", e);
        }
        return payload;
    }

    private static int minimalLength(byte type) {
        return switch (type) {
            case PART -> 18;
            case STATE -> 14;
            case COPY -> 1;
            case CHALLENGE -> ClusterSecret.NONCE_BYTES;
            case PROVEN -> 1 + ClusterSecret.CODE_BYTES;
            default -> 0;
        };
    }

    private static RefusedException refused(byte reason, String message) {
        return new RefusedException(switch (reason) {
            case NOT_HERE -> RefusedException.Reason.NOT_HERE;
            case COVERED -> RefusedException.Reason.COVERED;
            case WRONG_CLUSTER -> RefusedException.Reason.WRONG_CLUSTER;
            case NOT_UNDERSTOOD -> RefusedException.Reason.NOT_UNDERSTOOD;
            default -> RefusedException.Reason.FAILED;
        }, message);
    }

    static String text(ByteBuffer payload) throws IOException {
        int length = Short.toUnsignedInt(payload.getShort());
        if (length > payload.remaining()) {
            throw new IOException("text of " + length + " bytes in a frame with " + payload.remaining() + " left");
        }
        byte[] bytes = new byte[length];
        payload.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
