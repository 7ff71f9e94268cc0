package io.millrace.lake.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.api.LakePartitionField.Transform;
import io.millrace.lake.schema.LakePartitioning;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.column.Append;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.LongColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.time.TimeType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.InclusiveMetricsEvaluator;
import org.apache.iceberg.types.Comparators;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PartitionedFilesTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int[] POINTS = {0, 'a', 'b', 0xE9, 0xD7FF, 0xFFFF, 0x1F600, Character.MAX_CODE_POINT};

    private final Random random = new Random(SEED);
    private final ObjectStore store = new MemoryObjects(() -> 0).at("");
    @TempDir
    Path scratch;

    private static Schema schemaOf(String type) {
        return new Schema(List.of(new Field("c", DataTypes.parse(type))));
    }

    private static Block blockOf(Schema schema, List<?> values) {
        DataType type = schema.field(0).type();
        ValueText text = new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC));
        ColumnBuilder column = type.newBuilder(values.size());
        for (Object value : values) {
            if (type instanceof TimeType) {
                Append.bits(column, ((Number) value).longValue());
            } else {
                byte[] bytes = ByteText
                        .encode(value instanceof BigDecimal exact ? exact.toPlainString() : value.toString());
                text.parse(bytes, 0, bytes.length, column);
            }
        }
        return new Block(schema, List.of(column.build()), values.size());
    }

    /** As the library holds it. */
    private Object randomValue(Type type) {
        return switch (type) {
            case Types.BooleanType _ -> random.nextBoolean();
            case Types.IntegerType _ -> random.nextInt() >> 1 + random.nextInt(31);
            case Types.LongType _ -> random.nextLong() >> 1 + random.nextInt(63);
            case Types.DoubleType _ -> random.nextInt(9) == 0 ? Double.NaN : random.nextGaussian();
            case Types.DateType _ -> random.nextInt(-25_000, 120_000);
            case Types.TimestampType _ -> random.nextLong(-99_999, 99_999) * 3_600_000_000L - random.nextInt(2);
            case Types.DecimalType decimal ->
                new BigDecimal(new BigInteger(1 + random.nextInt(3 * decimal.precision()), random)
                        .multiply(BigInteger.valueOf(random.nextBoolean() ? 1 : -1)), decimal.scale());
            case Types.UUIDType _ -> new UUID(random.nextLong(), random.nextLong());
            default -> random.ints(random.nextInt(20), 0, POINTS.length)
                    .mapToObj(i -> Character.toString(POINTS[i]))
                    .collect(Collectors.joining());
        };
    }

    private List<DataFile> write(Schema schema, List<LakePartitionField> fields, PartitionedFiles.Sizes sizes,
            Stream<Block> blocks) {
        org.apache.iceberg.Schema table = LakeTypes.schemaOf(schema);
        try (PartitionedFiles files = new PartitionedFiles(new MatchedColumns(schema, table),
                LakePartitioning.specOf(table, fields),
                new PartitionedFiles.Folder(store, "", ""), sizes, scratch)) {
            blocks.forEach(files::write);
            return files.finish();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"Bool|IDENTITY", "Int32|IDENTITY BUCKET TRUNCATE",
        "Int64|IDENTITY BUCKET TRUNCATE",
        "Date32|IDENTITY YEAR MONTH DAY BUCKET", "DateTime64(6)|IDENTITY YEAR MONTH DAY HOUR BUCKET",
        "UUID|IDENTITY BUCKET",
        "Decimal(9, 2)|IDENTITY BUCKET TRUNCATE", "Decimal(18, 0)|IDENTITY BUCKET TRUNCATE",
        "Decimal(30, 4)|IDENTITY BUCKET TRUNCATE", "LowCardinality(Nullable(String))|IDENTITY BUCKET TRUNCATE"})
    @SuppressWarnings("unchecked") // the library's transforms are bound to a type only at run time
    void partitionsAsTheLibraryDoes(String type, String transforms) {
        Schema schema = schemaOf(type);
        org.apache.iceberg.Schema table = LakeTypes.schemaOf(schema);
        Type to = table.findType("c");
        List<Object> values = Stream.generate(() -> randomValue(to)).limit(200).toList();
        for (String transform : transforms.split(" ")) {
            PartitionSpec spec = LakePartitioning.specOf(table,
                    List.of(new LakePartitionField("c", Transform.valueOf(transform), random.nextInt(1, 17))));
            Function<Object, ?> library = (Function<Object, ?>) spec.fields().getFirst().transform().bind(to);
            PartitionNumbers partitions = new PartitionNumbers(new MatchedColumns(schema, table), spec);
            List<Object> found = Arrays.stream(partitions.assign(blockOf(schema, values).columns(), values.size()))
                    .mapToObj(partition -> partitions.valuesOf(partition).get(0, Object.class))
                    .toList();
            assertThat(found).as("%s, seed %s", spec, SEED).isEqualTo(values.stream().map(library).toList());
            assertThat(partitions.count()).isEqualTo(Set.copyOf(found).size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Bool", "Int32", "Int64", "Float64", "Decimal(9, 2)", "Decimal(30, 4)", "String",
        "LowCardinality(String)"})
    void boundsEncloseTheValues(String type) {
        Schema schema = schemaOf(type);
        Type.PrimitiveType to = LakeTypes.schemaOf(schema).findType("c").asPrimitiveType();
        Comparator<Object> order = Comparators.forType(to);
        for (int round = 0; round < 20; round++) {
            List<Object> all = Stream.generate(() -> randomValue(to)).limit(4).toList();
            List<Object> values = all.stream().filter(value -> !value.equals(Double.NaN)).sorted(order).toList();
            DataFile file = write(schema, List.of(), new PartitionedFiles.Sizes(1 << 20, 1),
                    Stream.of(blockOf(schema, all.subList(0, 2)), blockOf(schema, all.subList(2, 4)))).getFirst();
            assertThat(file.nanValueCounts().getOrDefault(1, 0L)).isEqualTo(all.size() - values.size());
            int low = order.compare(Conversions.fromByteBuffer(to, file.lowerBounds().get(1)), values.getFirst());
            assertThat(Integer.signum(low)).as("%s, seed %s", all, SEED).isEqualTo(isLong(values.getFirst()) ? -1 : 0);
            int high = order.compare(Conversions.fromByteBuffer(to, file.upperBounds().get(1)), values.getLast());
            assertThat(Integer.signum(high)).as("%s, seed %s", all, SEED).isEqualTo(isLong(values.getLast()) ? 1 : 0);
        }
    }

    private static boolean isLong(Object value) {
        return value instanceof String text && ByteText.encode(text).length > 32;
    }

    @Test
    void interleavedPartitionsGetOneFileEachThoughTheyDoNotFitInMemory() {
        Schema schema = schemaOf("Int64");
        List<DataFile> files = write(schema, List.of(new LakePartitionField("c", Transform.TRUNCATE, 100)),
                new PartitionedFiles.Sizes(1 << 20, 10_000), IntStream.range(0, 10)
                        .mapToObj(block -> blockOf(schema,
                                IntStream.range(0, 300).mapToObj(i -> 100 * i + block).toList())));
        assertThat(files).hasSize(300).allSatisfy(file -> {
            long first = file.partition().get(0, Long.class);
            assertThat(file.recordCount()).isEqualTo(10);
            assertThat(file.lowerBounds().get(1)).isEqualTo(Conversions.toByteBuffer(Types.LongType.get(), first));
            assertThat(file.upperBounds().get(1)).isEqualTo(Conversions.toByteBuffer(Types.LongType.get(), first + 9));
        });
        assertThat(scratch).isEmptyDirectory();
    }

    /** The library compares the halves of a UUID as signed numbers. Its specification does not. */
    @ParameterizedTest
    @CsvSource({"0 8 f 8,false", "1 1 1 8,false", "1 8 7 b,true", "8 8 f b,true"})
    void theLibrarySkipsNoFileThatHasAUuid(String digits, boolean hasBounds) {
        Schema schema = schemaOf("UUID");
        List<UUID> values = Stream.of(digits.substring(0, 3), digits.substring(4))
                .map(two -> UUID.fromString(two.replace(" ", "0000000-0000-0000-") + "000-000000000000"))
                .toList();
        DataFile file = write(schema, List.of(), new PartitionedFiles.Sizes(1 << 20, 1),
                Stream.of(blockOf(schema, values))).getFirst();
        assertThat(values).allMatch(
                value -> new InclusiveMetricsEvaluator(LakeTypes.schemaOf(schema), Expressions.equal("c", value))
                        .eval(file));
        assertThat(file.lowerBounds().containsKey(1)).isEqualTo(hasBounds);
    }

    /** The second case passes 2038, where the bits of a DateTime turn negative, and has rows of 1970 among them. */
    @ParameterizedTest
    @ValueSource(longs = {1_700_000_000, Integer.MAX_VALUE - 600})
    void aStreamWithLateRowsIsDividedByHour(long firstSecond) {
        Schema schema = schemaOf("DateTime");
        List<Long> seconds = LongStream.range(0, 10_000)
                .mapToObj(i -> i % 1000 == 650 ? i : firstSecond + i)
                .toList();
        List<DataFile> files = write(schema, List.of(new LakePartitionField("c", Transform.HOUR, 0)),
                new PartitionedFiles.Sizes(1 << 20, 10_000),
                Stream.of(seconds.subList(0, 2000), seconds.subList(2000, 2100), seconds.subList(2100, 3700),
                        seconds.subList(3700, 4100), seconds.subList(4100, 10_000)).map(some -> blockOf(schema, some)));
        assertThat(files.stream()
                .collect(Collectors.toMap(file -> file.partition().get(0, Integer.class), DataFile::recordCount)))
                .isEqualTo(seconds.stream()
                        .collect(Collectors.groupingBy(second -> (int) (second / 3600), Collectors.counting())));
    }

    @ParameterizedTest
    @CsvSource({"2,20", "40,5", "200,4"})
    void manyFilesHaveMetricsOfFewerColumns(int fileCount, int measuredCount) {
        Schema schema = new Schema(
                IntStream.range(0, 20).mapToObj(i -> new Field("c" + i, DataTypes.parse("Int64"))).toList());
        LongColumn numbers = new LongColumn(LongStream.range(0, fileCount).toArray(), 0, fileCount);
        assertThat(write(schema, List.of(new LakePartitionField("c0", Transform.IDENTITY, 0)),
                new PartitionedFiles.Sizes(1 << 20, 102_400),
                Stream.of(new Block(schema, Collections.nCopies(20, numbers), fileCount)))).hasSize(fileCount)
                .allSatisfy(file -> assertThat(file.upperBounds()).hasSize(measuredCount));
    }

    @Test
    void aCommitIsFullWhenItsListOfSpilledPiecesFillsTheMemory() {
        Schema schema = schemaOf("Int64");
        try (HeldRows held = new HeldRows(scratch, 1000)) {
            held.addMixed(blockOf(schema, IntStream.range(0, 100).boxed().toList()), IntStream.range(0, 100).toArray());
            assertThat(held.isFull()).isFalse();
            held.add(blockOf(schema, List.of(1)), 1);
            assertThat(held.isFull()).isTrue();
        }
    }

    @Test
    void aFileEndsAtItsSize() {
        Schema schema = schemaOf("Int64");
        Block noise = new Block(schema, List.of(new LongColumn(random.longs(100_000).toArray(), 0, 100_000)), 100_000);
        List<DataFile> files = write(schema, List.of(), new PartitionedFiles.Sizes(200_000, 1), Stream.of(noise));
        assertThat(files.stream().mapToLong(DataFile::recordCount).sum()).isEqualTo(100_000);
        assertThat(files).hasSizeBetween(2, 5).allMatch(file -> file.fileSizeInBytes() < 400_000);
    }
}
