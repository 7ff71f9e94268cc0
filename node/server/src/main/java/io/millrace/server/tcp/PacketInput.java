package io.millrace.server.tcp;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteFeed;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads the fields of packets, and waits for their bytes. Wrong bytes are a {@link UserException}. Used by one thread at a time. */
record PacketInput(ByteFeed feed) {
    private static final int MAX_NAME_BYTES = 1 << 14;
    private static final int MAX_TEXT_BYTES = 1 << 30;

    ClientPacket readKind() {
        return ClientPacket.of(readNumber());
    }

    int readByte() {
        require(1);
        return feed.read();
    }

    /** An unsigned varint of up to 64 bits. */
    long readNumber() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = readByte();
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new UserException(ErrorCode.INCORRECT_DATA, "A number in the client's packet has more than 64 bits");
    }

    int readCount(int max, String what) {
        long count = readNumber();
        if (count < 0 || count > max) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The client's packet has " + Long.toUnsignedString(count) + " " + what + "; the limit is " + max);
        }
        return (int) count;
    }

    /** A short text. */
    String readName() {
        return new String(take(readCount(MAX_NAME_BYTES, "bytes in a name")), StandardCharsets.UTF_8);
    }

    /** A text that may be long; the current allowance counts it. */
    byte[] readBytes() {
        int length = readCount(MAX_TEXT_BYTES, "bytes in a text");
        return Allowance.leaving(bytes -> bytes.length, () -> take(length));
    }

    String readText() {
        return new String(readBytes(), StandardCharsets.UTF_8);
    }

    void skip(int count) {
        require(count);
        feed.consumeTo(feed.position() + count);
    }

    private byte[] take(int count) {
        require(count);
        Allowance.ask(count);
        byte[] bytes = Arrays.copyOfRange(feed.array(), feed.position(), feed.position() + count);
        skip(count);
        return bytes;
    }

    private void require(int count) {
        if (!feed.fill((long) feed.position() + count)) {
            throw new UserException(ErrorCode.ATTEMPT_TO_READ_AFTER_EOF, "The connection ended inside a packet");
        }
    }
}
