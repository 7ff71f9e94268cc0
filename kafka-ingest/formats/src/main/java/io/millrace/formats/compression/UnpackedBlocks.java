package io.millrace.formats.compression;

import java.io.IOException;
import java.io.InputStream;

/** Bytes that are unpacked block by block. Owned by one thread. */
public abstract class UnpackedBlocks extends InputStream {
    protected final InputStream in;
    protected byte[] plain = {};
    /** What is left of the block: {@code plain[position, end)}. */
    protected int position;
    protected int end;

    protected UnpackedBlocks(InputStream in) {
        this.in = in;
    }

    /** Unpacks what comes next, which may be nothing. @return false at the end */
    protected abstract boolean next() throws IOException;

    @Override
    public final int read() throws IOException {
        return fill() ? plain[position++] & 0xFF : -1;
    }

    @Override
    public final int read(byte[] target, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, end - position);
        System.arraycopy(plain, position, target, from, count);
        position += count;
        return count;
    }

    private boolean fill() throws IOException {
        while (position == end) {
            if (!next()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public final void close() throws IOException {
        in.close();
    }
}
