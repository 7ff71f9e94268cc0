package io.millrace.formats.columnar;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Limits the metadata and decompressed data that a reader holds at one time. Owned by one thread. */
public final class UnpackBudget {
    private static final long MAX_BYTES = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);

    private long heldBytes;

    /** Call before allocating. Returns the size. */
    public int reserve(long sizeBytes) {
        ColumnarBytes.require(sizeBytes >= 0, "a size is negative");
        if (sizeBytes > MAX_BYTES - heldBytes) {
            throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE, "The data needs more than " + MAX_BYTES
                    + " bytes to decompress, the limit of this node. Write smaller pages or batches");
        }
        heldBytes += sizeBytes;
        return (int) sizeBytes;
    }

    public void release(long sizeBytes) {
        heldBytes -= sizeBytes;
    }

    public long heldBytes() {
        return heldBytes;
    }
}
