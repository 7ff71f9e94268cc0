package io.millrace.sql.join;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.bulk.KeyHashes;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.values.column.Column;
import io.millrace.values.hash.IntHash;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/** By the hash of the key. The most frequent key of a sample has partition 0 for itself, so that every split makes progress. */
final class KeyRouter implements Router {
    private final JoinShape shape;
    private final int partitionCount;
    private final int depth;
    private final KeyIndex frequent;
    private final long frequentHash;
    private final boolean isFrequentNull;

    /**
     * @param sample at least one row of the build side
     * @param depth how often the rows were split before; each depth hashes in another way
     */
    KeyRouter(JoinShape shape, Batch sample, int partitionCount, int depth) {
        this.shape = shape;
        this.partitionCount = partitionCount;
        this.depth = depth;
        JoinSide held = shape.held();
        KeyIndex all = new KeyIndex(held.keyTypes());
        Buckets byKey = new Buckets(all.add(held.keys(sample), sample.rowCount()), sample.rowCount());
        int most = IntStream.range(0, sample.rowCount())
                .boxed()
                .max(Comparator.comparingInt(byKey::size))
                .orElseThrow();
        int row = byKey.rows()[byKey.start(most)];
        Column[] key = held.keys(sample.slice(row, row + 1));
        this.frequent = new KeyIndex(held.keyTypes());
        frequent.add(key, 1);
        this.frequentHash = KeyHashes.of(held.keyTypes(), key, 1)[0];
        this.isFrequentNull = Arrays.stream(key).anyMatch(column -> column.isNull(0));
    }

    @Override
    public int partitionCount() {
        return partitionCount;
    }

    @Override
    public int[][] ofHeld(Batch batch) {
        return route(shape.held(), batch, true);
    }

    /** NULL matches nothing, so such rows need not meet. */
    @Override
    public int[][] ofStream(Batch batch) {
        return route(shape.stream(), batch, !isFrequentNull);
    }

    private int[][] route(JoinSide side, Batch batch, boolean isFrequentApart) {
        Column[] keys = side.keys(batch);
        long[] hashes = KeyHashes.of(side.keyTypes(), keys, batch.rowCount());
        boolean mayHaveFrequent = false;
        for (int row = 0; row < hashes.length; row++) {
            mayHaveFrequent |= hashes[row] == frequentHash;
            hashes[row] = IntHash.mix64(hashes[row] + depth);
        }
        int[] partitions = Buckets.ofHashes(hashes, partitionCount - 1);
        int[] found = isFrequentApart && mayHaveFrequent ? frequent.find(keys, batch.rowCount()) : null;
        for (int row = 0; row < partitions.length; row++) {
            partitions[row] = found != null && found[row] == 0 ? 0 : partitions[row] + 1;
        }
        return grouped(partitions);
    }

    @Override
    public boolean isOneKey(int partition) {
        return partition == 0;
    }
}
