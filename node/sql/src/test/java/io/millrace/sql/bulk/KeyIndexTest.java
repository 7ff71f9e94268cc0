package io.millrace.sql.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyIndexTest {
    private static final List<DataType> TYPES = Stream.of("UInt8", "Int16", "UInt32", "Int64", "UInt64", "Float32",
            "Float64", "String", "String", "FixedString(3)", "UUID", "Int256", "Nullable(Int8)", "Nullable(Int32)",
            "Nullable(UInt64)", "Nullable(Float64)", "Nullable(String)", "Nullable(UUID)", "LowCardinality(String)",
            "LowCardinality(Nullable(String))", "LowCardinality(FixedString(2))", "LowCardinality(UInt32)",
            "Array(Int16)", "Array(Nullable(String))", "Tuple(Float64, String)").map(DataTypes::parse).toList();
    private static final int[] ROW_COUNTS = {0, 1, 5, 70, 300, 700};
    private static final int[] SPREADS = {1, 2, 5, 40, 100_000};

    @Test
    void numbersKeysAsAMapDoes() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            List<DataType> types = random.ints(1 + random.nextInt(1 + seed % 5), 0, TYPES.size())
                    .mapToObj(TYPES::get)
                    .toList();
            compareWithMap(types, random, 6, () -> ROW_COUNTS[random.nextInt(ROW_COUNTS.length)],
                    SPREADS[random.nextInt(SPREADS.length)], "seed " + seed + " " + types);
        }
    }

    @Test
    void numbersKeysAsAMapDoesInLargeTables() {
        for (List<String> names : List.of(List.of("Int64"), List.of("Int64", "UInt8"), List.of("UInt8", "String"))) {
            compareWithMap(names.stream().map(DataTypes::parse).toList(), new Random(1), 8, () -> 5000, 60_000,
                    names.toString());
        }
    }

    private static void compareWithMap(List<DataType> types, Random random, int batchCount,
            IntSupplier rowCounts, int spread, String what) {
        KeyIndex index = new KeyIndex(types, random.nextInt(3) * 50);
        Map<List<Object>, Integer> numbers = new HashMap<>();
        Map<List<Object>, Long> hashOfKey = new HashMap<>();
        List<List<Object>> firstRows = new ArrayList<>();
        SampleColumns columns = new SampleColumns(random, spread);
        for (int batch = 0; batch < batchCount; batch++) {
            int rowCount = rowCounts.getAsInt();
            boolean hasRuns = random.nextInt(3) == 0;
            Column[] keys = types.stream()
                    .map(type -> columns.inAnyForm(type, rowCount))
                    .map(column -> hasRuns ? inRuns(column, 5 + random.nextInt(20)) : column)
                    .toArray(Column[]::new);
            long[] hashes = KeyHashes.of(types, keys, rowCount);
            boolean adds = batch % 3 != 2;
            int[] expected = new int[rowCount];
            long[] expectedHashes = new long[rowCount];
            for (int row = 0; row < rowCount; row++) {
                List<Object> values = rowOf(keys, row);
                List<Object> key = keyOf(values);
                if (adds && numbers.putIfAbsent(key, numbers.size()) == null) {
                    firstRows.add(values);
                }
                expected[row] = numbers.getOrDefault(key, -1);
                hashOfKey.putIfAbsent(key, hashes[row]);
                expectedHashes[row] = hashOfKey.getOrDefault(key, 0L);
            }
            int[] actual = !adds ? index.find(keys, rowCount)
                    : random.nextBoolean() ? index.add(keys, rowCount) : index.add(keys, hashes, rowCount);
            assertThat(actual).as(what).isEqualTo(expected);
            assertThat(hashes).as(what).isEqualTo(expectedHashes);
        }
        Column[] keys = index.keys();
        assertThat(IntStream.range(0, index.size()).mapToObj(k -> rowOf(keys, k)).toList()).as(what)
                .isEqualTo(firstRows);
        assertThat(index.hashes()).as(what)
                .isEqualTo(firstRows.stream().mapToLong(row -> hashOfKey.getOrDefault(keyOf(row), 0L)).toArray());
        for (int c = 0; c < keys.length; c++) {
            assertThat(keys[c]).as(what).hasSameClassAs(types.get(c).newBuilder(0).build());
        }
    }

    private static Column inRuns(Column column, int runRows) {
        return column.gather(IntStream.range(0, column.rowCount()).map(row -> row / runRows).toArray(),
                column.rowCount());
    }

    private static List<Object> rowOf(Column[] columns, int row) {
        return Stream.of(columns).map(column -> SampleColumns.valueAt(column, row)).toList();
    }

    /** Zero has no sign, but inside arrays and tuples. */
    private static List<Object> keyOf(List<Object> row) {
        return row.stream().map(value -> value instanceof Double d ? (Object) (d + 0.0) : value).toList();
    }

    @Test
    void findsNoNullInAColumnWithoutNulls() {
        KeyIndex index = new KeyIndex(List.of(DataTypes.parse("UInt64")));
        Column zeros = new LongColumn(new long[2], 0, 2);
        index.add(new Column[] {zeros}, 2);

        assertThat(index.find(new Column[] {new NullableColumn(new byte[] {1, 0}, 0, zeros)}, 2))
                .containsExactly(-1, 0);
    }

    @Test
    void tellsApartStringsWhoseHashesAreEqual() {
        for (int length = 1; length < 40; length++) {
            StringColumnBuilder strings = new StringColumnBuilder(length);
            for (int place = 0; place < length; place++) {
                strings.append("a".repeat(place) + "b" + "a".repeat(length - place - 1));
            }
            strings.append("a".repeat(length));
            strings.append("a".repeat(length) + "\0");
            KeyIndex index = new KeyIndex(List.of(DataTypes.parse("String")));

            index.add(new Column[] {strings.build()}, new long[length + 2], length + 2);

            assertThat(index.size()).isEqualTo(length + 2);
        }
    }

    @Test
    void spreadsPatternedKeysOverTheSlotsAlsoWithinAPartition() {
        List<DataType> types = List.of(DataTypes.parse("UInt64"));
        for (int shift = 0; shift <= 48; shift += 4) {
            long step = 1L << shift;
            long[] all = LongStream.range(0, 1 << 15).map(i -> i * step).toArray();
            long[] hashes = KeyHashes.of(types, new Column[] {new LongColumn(all, 0, all.length)}, all.length);
            int[] partition = IntStream.range(0, all.length).filter(i -> hashes[i] >>> 62 == 0).toArray();
            long[] keys = IntStream.of(partition).mapToLong(i -> all[i]).toArray();
            LongTable longs = new LongTable();
            WideKeyTable rows = new WideKeyTable(1, 0);

            longs.number(keys, new int[keys.length], true);
            rows.number(new WideKeyTable.Rows(new long[][] {keys}, new KeyBytes[0],
                    IntStream.of(partition).mapToLong(i -> hashes[i]).toArray()), new int[keys.length], true);

            assertThat(partition.length).isBetween(7800, 8600);
            assertThat(longestCluster(longs)).as("shift " + shift).isLessThan(80);
            assertThat(longestCluster(rows)).as("shift " + shift).isLessThan(80);
        }
    }

    private static int longestCluster(KeyTable table) {
        int longest = 0;
        int length = 0;
        for (int cell : table.slots) {
            length = cell == 0 ? 0 : length + 1;
            longest = Math.max(longest, length);
        }
        return longest;
    }

    @Test
    void fewNumbersHoldWhatAnIndexHolds() {
        Random random = new Random(2);
        for (int round = 0; round < 200; round++) {
            DataType type = TYPES.get(random.nextInt(7));
            SampleColumns columns = new SampleColumns(random, 100);
            int count = 1 + random.nextInt(64);
            Column members = columns.inAnyForm(type, count);
            Column rows = columns.inAnyForm(type, 100);
            KeyIndex index = new KeyIndex(List.of(type));
            index.add(new Column[] {members}, count);

            byte[] found = FewNumbers.of(type, members, count).orElseThrow().contains(rows, 100);

            assertThat(IntStream.range(0, 100).map(row -> found[row]).toArray())
                    .isEqualTo(IntStream.of(index.find(new Column[] {rows}, 100)).map(n -> n < 0 ? 0 : 1).toArray());
        }
    }
}
