package io.millrace.storage.cold;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.sst.SstIndex;
import io.millrace.storage.sst.SstPairs;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reads the pairs of a cold part in order, bypassing the cache, a few megabytes for each request. Owned by one thread. */
final class ColdInput implements PartInput {
    private final ColdFile file;
    private final SstIndex index;
    private final PartFile stored;
    private int decodedBlock;
    private @Nullable SstPairs decoded;

    ColdInput(ColdFile file) {
        this.file = file;
        this.index = file.index();
        this.stored = file.openFile();
    }

    private SstPairs at(int block) {
        if (decoded == null || decodedBlock != block) {
            decoded = block >= index.firstTailBlock() ? file.fromTail(index, block) : fetch(block);
            decodedBlock = block;
        }
        return decoded;
    }

    private SstPairs fetch(int block) {
        byte[] bytes = new byte[index.sizeBytes(block)];
        for (int at = 0; at < bytes.length;) {
            at += stored.read(index.offset(block) + at, bytes, at, bytes.length - at);
        }
        try {
            return index.decode(block, bytes, 0);
        } catch (CorruptionException e) {
            throw file.damaged(e);
        }
    }

    @Override
    public byte[] chunk(PartId part, int columnId, int granule, int stream) {
        long rank = SstPairs.rank(columnId, granule, stream);
        int block = index.blockOf(rank);
        byte[] value = part.equals(file.part()) && block < index.blockCount() ? at(block).find(rank) : null;
        if (value == null) {
            throw file.damaged(new CorruptionException(
                    "it has no chunk part=" + part + " column=" + columnId + " granule=" + granule + " stream="
                            + stream));
        }
        return value;
    }

    @Override
    public Optional<Pair> after(byte[] key) {
        int block = firstAbove(key, index.blockCount(), index::lastRank);
        if (block == index.blockCount()) {
            return Optional.empty();
        }
        SstPairs found = at(block);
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
            var _ = at(block);
        }
    }

    @Override
    public void close() {
        stored.close();
    }
}
