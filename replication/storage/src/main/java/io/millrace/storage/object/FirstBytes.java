package io.millrace.storage.object;

import java.io.IOException;
import java.io.InputStream;

/** The start of another stream, which it closes. For one thread. */
final class FirstBytes extends InputStream {
    private final InputStream whole;
    private long leftBytes;

    FirstBytes(InputStream whole, long lengthBytes) {
        this.whole = whole;
        this.leftBytes = lengthBytes;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (leftBytes == 0) {
            return length == 0 ? 0 : -1;
        }
        int count = whole.read(into, offset, (int) Math.min(length, leftBytes));
        leftBytes -= Math.max(0, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        whole.close();
    }
}
