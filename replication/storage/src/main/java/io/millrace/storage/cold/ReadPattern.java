package io.millrace.storage.cold;

import java.util.BitSet;

/**
 * Which granules of one column a scan has read, and so how many it will probably read next. A scan may go up or down, with several threads,
 * and may skip granules in which no row passes its filter. Each question has a {@code step}: 1 for upwards, -1 for downwards. For any
 * thread.
 */
final class ReadPattern {
    /** A scan that ends early wastes at most this multiple of what it has read. */
    private static final int GROWTH = 4;
    private static final int MOST_LOOKED_BACK = 1024;
    /** Threads leave gaps between them, but not of this size. */
    private static final int MOST_GAP = 256;

    private final int granuleCount;
    private final BitSet read = new BitSet();
    private final BitSet ordered = new BitSet();
    /** How many granules were last requested upwards, and downwards. */
    private final int[] windows = new int[2];

    ReadPattern(int granuleCount) {
        this.granuleCount = granuleCount;
    }

    /** Returns whether the granule is read for the first time. */
    synchronized boolean read(int granule) {
        boolean isNew = !read.get(granule);
        read.set(granule);
        ordered.set(granule);
        return isNew;
    }

    /**
     * How many granules after this one should be on their way. It is 0 until half of the last prefetch is read, so that requests are large.
     *
     * @param isMissing whether this granule is not on its way, so that the last prefetch cannot be trusted
     */
    synchronized int wanted(int granule, int step, boolean isMissing) {
        int left = step > 0 ? granuleCount - 1 - granule : granule;
        int halfway = granule + step * Math.min(left, windows[step > 0 ? 0 : 1] / 2 + 1);
        if (left == 0 || read.get(halfway) || (ordered.get(halfway) && !isMissing)) {
            return 0;
        }
        return Math.min(left, GROWTH * readBefore(granule, step));
    }

    /** The granules read in the longest stretch before this one of which at least half was read. */
    private int readBefore(int granule, int step) {
        int most = Math.min(MOST_LOOKED_BACK, step > 0 ? granule : granuleCount - 1 - granule);
        int count = 0;
        int dense = 0;
        for (int length = 1; length <= most && length - 2 * count <= MOST_GAP; length++) {
            count += read.get(granule - step * length) ? 1 : 0;
            dense = 2 * count >= length ? count : dense;
        }
        return dense;
    }

    synchronized void ordered(int granule, int step, int count) {
        int from = step > 0 ? granule + 1 : granule - count;
        ordered.set(from, from + count);
        windows[step > 0 ? 0 : 1] = count;
    }
}
