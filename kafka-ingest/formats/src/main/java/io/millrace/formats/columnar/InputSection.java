package io.millrace.formats.columnar;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A range of one input, with a position in it. The input is in memory, or in a file of which only the bytes that are taken come into
 * memory. Those count against the budget of the input until they are released. Owned by one thread.
 */
public final class InputSection {
    /** About one page header. */
    private static final int AHEAD_BYTES = 1 << 10;
    private static final int PIECE_BYTES = 64 << 10;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final @Nullable PlacedBytes file;
    private final long fileOffset;
    private final long sizeBytes;
    private final UnpackBudget budget;
    private long position;
    /** The bytes from {@link #windowStart} on. Without a file, all. */
    private ByteBuffer window;
    private long windowStart;

    private InputSection(@Nullable PlacedBytes file, long fileOffset, long sizeBytes, ByteBuffer window,
            UnpackBudget budget) {
        this.file = file;
        this.fileOffset = fileOffset;
        this.sizeBytes = sizeBytes;
        this.window = window;
        this.budget = budget;
    }

    /** @param bytes a slice that has not been read from */
    public static InputSection of(ByteBuffer bytes, UnpackBudget budget) {
        return new InputSection(null, 0, bytes.limit(), bytes, budget);
    }

    public static InputSection of(PlacedBytes file, long sizeBytes, UnpackBudget budget) {
        return new InputSection(file, 0, sizeBytes, NOTHING, budget);
    }

    public UnpackBudget budget() {
        return budget;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    public long position() {
        return position;
    }

    public long remaining() {
        return sizeBytes - position;
    }

    /** Reads nothing yet. */
    public InputSection slice(long from, long length) {
        ColumnarBytes.checkRange(sizeBytes, from, length);
        return file == null ? of(ColumnarBytes.slice(window, from, length), budget)
                : new InputSection(file, fileOffset + from, length, NOTHING, budget);
    }

    /** Moves past the next bytes and returns them, unread. */
    public InputSection skip(long length) {
        InputSection next = slice(position, length);
        position += length;
        return next;
    }

    public void seek(long to) {
        ColumnarBytes.checkRange(sizeBytes, to, 0);
        position = to;
    }

    /** Leaves the position where it is. */
    public ByteBuffer read(long from, long length) {
        ColumnarBytes.checkRange(sizeBytes, from, length);
        return file == null ? ColumnarBytes.slice(window, from, length)
                : copy(file, from, budget.reserve(length), false);
    }

    public ByteBuffer take(long length) {
        ColumnarBytes.checkRange(sizeBytes, position, length);
        ByteBuffer next = file == null ? read(position, length) : copy(file, position, budget.reserve(length), true);
        position += length;
        return next;
    }

    /** As many of the next bytes as are cheap to hold. */
    public ByteBuffer takeSome() {
        return take(file == null ? remaining() : Math.min(remaining(), PIECE_BYTES));
    }

    public int nextByte() {
        ColumnarBytes.checkRange(sizeBytes, position, 1);
        if (file != null && (position < windowStart || position - windowStart >= window.limit())) {
            window = copy(file, position, (int) Math.min(remaining(), AHEAD_BYTES), true);
            windowStart = position;
        }
        return window.get((int) (position++ - windowStart)) & 0xFF;
    }

    /** Little-endian. */
    public int nextInt() {
        return nextByte() | nextByte() << 8 | nextByte() << 16 | nextByte() << 24;
    }

    /** What the budget counts for bytes that this section gave out. */
    public int heldBytes(ByteBuffer taken) {
        return file == null ? 0 : taken.limit();
    }

    public void release(ByteBuffer taken) {
        budget.release(heldBytes(taken));
    }

    /** @param isInOrder whether the position moves on. A slice is then read to its end, but of a whole file only a header may be */
    private ByteBuffer copy(PlacedBytes source, long from, int length, boolean isInOrder) {
        byte[] bytes = new byte[length];
        source.read(fileOffset + from, bytes, fileOffset + (isInOrder && fileOffset > 0 ? sizeBytes : from + length));
        return ColumnarBytes.wrap(bytes);
    }
}
