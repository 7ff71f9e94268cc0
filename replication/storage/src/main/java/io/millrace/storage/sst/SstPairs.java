package io.millrace.storage.sst;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.BlockCompression;
import io.millrace.storage.part.PartLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The pairs of one block, checked and decompressed: what an {@link SstBlock} was given. Immutable. */
public final class SstPairs {
    private static final int OBJECT_BYTES = 160;

    private final byte[] plain;
    private long[] ranks = new long[1];
    /** For each pair where its value begins, and where it ends. */
    private int[] bounds = new int[2];
    private int count;

    /** @param suffixBytes what follows each key */
    private SstPairs(byte[] plain, int plainBytes, PartId part, int suffixBytes) {
        this.plain = plain;
        ByteBuffer block = littleEndian(plain).limit(plainBytes);
        int restarts = block.getInt(block.limit() - Integer.BYTES);
        block.limit(Math.toIntExact(block.limit() - Integer.BYTES * (restarts + 1L)));
        byte[] key = new byte[PartLayout.KEY_BYTES + Short.BYTES + suffixBytes];
        while (block.hasRemaining()) {
            int shared = Math.toIntExact(varint(block));
            int own = Math.toIntExact(varint(block));
            int valueBytes = Math.toIntExact(varint(block));
            block.get(key, shared, own);
            add(rankOf(key, shared + own - suffixBytes, part), block.position(), valueBytes);
            block.position(block.position() + valueBytes);
        }
    }

    /** @param stored a data block as it is in the file, with its trailer */
    static SstPairs ofData(byte[] stored, int from, int length, PartId part) {
        return read(stored, from, length, part, Long.BYTES);
    }

    static SstPairs ofIndex(byte[] stored, int from, int length, PartId part) {
        return read(stored, from, length, part, 0);
    }

    private static SstPairs read(byte[] stored, int from, int length, PartId part, int suffixBytes) {
        verify(stored, from, length);
        try {
            int size = length - SstTable.TRAILER_BYTES;
            if (length == stored.length && stored[size] == SstTable.NO_COMPRESSION) {
                return new SstPairs(stored, size, part, suffixBytes);
            }
            byte[] plain = decompress(stored, from, size);
            return new SstPairs(plain, plain.length, part, suffixBytes);
        } catch (CorruptionException e) {
            throw e;
        } catch (RuntimeException e) { // of a buffer, or of either library of compression
            throw new CorruptionException("a block has the right checksum, but cannot be read: " + e, e);
        }
    }

    /** @throws CorruptionException when the block's checksum is wrong */
    static void verify(byte[] stored, int from, int length) {
        if (length < SstTable.TRAILER_BYTES) {
            throw new CorruptionException("a block has only " + length + " bytes");
        }
        CRC32C crc = new CRC32C();
        crc.update(stored, from, length - Integer.BYTES);
        if (SstTable.masked(crc) != littleEndian(stored).getInt(from + length - Integer.BYTES)) {
            throw new CorruptionException("a block of " + length + " bytes has a wrong checksum");
        }
    }

    private static byte[] decompress(byte[] stored, int from, int size) {
        int compression = stored[from + size];
        if (compression == SstTable.NO_COMPRESSION) {
            return Arrays.copyOfRange(stored, from, from + size);
        }
        ByteBuffer in = ByteBuffer.wrap(stored, from, size);
        int plainBytes = Math.toIntExact(varint(in));
        return switch (compression) {
            case SstTable.LZ4 -> BlockCompression.decompressLz4(stored, in.position(), in.remaining(), plainBytes);
            case SstTable.ZSTD -> BlockCompression.decompressZstd(stored, in.position(), in.remaining(), plainBytes);
            default -> throw new CorruptionException("a block has the unknown compression " + compression);
        };
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static long rankOf(byte[] key, int keyBytes, PartId part) {
        boolean isOfStream = keyBytes == PartLayout.KEY_BYTES + Short.BYTES;
        if ((keyBytes != PartLayout.KEY_BYTES && !isOfStream) || !PartLayout.partOf(key).equals(part)) {
            throw new CorruptionException("a block has a key of part " + PartLayout.partOf(key) + ", not of " + part);
        }
        return rank(key, keyBytes);
    }

    static long rank(byte[] key, int keyBytes) {
        return rank(PartLayout.columnOf(key), PartLayout.granuleOf(key),
                keyBytes > PartLayout.KEY_BYTES ? ByteBuffer.wrap(key).getChar(PartLayout.KEY_BYTES) : 0);
    }

    private void add(long rank, int from, int length) {
        if (length < 0 || (count > 0 && rank <= ranks[count - 1])) {
            throw new CorruptionException("the pairs of a block are out of order");
        }
        if (count == ranks.length) {
            ranks = Arrays.copyOf(ranks, 2 * count);
            bounds = Arrays.copyOf(bounds, 4 * count);
        }
        ranks[count] = rank;
        bounds[2 * count] = from;
        bounds[2 * count + 1] = from + length;
        count++;
    }

    /** Sorts as the key does among those of its part. */
    public static long rank(int columnId, int granule, int stream) {
        return ((long) columnId << 48 | Integer.toUnsignedLong(granule) << 16 | stream) ^ Long.MIN_VALUE;
    }

    /** The key that has this rank. */
    public static byte[] key(PartId part, long rank) {
        return PartLayout.key(part, (int) ((rank ^ Long.MIN_VALUE) >>> 48), (int) (rank >>> 16), (int) rank & 0xFFFF);
    }

    public int count() {
        return count;
    }

    public long rankAt(int pair) {
        return ranks[pair];
    }

    public byte[] copyValue(int pair) {
        return Arrays.copyOfRange(plain, bounds[2 * pair], bounds[2 * pair + 1]);
    }

    ByteBuffer sliceValue(int pair) {
        return ByteBuffer.wrap(plain, bounds[2 * pair], bounds[2 * pair + 1] - bounds[2 * pair]);
    }

    /** A copy of the value; null if there is none. */
    public byte @Nullable [] find(long rank) {
        int pair = Arrays.binarySearch(ranks, 0, count, rank);
        return pair < 0 ? null : copyValue(pair);
    }

    public long heapBytes() {
        return OBJECT_BYTES + plain.length + 16L * ranks.length;
    }

    /** Undoes {@link SstBlock#varint}. */
    public static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                break;
            }
        }
        return value;
    }
}
