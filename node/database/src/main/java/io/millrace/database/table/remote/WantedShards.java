package io.millrace.database.table.remote;

import io.millrace.coordination.shard.Placement;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Which shards can have rows that a filter wants. Pure. */
final class WantedShards {
    private static final int MAX_VALUES = 1 << 20;

    private WantedShards() {}

    /** By what it says of {@code _shard_num}. */
    static List<AskedShard> byNumber(List<AskedShard> shards, ScanPredicate filter) {
        if (!filter.columns().contains(TableSpread.SHARD_NUMBER)) {
            return shards;
        }
        Column numbers = ColumnShapes.ofLongs(NumberType.UINT32,
                shards.stream().mapToLong(AskedShard::number).toArray(), shards.size());
        return filter
                .mayMatch(Map.of(TableSpread.SHARD_NUMBER, new ScanPredicate.Ranges(numbers, numbers)), shards.size())
                .stream()
                .mapToObj(shards::get)
                .toList();
    }

    /**
     * The names of the shards that have the values to which it binds all columns of the key. Empty if it does not, or there are more
     * combinations than {@code maxValues}.
     *
     * @param columns of the key
     */
    static Optional<Set<String>> byKey(ShardingKey key, Schema columns, Placement placement, ScanPredicate filter,
            long maxValues) {
        List<Column> values = new ArrayList<>();
        long count = 1;
        for (int i = 0; i < columns.size(); i++) {
            Optional<Column> required = filter.requiredValues(columns.field(i).name());
            // 0 and -0 are equal, and their hashes are not.
            if (required.isEmpty() || TypeTraits.mentions(columns.field(i).type(), NumberRules::isFloating)) {
                return Optional.empty();
            }
            values.add(required.get());
            count *= required.get().rowCount();
            if (count > Math.min(maxValues, MAX_VALUES)) {
                return Optional.empty();
            }
        }
        if (count == 0) {
            return Optional.of(Set.of());
        }
        int[] slots = key.slotsOf(new Block(columns, combinations(values, (int) count), (int) count),
                placement.slotCount());
        return Optional.of(Arrays.stream(slots).mapToObj(placement::shardOf).collect(Collectors.toSet()));
    }

    private static List<Column> combinations(List<Column> values, int count) {
        List<Column> columns = new ArrayList<>();
        int run = 1;
        for (Column column : values) {
            int length = run;
            columns.add(column.gather(IntStream.range(0, count).map(row -> row / length % column.rowCount()).toArray(),
                    count));
            run *= column.rowCount();
        }
        return columns;
    }
}
