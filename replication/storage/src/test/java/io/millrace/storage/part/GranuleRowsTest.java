package io.millrace.storage.part;

import static io.millrace.values.column.ColumnFixtures.column;
import static io.millrace.values.column.ColumnFixtures.plainValues;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.column.ColumnFixtures.Draw;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GranuleRowsTest {
    private final GranuleRows rows = new GranuleRows();

    static Stream<DataType> types() {
        return ColumnFixtures.allTypes();
    }

    @ParameterizedTest
    @MethodSource("types")
    void rowsAreTheSameAsThoseGatheredIntoNewMemory(DataType type) {
        Random random = new Random(71);
        for (Draw draw : Draw.values()) {
            for (int count : new int[] {1, 2, 3, 200, 2000}) {
                Column column = column(type, 3000, draw, random).slice(500, 3000);
                int[] order = random.ints(2L * count, 0, 2500).toArray();
                assertSame(type, rows.gather(column, order, count, count),
                        column.gather(Arrays.copyOfRange(order, count, 2 * count), count));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    void equalRowsAreWrittenLikeOthers(DataType type) {
        Random random = new Random(72);
        for (int round = 0; round < 50; round++) {
            ColumnBuilder one = type.newBuilder(1);
            if (round == 0) {
                one.appendDefault();
            } else {
                one.appendFrom(column(type, 7, ColumnFixtures.DRAWS.get(round % 5), random), 3);
            }
            Column single = one.build();
            for (int count : new int[] {1, 2, 3, 500}) {
                Column all = single.gather(new int[count + 5], count + 5);
                Column expected = single.gather(new int[count], count);
                assertSame(type, rows.gather(all, new int[count + 2], 2, count), expected);
                assertSame(type, GranuleRows.orConstant(all.slice(4, 4 + count)), expected);
                Column constant = GranuleRows.orConstant(new ConstColumn(single, count));
                assertSame(type, constant, expected);
                assertSame(type, rows.gather(constant, new int[count], 0, count), expected);
            }
        }
    }

    @Test
    void equalRowsBecomeAConstant() {
        for (String type : List.of("UInt8", "Int16", "DateTime", "UInt64", "String", "FixedString(3)",
                "LowCardinality(String)", "LowCardinality(Nullable(String))", "Array(String)")) {
            ColumnBuilder builder = DataTypes.parse(type).newBuilder(1);
            for (int i = 0; i < 10; i++) {
                builder.appendDefault();
            }
            Column column = builder.build();
            assertThat(rows.gather(column, new int[10], 0, 10)).as(type).isInstanceOf(ConstColumn.class);
            assertThat(GranuleRows.orConstant(column)).as(type).isInstanceOf(ConstColumn.class);
        }
    }

    @Test
    void giantFixedStringsTakeWhatTheyNeedAndAreNotKept() {
        int width = 1 << 20;
        byte[] values = new byte[10 * width];
        new Random(73).nextBytes(values);
        FixedBytesColumn column = new FixedBytesColumn(values, width, 0, 10);
        int[] order = {9, 1, 8, 2, 7, 3, 6, 4, 5, 0};
        Column giant = rows.gather(column, order, 0, 10);
        assertThat(((FixedBytesColumn) giant).bytes()).isEqualTo(column.gather(order, 10).bytes());
        Column few = rows.gather(new FixedBytesColumn(values, 1, 0, 10), order, 0, 10);
        assertThat(((FixedBytesColumn) few).bytes()).hasSizeLessThan(width);
    }

    @Test
    void giantArraysTakeWhatTheyNeedAndAreNotKept() {
        int length = 1 << 20;
        LongColumn elements = new LongColumn(new Random(74).longs(3L * length).toArray(), 0, 3 * length);
        int[] order = {2, 0, 1};
        Column giant = rows.gather(new ArrayColumn(new int[] {0, length, 2 * length, 3 * length}, 0, 3, elements),
                order, 0, 3);
        long[] gathered = ((LongColumn) ((ArrayColumn) giant).elements()).values();
        assertThat(gathered).hasSize(3 * length);
        for (int i = 0; i < order.length; i++) {
            int from = order[i] * length;
            assertThat(Arrays.equals(gathered, i * length, (i + 1) * length, elements.values(), from, from + length))
                    .isTrue();
        }
        Column few = rows.gather(new ArrayColumn(new int[] {0, 1, 2, 3}, 0, 3, elements), order, 0, 3);
        assertThat(((LongColumn) ((ArrayColumn) few).elements()).values()).hasSizeLessThan(length);
    }

    private static void assertSame(DataType type, Column actual, Column expected) {
        assertThat(plainValues(actual)).isEqualTo(plainValues(expected));
        assertThat(encoded(actual)).isEqualTo(encoded(expected));
        assertThat(hash(actual)).isEqualTo(hash(expected));
        assertThat(ColumnChunks.sizeBytes(actual)).isEqualTo(expected.sizeBytes());
        if (!type.text().startsWith("Array")) {
            assertThat(bounds(type, actual)).isEqualTo(bounds(type, expected));
        }
    }

    private static byte[] encoded(Column column) {
        ByteWriter out = new ByteWriter(16);
        new ChunkEncoder().encode(column, out);
        return out.copyBytes();
    }

    private static ContentChecksum hash(Column column) {
        ColumnHash hash = new ColumnHash();
        hash.update(column);
        return hash.finish();
    }

    private static List<@Nullable Object> bounds(DataType type, Column column) {
        GranuleStatistics statistics = new GranuleStatistics(type, 1);
        statistics.add(column);
        return plainValues(Columns.concat(type, List.of(statistics.min(), statistics.max())));
    }
}
