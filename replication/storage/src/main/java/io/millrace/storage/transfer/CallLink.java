package io.millrace.storage.transfer;

import io.millrace.storage.call.CallOutcome;
import io.millrace.storage.call.CallWire;
import io.millrace.storage.call.PeerCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One side of a connection that carries calls, one after the other. Frames bear the number of their call, so what is still under way
 * for an earlier one is dropped, and the next call need not wait for it. One thread reads; any thread writes.
 */
abstract class CallLink {
    /** The common header, the call's number and a value. */
    static final int HEADER_BYTES = Frames.HEADER_BYTES + 8;
    /** Messages go in pieces, so that heartbeats pass between them and no buffer is as large as a message. */
    static final int PIECE_BYTES = 128 << 10;
    static final Duration BEAT_INTERVAL = Duration.ofSeconds(2);
    static final Duration SILENCE = Duration.ofSeconds(10);
    static final byte[] NOTHING = {};

    private final AtomicReference<@Nullable Call> current = new AtomicReference<>();

    /** The bytes behind a frame's header. */
    @FunctionalInterface
    interface Body {
        void readInto(byte[] target, int from, int length) throws IOException;
    }

    record Header(byte type, int call, int value, int bodyBytes) {
        byte[] encode() {
            return ByteBuffer.allocate(HEADER_BYTES)
                    .putInt(Frames.MAGIC)
                    .put(Frames.VERSION)
                    .put(type)
                    .putInt(8 + bodyBytes)
                    .putInt(call)
                    .putInt(value)
                    .array();
        }

        static Header decode(ByteBuffer bytes) throws IOException {
            boolean isOurs = bytes.getInt() == Frames.MAGIC && bytes.get() == Frames.VERSION;
            byte type = bytes.get();
            int bodyBytes = bytes.getInt() - 8;
            if (!isOurs || bodyBytes < 0 || bodyBytes > PIECE_BYTES) {
                throw new IOException("not a frame of a call: type=" + type + " length=" + bodyBytes);
            }
            return new Header(type, bytes.getInt(), bytes.getInt(), bodyBytes);
        }
    }

    /** A failure is not thrown: it ends the connection, and with it the call. */
    abstract void write(Header header, byte[] body, int from);

    /** The call is over, and the connection is free for the next. */
    abstract void freed();

    /** The wire to the other side. */
    final class Call implements CallWire {
        private final int number;
        private volatile @Nullable CallWire inbox;
        // Owned by the thread that reads.
        private byte @Nullable [] partial;
        private int filled;

        private Call(int number) {
            this.number = number;
        }

        void deliverTo(CallWire target) {
            inbox = target;
        }

        private boolean isCurrent() {
            return equals(current.get());
        }

        @Override
        public void message(byte[] message) {
            int from = 0;
            while (isCurrent()) {
                int length = Math.min(PIECE_BYTES, message.length - from);
                write(new Header(Frames.PIECE, number, message.length, length), message, from);
                from += length;
                if (from == message.length) {
                    return;
                }
            }
        }

        @Override
        public void taken(int costBytes) {
            if (isCurrent()) {
                write(new Header(Frames.TAKEN, number, costBytes, 0), NOTHING, 0);
            }
        }

        @Override
        public void end(CallOutcome outcome) {
            if (current.compareAndSet(this, null)) {
                byte[] body = outcome.encode();
                write(new Header(Frames.END, number, 0, body.length), body, 0);
                freed();
            }
        }

        private void readPiece(CallWire target, Header header, Body body) throws IOException {
            int total = header.value();
            if (total < 0 || total > PeerCall.MAX_MESSAGE_BYTES || header.bodyBytes() > total - filled
                    || (partial != null && partial.length != total)) {
                throw new IOException("a piece of " + header.bodyBytes() + " bytes does not fit a message of " + total);
            }
            byte[] message = partial == null ? new byte[total] : partial;
            body.readInto(message, filled, header.bodyBytes());
            filled += header.bodyBytes();
            partial = message;
            if (filled == total) {
                partial = null;
                filled = 0;
                target.message(message);
            }
        }
    }

    final Call begin(int number) {
        Call call = new Call(number);
        current.set(call);
        return call;
    }

    final boolean isBusy() {
        return current.get() != null;
    }

    /** Any frame but the one that begins a call. */
    final void read(Header header, Body body) throws IOException {
        Call call = current.get();
        CallWire inbox = call == null || call.number != header.call() ? null : call.inbox;
        if (call == null || inbox == null || header.type() == Frames.BEAT) {
            bytes(header, body);
            return;
        }
        switch (header.type()) {
            case Frames.PIECE -> call.readPiece(inbox, header, body);
            case Frames.TAKEN -> inbox.taken(header.value());
            case Frames.END -> {
                CallOutcome outcome = CallOutcome.decode(bytes(header, body));
                if (current.compareAndSet(call, null)) {
                    freed();
                    inbox.end(outcome);
                }
            }
            default -> throw new IOException("frame of type " + header.type() + " in a call");
        }
    }

    static byte[] bytes(Header header, Body body) throws IOException {
        byte[] bytes = new byte[header.bodyBytes()];
        body.readInto(bytes, 0, bytes.length);
        return bytes;
    }

    final void beat() {
        write(new Header(Frames.BEAT, 0, 0, 0), NOTHING, 0);
    }

    /** The connection has ended. */
    final void lost(String why) {
        Call call = current.getAndSet(null);
        CallWire inbox = call == null ? null : call.inbox;
        if (inbox != null) {
            inbox.end(CallOutcome.lost(why));
        }
    }
}
