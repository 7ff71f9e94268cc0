package io.millrace.storage.cold;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartChunks;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.sst.SstIndex;
import io.millrace.storage.sst.SstPairs;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reads a cold part once, past the cache: its columns side by side, or its pairs in order. Owned by one thread. */
final class ColdPass implements PartChunks, PartInput {
    /** Of all columns together. */
    private static final int WINDOWS_BYTES = 8 << 20;
    private static final int LEAST_WINDOW_BYTES = 32 << 10;

    private final ColdFile file;
    private final SstIndex index;
    private final int windowBytes;
    private final Map<Integer, Window> columns = new HashMap<>();
    private final Window pairs = new Window();

    ColdPass(ColdFile file, int columnCount) {
        this.file = file;
        this.index = file.index();
        this.windowBytes = Math.max(LEAST_WINDOW_BYTES, WINDOWS_BYTES / Math.max(1, columnCount));
    }

    /** Some blocks as they are stored, and the one that was last decoded. */
    private final class Window {
        private byte[] stored = new byte[0];
        private int first;
        private int endExclusive;
        private int decodedBlock;
        private @Nullable SstPairs decoded;

        /** @param lastBlock no later one is wanted */
        SstPairs at(int block, int lastBlock) {
            if (decoded == null || decodedBlock != block) {
                decoded = block >= index.firstTailBlock() ? file.fromTail(index, block) : decode(block, lastBlock);
                decodedBlock = block;
            }
            return decoded;
        }

        private SstPairs decode(int block, int lastBlock) {
            if (block < first || block >= endExclusive) {
                int limit = Math.min(lastBlock + 1, index.firstTailBlock());
                int end = block + 1;
                while (end < limit && index.offset(end + 1) - index.offset(block) <= windowBytes) {
                    end++;
                }
                stored = file.read(index.offset(block), (int) (index.offset(end) - index.offset(block)));
                first = block;
                endExclusive = end;
            }
            try {
                return index.decode(block, stored, (int) (index.offset(block) - index.offset(first)));
            } catch (CorruptionException e) {
                throw file.damaged(e);
            }
        }
    }

    @Override
    public byte @Nullable [] chunk(int columnId, int granule, int stream) {
        long rank = SstPairs.rank(columnId, granule, stream);
        int block = index.blockOf(rank);
        return block == index.blockCount() ? null
                : columns.computeIfAbsent(columnId, _ -> new Window())
                        .at(block, index.blockOf(SstPairs.rank(columnId, -1, 0)))
                        .find(rank);
    }

    @Override
    public byte[] chunk(PartId part, int columnId, int granule, int stream) {
        byte[] value = part.equals(file.part()) ? chunk(columnId, granule, stream) : null;
        if (value == null) {
            throw file.damaged(new CorruptionException(
                    "it has no chunk part=" + part + " column=" + columnId + " granule=" + granule + " stream=" + stream));
        }
        return value;
    }

    @Override
    public Optional<Pair> after(byte[] key) {
        int block = firstAbove(key, index.blockCount(), index::lastRank);
        if (block == index.blockCount()) {
            return Optional.empty();
        }
        SstPairs found = pairs.at(block, index.blockCount());
        int pair = firstAbove(key, found.count(), found::rankAt);
        return Optional.of(new Pair(SstPairs.key(file.part(), found.rankAt(pair)), found.copyValue(pair)));
    }

    /** Compares bytes, since the key need not be one of the part's. */
    private int firstAbove(byte[] key, int count, IntToLongFunction ranks) {
        int low = 0;
        for (int high = count; low < high;) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(SstPairs.key(file.part(), ranks.applyAsLong(middle)), key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public void verify() {
        for (int block = 0; block < index.blockCount(); block++) {
            var _ = pairs.at(block, index.blockCount());
        }
    }

    @Override
    public void close() {
        columns.clear();
    }
}
