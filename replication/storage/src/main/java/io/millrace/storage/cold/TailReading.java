package io.millrace.storage.cold;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.sst.SstFooter;
import io.millrace.storage.sst.SstIndex;
import java.util.Arrays;

/** Fetches the tail of a file backwards: the footer gives the start of the index, and the index that of the tail. */
final class TailReading {
    /** Enough for most parts of a few megabytes. */
    private static final int FIRST_BYTES = 64 << 10;
    private static final int MOST_BYTES = 1 << 30;

    private final DiskRequests line;
    private final String key;
    private final long sizeBytes;
    private byte[] end = new byte[0];

    private TailReading(DiskRequests line, String key, long sizeBytes) {
        this.line = line;
        this.key = key;
        this.sizeBytes = sizeBytes;
    }

    /** @throws CorruptionException when it is damaged, or not the part's */
    static byte[] read(DiskRequests line, String key, PartId part, long sizeBytes) {
        return new TailReading(line, key, sizeBytes).of(part);
    }

    private byte[] of(PartId part) {
        extendTo(Math.max(0, sizeBytes - FIRST_BYTES));
        extendTo(SstFooter.read(end, sizeBytes).indexOffset());
        SstIndex index = SstIndex.read(part, end, sizeBytes);
        long start = index.offset(index.firstTailBlock());
        extendTo(start);
        byte[] tail = Arrays.copyOfRange(end, (int) (end.length - (sizeBytes - start)), end.length);
        for (int block = index.firstTailBlock(); block < index.blockCount(); block++) {
            var _ = index.decode(block, tail, (int) (index.offset(block) - start));
        }
        return tail;
    }

    private void extendTo(long offset) {
        if (sizeBytes - offset > MOST_BYTES) {
            throw new CorruptionException("its tail would have " + (sizeBytes - offset) + " bytes");
        }
        int missing = (int) (sizeBytes - offset) - end.length;
        if (missing > 0) {
            byte[] longer = Arrays.copyOf(line.read(key, offset, missing), missing + end.length);
            System.arraycopy(end, 0, longer, missing, end.length);
            end = longer;
        }
    }
}
