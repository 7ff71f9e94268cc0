package io.millrace.storage.rocks;

import static io.millrace.storage.sst.SstPairs.varint;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.BlockCompression;
import io.millrace.storage.part.ChunkStarts;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.sst.SstFooter;
import io.millrace.storage.sst.SstTable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of one column in a file of {@link SstTable}, read without RocksDB, which can only decompress a block as a whole. It holds no
 * open file. Immutable.
 */
final class SstColumn implements ChunkStarts {
    /** Larger ones are left to RocksDB, which keeps them in its cache. */
    private static final int MOST_BLOCK_BYTES = 16 << 20;
    /** Three varints, and the key with its sequence and type. */
    private static final int MOST_BYTES_BEFORE_VALUE = 3 * 5 + PartLayout.KEY_BYTES + Long.BYTES;

    private record Handle(long offset, long sizeBytes) {
        static Handle read(ByteBuffer in) {
            return new Handle(varint(in), varint(in));
        }
    }

    private final Path path;
    private final StoreFailures failures;
    private final PartId part;
    private final int columnId;
    /** By the granule whose chunk ends the block. */
    private final Map<Integer, Handle> blocks = new HashMap<>();

    SstColumn(Path path, StoreFailures failures, PartId part, int columnId) {
        this.path = path;
        this.failures = failures;
        this.part = part;
        this.columnId = columnId;
        Handle index = withBytes(-SstFooter.BYTES, SstFooter.BYTES, SstColumn::indexOf);
        byte[] pairs = index == null ? null : startOf(index, MOST_BLOCK_BYTES);
        if (pairs != null && pairs.length < MOST_BLOCK_BYTES) {
            findBlocks(ByteBuffer.wrap(pairs).order(ByteOrder.LITTLE_ENDIAN));
        }
    }

    /** Null for the files that RocksDB's own writer made in early releases. */
    private static @Nullable Handle indexOf(ByteBuffer footer) {
        if (footer.getInt(SstTable.FOOTER_BYTES_BEFORE_VERSION) != SstTable.FORMAT_VERSION || footer.get() != 1) {
            return null;
        }
        Handle.read(footer); // of the metaindex
        return Handle.read(footer);
    }

    /** Every pair of the index has its whole key, and is listed at the end. */
    private void findBlocks(ByteBuffer index) {
        int count = index.getInt(index.limit() - Integer.BYTES);
        int list = index.limit() - Integer.BYTES * (count + 1);
        byte[] first = PartLayout.key(part, columnId, 0);
        int low = 0;
        for (int high = count; low < high;) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(key(index.position(index.getInt(list + Integer.BYTES * middle))), first) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        for (; low < count; low++) {
            byte[] key = key(index.position(index.getInt(list + Integer.BYTES * low)));
            if (!PartLayout.isSameColumn(key, first)) {
                return;
            }
            blocks.putIfAbsent(PartLayout.granuleOf(key), Handle.read(index));
        }
    }

    /** Leaves the buffer at the value. */
    private static byte[] key(ByteBuffer pair) {
        varint(pair); // no bytes are shared
        byte[] key = new byte[(int) varint(pair)];
        varint(pair);
        pair.get(key);
        return key;
    }

    @Override
    public byte @Nullable [] read(int granule, int sizeBytes) {
        Handle block = blocks.get(granule);
        byte[] start = block == null ? null : startOf(block, MOST_BYTES_BEFORE_VALUE + sizeBytes);
        if (start == null) {
            return null;
        }
        ByteBuffer pair = ByteBuffer.wrap(start);
        varint(pair);
        int keyBytes = (int) varint(pair);
        int valueBytes = (int) varint(pair);
        int keyFrom = pair.position();
        byte[] key = PartLayout.key(part, columnId, granule);
        // A small chunk may follow others in its block.
        return Arrays.equals(start, keyFrom, keyFrom + keyBytes - Long.BYTES, key, 0, key.length)
                ? Arrays.copyOfRange(start, keyFrom + keyBytes, keyFrom + keyBytes + Math.min(valueBytes, sizeBytes))
                : null;
    }

    /** The first bytes of a block's pairs. The checksum of the whole block is verified. */
    private byte @Nullable [] startOf(Handle block, int mostBytes) {
        if (block.offset() < 0 || block.sizeBytes() < 0 || block.sizeBytes() > MOST_BLOCK_BYTES) {
            return null;
        }
        int size = (int) block.sizeBytes();
        return withBytes(block.offset(), size + SstTable.TRAILER_BYTES, stored -> {
            CRC32C crc = new CRC32C();
            crc.update(stored.slice(0, size + 1));
            int compression = stored.get(size);
            if (SstTable.masked(crc) != stored.getInt(size + 1)
                    || (compression == SstTable.ZSTD && !BlockCompression.hasZstd())) {
                return null;
            }
            stored.limit(size);
            byte[] start = new byte[(int) Math.min(mostBytes,
                    compression == SstTable.NO_COMPRESSION ? size : varint(stored))];
            switch (compression) {
                case SstTable.ZSTD -> BlockCompression.startOfZstd(stored, start);
                case SstTable.LZ4 -> BlockCompression.startOfLz4(stored, start);
                default -> stored.get(start);
            }
            return start;
        });
    }

    /**
     * Null if the file or the bytes are not there.
     *
     * @param offset from the end, if it is negative
     */
    private <T> @Nullable T withBytes(long offset, int sizeBytes, Function<ByteBuffer, @Nullable T> use) {
        try (FileChannel file = FileChannel.open(path); Arena arena = Arena.ofConfined()) {
            ByteBuffer bytes = arena.allocate(sizeBytes).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
            long from = offset < 0 ? file.size() + offset : offset;
            while (bytes.hasRemaining()) {
                if (from < 0 || file.read(bytes, from + bytes.position()) < 0) {
                    return null;
                }
            }
            return use.apply(bytes.flip());
        } catch (NoSuchFileException e) {
            return null; // The database has a name of its own for the file.
        } catch (IOException e) {
            throw failures.of(e, "reading " + path.getFileName());
        }
    }
}
