package io.millrace.database.table.ttl;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.values.type.Block;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code TTL … DELETE}. */
record RowDeletion(Expiry expiry) implements TtlAction {

    @Override
    public MergeRule at(long nowSeconds) {
        return rows -> () -> {
            for (KeyedBlock next = rows.next(); next != null; next = rows.next()) {
                long[] times = expiry.of(next.block());
                int[] kept = IntStream.range(0, times.length).filter(row -> times[row] > nowSeconds).toArray();
                if (kept.length > 0) {
                    return kept.length == times.length ? next : next.gather(kept, kept.length);
                }
            }
            return null;
        };
    }

    @Override
    public Stream<String> requiredColumns() {
        return Stream.empty();
    }

    @Override
    public long firstChange(Block rows, long[] times, long nowSeconds) {
        return Arrays.stream(times).min().orElse(Expiry.NEVER);
    }
}
