package io.millrace.formats.columnar;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import org.jspecify.annotations.Nullable;

/** Limits the metadata and the data that a reader holds at one time, besides an input in memory. Owned by one thread. */
public final class UnpackBudget {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private final long maxBytes;
    private final @Nullable Allowance statement;
    private long heldBytes;

    /** For an input in memory. */
    public UnpackBudget() {
        this.maxBytes = Math.min(1 << 30, HEAP_BYTES / 8);
        this.statement = null;
    }

    /** For an input in a file. It may take more, because it counts as memory of its statement. */
    public UnpackBudget(Allowance statement) {
        this.maxBytes = Math.min(Integer.MAX_VALUE - 16, HEAP_BYTES / 4);
        this.statement = statement;
    }

    /** Call before allocating. Returns the size. */
    public int reserve(long sizeBytes) {
        ColumnarBytes.require(sizeBytes >= 0, "a size is negative");
        if (sizeBytes > maxBytes - heldBytes) {
            throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE, "The data needs more than " + maxBytes
                    + " bytes at one time, the limit of this node. Write smaller pages or batches, read fewer columns,"
                    + " or give the node a larger heap");
        }
        count(sizeBytes);
        return (int) sizeBytes;
    }

    public void release(long sizeBytes) {
        count(-sizeBytes);
    }

    private void count(long moreBytes) {
        if (statement != null) {
            statement.hold(moreBytes);
        }
        heldBytes += moreBytes;
    }

    public long heldBytes() {
        return heldBytes;
    }
}
