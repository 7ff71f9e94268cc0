package io.millrace.storage.cold;

import io.millrace.storage.medium.PartFile;

/** The bytes of a cold part as they are, a few megabytes for each request. Owned by one thread. */
final class ColdPartFile implements PartFile {
    private static final int WINDOW_BYTES = 8 << 20;

    private final ColdFile file;
    private byte[] window = new byte[0];
    private long windowOffset;

    ColdPartFile(ColdFile file) {
        this.file = file;
    }

    @Override
    public long sizeBytes() {
        return file.sizeBytes();
    }

    @Override
    public int read(long fromOffset, byte[] into, int at, int count) {
        if (fromOffset >= sizeBytes()) {
            return -1;
        }
        if (fromOffset < windowOffset || fromOffset >= windowOffset + window.length) {
            window = file.read(fromOffset, (int) Math.min(WINDOW_BYTES, sizeBytes() - fromOffset));
            windowOffset = fromOffset;
        }
        int from = (int) (fromOffset - windowOffset);
        int length = Math.min(count, window.length - from);
        System.arraycopy(window, from, into, at, length);
        return length;
    }

    @Override
    public void close() {
        window = new byte[0];
    }
}
