package io.millrace.database.table.distributed;

import static io.millrace.database.table.insert.TableFixture.CONTEXTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShardingKeyTest {
    private static final String COLUMNS = " (n Int64, s String) ENGINE = ";
    private static final String TABLE = "CREATE TABLE t" + COLUMNS + "MergeTree ORDER BY n";

    private static String distributed(String name, String destination, String key) {
        return "CREATE TABLE " + name + COLUMNS + "Distributed('default', 'default', '" + destination + "', " + key
                + ")";
    }

    private static ShardingKey key(String table, String text) {
        Catalog catalog = Catalogs.after(table, distributed("d", "t", text));
        return ShardingKey.of(catalog, Catalogs.table(catalog, "d"), CONTEXTS).orElseThrow();
    }

    @Test
    void readsNarrowKeysAsUInt32AndWideOnesAsUInt64() {
        Block rows = new Block(new Schema(List.of(new Field("n", NumberType.INT64))),
                List.of(new LongColumn(new long[] {-1, 12}, 0, 2)), 2);

        assertThat(key(TABLE, "n").slotsOf(rows, 1000)).containsExactly(615, 12);
        assertThat(key(TABLE, "toInt8(n)").slotsOf(rows, 1000)).containsExactly(295, 12);
        assertThat(key(TABLE, "7").slotsOf(rows, 5)).containsExactly(2, 2);
        assertThat(key(TABLE, "toInt8(n)").slotSql(1000)).isEqualTo("modulo(toUInt32(toInt8(n)), 1000)");
    }

    @Test
    void isDeterministicOnlyIfAStoredRowTellsItsSlot() {
        assertThat(key(TABLE, "cityHash64(s, n)").isDeterministic()).isTrue();
        assertThat(key(TABLE, "rand()").isDeterministic()).isFalse();
        assertThat(key(TABLE, "n + toHour(now())").isDeterministic()).isFalse();
        assertThat(key("CREATE TABLE t (n Int32) ENGINE = MergeTree ORDER BY n", "n").isDeterministic()).isFalse();
        assertThat(key("CREATE TABLE t (s String) ENGINE = MergeTree ORDER BY s", "n").isDeterministic()).isFalse();
    }

    @Test
    void doesNotOutlastMergesThatChangeItsColumns() {
        String summing = "CREATE TABLE t" + COLUMNS + "SummingMergeTree ORDER BY s";
        String expiring = "CREATE TABLE t (n Int64 TTL d, s String, d Date) ENGINE = MergeTree ORDER BY s";
        String grouping = "CREATE TABLE t (n Int64, s String, d Date) ENGINE = MergeTree ORDER BY s TTL d GROUP BY s SET n = sum(n)";
        for (String table : List.of(summing, expiring, grouping)) {
            assertThat(key(table, "cityHash64(s)").outlastsMerges()).as(table).isTrue();
            assertThat(key(table, "n").outlastsMerges()).as(table).isFalse();
        }
        assertThat(key(TABLE, "cityHash64(s)").outlastsMerges()).isTrue();
        assertThat(key(TABLE, "rand()").outlastsMerges()).isFalse();
    }

    @Test
    void findsTheKeysOfATableAlsoThroughABuffer() {
        Catalog catalog = Catalogs.after(TABLE,
                "CREATE TABLE b" + COLUMNS + "Buffer('default', 't', 1, 1, 1, 1, 1, 1, 1)",
                distributed("d1", "t", "n+1"), distributed("d2", "t", "(`n` + 1)"), distributed("d3", "b", "n"));

        assertThat(ShardingKey.namedFor(catalog, Catalogs.table(catalog, "t"), CONTEXTS)).extracting(ShardingKey::text)
                .containsExactly("n", "n + 1");
    }
}
