package io.millrace.values.text;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Bytes of a stream in one array, for readers that work on arrays. The array grows only as bytes arrive, so a wrong length takes no
 * memory. It never waits for more bytes than were asked for. Used by one thread at a time.
 */
public final class ByteFeed extends InputStream {
    private static final int START_BYTES = 1 << 12;

    private final InputStream source;
    private byte[] bytes = new byte[START_BYTES];
    private int position;
    private int end;

    public ByteFeed(InputStream source) {
        this.source = source;
    }

    /** Valid until the next {@link #fill}. */
    public byte[] array() {
        return bytes;
    }

    public int position() {
        return position;
    }

    public int endExclusive() {
        return end;
    }

    /**
     * Waits until the array is filled up to the given position. Positions stay valid.
     *
     * @return false if the stream ends before that
     */
    public boolean fill(long wantedEndExclusive) {
        while (end < wantedEndExclusive) {
            if (end == bytes.length) {
                bytes = Arrays.copyOf(bytes, Allowance.grownLength(end, end + 1L, 1));
            }
            try {
                int count = source.read(bytes, end, bytes.length - end);
                if (count < 0) {
                    return false;
                }
                end += count;
            } catch (IOException e) {
                throw new UserException(ErrorCode.CANNOT_READ_ALL_DATA, "Cannot read all data: " + e.getMessage(), e);
            }
        }
        return true;
    }

    /** Drops the bytes before {@code next}. Earlier positions are no longer valid. */
    public void consumeTo(int next) {
        position = next;
        if (position >= end - position) {
            System.arraycopy(bytes, position, bytes, 0, end - position);
            end -= position;
            position = 0;
        }
    }

    /** Gives up a large array. Earlier positions are no longer valid. */
    public void shrink() {
        if (bytes.length > START_BYTES && available() <= START_BYTES) {
            bytes = Arrays.copyOfRange(bytes, position, position + START_BYTES);
            end -= position;
            position = 0;
        }
    }

    /** Waits for the next byte and leaves it unread; -1 at the end. */
    public int peek() {
        return fill(position + 1L) ? bytes[position] & 0xFF : -1;
    }

    @Override
    public int read() {
        int next = peek();
        if (next >= 0) {
            consumeTo(position + 1);
        }
        return next;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        if (position == end) {
            return source.read(target, from, length);
        }
        int count = Math.min(length, available());
        System.arraycopy(bytes, position, target, from, count);
        consumeTo(position + count);
        return count;
    }

    /** The unread bytes in the array. */
    @Override
    public int available() {
        return end - position;
    }
}
