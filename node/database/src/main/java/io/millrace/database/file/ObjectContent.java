package io.millrace.database.file;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.StoredObject;
import io.millrace.values.allowance.Allowance;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * One version of an object, fetched in pieces with a request each. A piece reaches no further than its reader expects to read, so a column
 * that is not read is not fetched. Owned by one thread.
 */
final class ObjectContent implements DataFile.Content {
    /** Up to this size, fetching unneeded bytes costs less than a second request. */
    private static final int SMALL_BYTES = 64 << 10;
    /** The minimum size that a piece is charged, which bounds the number of pieces. */
    private static final int LEAST_COST_BYTES = 4 << 10;
    private static final int PIECES_AHEAD = 3;

    private final ObjectStore store;
    private final StoredObject object;
    private final Allowance memory;
    private final long mostBytes;
    /** Keyed by start offset. The pieces do not overlap. */
    private final TreeMap<Long, Piece> pieces = new TreeMap<>();
    private long pieceBytes;
    private long heldBytes;
    private long readCount;

    private static final class Piece {
        final long start;
        final long endExclusive;
        final StoreCall<byte[]> bytes;
        long lastRead;
        /** Whether its last byte was read. */
        boolean isSpent;

        Piece(long start, long endExclusive, StoreCall<byte[]> bytes) {
            this.start = start;
            this.endExclusive = endExclusive;
            this.bytes = bytes;
        }
    }

    /** @param mostBytes of the pieces that are held at once */
    ObjectContent(ObjectStore store, StoredObject object, Allowance memory, long mostBytes) {
        this.store = store;
        this.object = object;
        this.memory = memory;
        this.mostBytes = mostBytes;
        this.pieceBytes = mostBytes / 16;
    }

    @Override
    public long sizeBytes() {
        return object.sizeBytes();
    }

    /** Begins to fetch what is sure to be read first. */
    void fetchStart(boolean isColumnar) {
        if (sizeBytes() > 0 && (!isColumnar || sizeBytes() <= SMALL_BYTES)) {
            fetch(0, endOfPiece(0, sizeBytes()));
        }
    }

    @Override
    public void read(long position, byte[] into, int from, int length) {
        read(position, into, from, length, position + length);
    }

    @Override
    public void read(long position, byte[] into, int from, int length, long expectedEnd) {
        Objects.checkFromIndexSize(position, length, sizeBytes());
        for (int done = 0; done < length;) {
            long at = position + done;
            Piece piece = pieceAt(at, expectedEnd);
            int count = (int) Math.min(length - done, piece.endExclusive - at);
            piece.lastRead = ++readCount;
            if (2 * (at + count - piece.start) > piece.endExclusive - piece.start) {
                fetchAfter(piece, expectedEnd);
            }
            System.arraycopy(piece.bytes.await(memory::checkRunning), (int) (at - piece.start), into, from + done,
                    count);
            piece.isSpent = at + count == piece.endExclusive;
            done += count;
        }
    }

    private Piece pieceAt(long position, long expectedEnd) {
        Map.Entry<Long, Piece> before = pieces.floorEntry(position);
        if (before != null && position < before.getValue().endExclusive) {
            return before.getValue();
        }
        if (sizeBytes() <= SMALL_BYTES) {
            return fetch(0, sizeBytes());
        }
        long end = endOfPiece(position, expectedEnd);
        dropSpent();
        while (heldBytes + cost(position, end) > mostBytes) {
            Piece oldest = Collections.min(pieces.values(),
                    Comparator.<Piece, Boolean> comparing(each -> !each.isSpent)
                            .thenComparingLong(each -> each.lastRead));
            // So many columns are read side by side that pieces of this size would push each other out.
            pieceBytes = oldest.isSpent ? pieceBytes : Math.max(SMALL_BYTES, pieceBytes * 3 / 4);
            drop(oldest);
        }
        return fetch(position, end);
    }

    /** Prefetches only if the memory limit leaves room. */
    private void fetchAfter(Piece piece, long expectedEnd) {
        long start = piece.endExclusive;
        for (int i = 0; i < PIECES_AHEAD && start < expectedEnd; i++) {
            Piece next = pieces.get(start);
            if (next == null) {
                dropSpent();
                if (heldBytes + pieceBytes > mostBytes / 2) {
                    return;
                }
                next = fetch(start, endOfPiece(start, expectedEnd));
                next.lastRead = readCount;
            }
            start = next.endExclusive;
        }
    }

    /** The first piece is short, for readers that want only a sample. */
    private long endOfPiece(long start, long expectedEnd) {
        long most = start == 0 ? Math.max(SMALL_BYTES, pieceBytes / 4) : pieceBytes;
        return Math.min(Math.min(start + most, expectedEnd),
                Objects.requireNonNullElse(pieces.higherKey(start), sizeBytes()));
    }

    /** Small pieces are kept: a reader takes a header with some bytes after it, and then those again. */
    private void dropSpent() {
        pieces.values()
                .stream()
                .filter(each -> each.isSpent && each.endExclusive - each.start >= SMALL_BYTES
                        && each.lastRead < readCount)
                .toList()
                .forEach(this::drop);
    }

    private Piece fetch(long start, long endExclusive) {
        memory.hold(cost(start, endExclusive));
        heldBytes += cost(start, endExclusive);
        Piece piece = new Piece(start, endExclusive,
                new StoreCall<>(() -> store.readUnchanged(object, start, (int) (endExclusive - start))));
        pieces.put(start, piece);
        return piece;
    }

    private void drop(Piece piece) {
        piece.bytes.abandon();
        pieces.remove(piece.start);
        heldBytes -= cost(piece.start, piece.endExclusive);
        memory.hold(-cost(piece.start, piece.endExclusive));
    }

    private static long cost(long start, long endExclusive) {
        return Math.max(LEAST_COST_BYTES, endExclusive - start);
    }

    @Override
    public void close() {
        List.copyOf(pieces.values()).forEach(this::drop);
    }
}
