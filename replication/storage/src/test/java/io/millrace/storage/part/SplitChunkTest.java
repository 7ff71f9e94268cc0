package io.millrace.storage.part;

import static io.millrace.values.column.ColumnFixtures.plainValues;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.dynamic.DynamicCasts;
import io.millrace.values.type.dynamic.DynamicGroups;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.PathColumns;
import io.millrace.values.type.dynamic.PathRead;
import io.millrace.values.type.dynamic.PathSource;
import io.millrace.values.type.dynamic.TypedPath;
import io.millrace.values.type.string.StringType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SplitChunkTest {
    private static final PartId PART = new PartId(1, 2);
    private static final CastContext CASTS = Casts.context(ZoneOffset.UTC, Map.of());
    private static final HexFormat HEX = HexFormat.of();

    private final TreeMap<String, byte[]> pairs = new TreeMap<>();
    private long readBytes;

    private PartReader write(JsonType type, Column objects, boolean splits) {
        pairs.clear();
        Block block = new Block(new Schema(List.of(new Field("j", type))), List.of(objects), objects.rowCount());
        PartScratch scratch = new PartScratch();
        scratch.splitJson(splits);
        PartSpec spec = new PartSpec(PART, new UUID(3, 4), "all", TableLayout.of(block.schema(), List.of()), 0,
                List.of());
        return new PartReader(PartWriter.write(spec, block, SortKey.NONE, (key, value, length) -> {
            assertThat(pairs.ceilingKey(HEX.formatHex(key))).as("keys ascend").isNull();
            pairs.put(HEX.formatHex(key), Arrays.copyOf(value, length));
        }, scratch), this::get);
    }

    private byte[] get(PartId part, int column, int granule, int stream) {
        byte[] value = Objects.requireNonNull(pairs.get(HEX.formatHex(PartLayout.key(part, column, granule, stream))));
        readBytes += value.length;
        return value;
    }

    private static Column parse(JsonType type, int rowCount, IntFunction<String> texts) {
        ValueText text = new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC));
        ColumnBuilder objects = type.newBuilder(rowCount);
        for (int row = 0; row < rowCount; row++) {
            byte[] bytes = texts.apply(row).getBytes(StandardCharsets.UTF_8);
            text.parse(bytes, 0, bytes.length, objects);
        }
        return objects.build();
    }

    private static byte[] utf8(String path) {
        return path.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void randomObjectsAndEachOfTheirPathsAreReadAsTheyWereWritten() {
        for (int seed = 0; seed < Integer.getInteger("json.seeds", 10); seed++) {
            Random random = new Random(seed);
            JsonType type = RandomObjects.type(random);
            Column objects = RandomObjects.column(type, SplitChunk.MIN_ROWS + random.nextInt(200), random);
            PartManifest whole = write(type, objects, false).manifest();
            assertThat(pairs).hasSize(2);
            PartReader reader = write(type, objects, true);
            assertThat(pairs).hasSizeGreaterThan(5);
            assertThat(reader.manifest().contentChecksum()).isEqualTo(whole.contentChecksum());
            assertThat(plainValues(reader.read(0, 0))).as("seed %d", seed).isEqualTo(plainValues(objects));
            checkPaths(type, objects, reader.readPaths(0, 0), "seed " + seed);
            checkPaths(type, objects, PathSource.of(objects), "seed " + seed + ", whole");
        }
    }

    private static void checkPaths(JsonType type, Column objects, PathSource source, String what) {
        for (TypedPath path : type.typedPaths()) {
            check(PathRead.typed(path), source, new PathColumns(objects).typed(path), what);
        }
        for (String path : Stream.concat(RandomObjects.DYNAMIC_PATHS.stream(), Stream.of("n7", "m", "~~")).toList()) {
            Column dynamic = new PathColumns(objects).dynamic(utf8(path));
            check(PathRead.dynamic(path), source, dynamic, what);
            check(PathRead.below(path), source, new PathColumns(objects).below(path), what);
            check(PathRead.dynamic(path).unpacked().orElseThrow().then(SplitChunkTest::packedAgain), source, dynamic,
                    what);
            DynamicGroups groups = new DynamicGroups(dynamic);
            Stream<DataType> present = IntStream.range(0, groups.size())
                    .filter(group -> !groups.isNull(group))
                    .mapToObj(groups::type);
            for (DataType member : Stream.concat(present, Stream.of(StringType.STRING)).toList()) {
                DataType result = TypeTraits.asNullable(member);
                check(PathRead.ofType(path, member, result, CASTS), source,
                        DynamicCasts.chosen(member::equals, result, CASTS).apply(dynamic), what);
            }
        }
    }

    private static Column packedAgain(Column unpacked) {
        DynamicGroups groups = new DynamicGroups(unpacked);
        return groups.map(DynamicType.DYNAMIC,
                group -> DynamicCasts.toDynamic(groups.type(group)).apply(Columns.full(groups.unpack(group))));
    }

    private static void check(PathRead read, PathSource source, Column expected, String what) {
        assertThat(plainValues(read.from(source))).as(what).isEqualTo(plainValues(expected));
        assertThat(plainValues(read.codedFrom(source))).as(what).isEqualTo(plainValues(expected));
    }

    @Test
    void onePathOfManyReadsFewBytes() {
        Random random = new Random(1);
        PartReader reader = write(JsonType.JSON, parse(JsonType.JSON, 500, _ -> IntStream.range(0, 100)
                .mapToObj(path -> "\"p" + path + "\":" + random.nextLong())
                .collect(Collectors.joining(",", "{", "}"))), true);
        PathRead.dynamic("p42").from(reader.readPaths(0, 0));
        assertThat(readBytes).isBetween(8 * 500L, reader.manifest().columns().getFirst().encodedBytes() / 50);
    }

    @Test
    void theMostFrequentPathsAreSplitAndPathsOfSingleRowsAreNot() {
        JsonType type = (JsonType) DataTypes.parse("JSON(max_dynamic_paths=2, t UInt8)");
        Column objects = parse(type, PartLayout.GRANULE_ROWS + SplitChunk.MIN_ROWS - 1,
                row -> "{\"a%d\":1,\"often\":2,\"%s\":3}".formatted(row, row % 8 == 0 ? "rare" : "usual"));
        PartReader reader = write(type, objects, true);
        reader.verify();
        PathSource first = reader.readPaths(0, 0);
        assertThat(Stream.of("a0", "often", "rare", "t", "usual").filter(path -> first.valuesOf(utf8(path)) != null))
                .containsExactly("often", "t", "usual");
        assertThat(reader.readPaths(0, 1).valuesOf(utf8("often"))).isNull();
    }

    @Test
    void aConstantHasTheBytesOfItsRows() {
        ConstColumn constant = new ConstColumn(parse(JsonType.JSON, 1, _ -> "{\"a\":1,\"b\":\"x\"}"), 200);
        write(JsonType.JSON, constant, true);
        String bytes = listing();
        write(JsonType.JSON, constant.copyFull(), true);
        assertThat(listing()).isEqualTo(bytes).hasLineCount(5);
    }

    @Test
    void aDamagedStreamIsReportedWithItsPlace() {
        PartReader reader = write(JsonType.JSON, parse(JsonType.JSON, 200, row -> "{\"a\":" + row + "}"), true);
        get(PART, 0, 0, 1)[5] = 0x7F; // the code of the type
        assertThatThrownBy(() -> reader.read(0, 0)).isInstanceOf(CorruptionException.class)
                .hasMessageContaining("column=j granule=0");
    }

    private String listing() {
        return pairs.entrySet()
                .stream()
                .map(pair -> pair.getKey() + "\t" + HEX.formatHex(pair.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void splitChunksOfVersionOneStayReadableAndTheSame() throws IOException {
        JsonType type = (JsonType) DataTypes.parse("JSON(t.u UInt8, l LowCardinality(String), d Dynamic)");
        List<String> rows = List.of("{\"n\":%d}", "{\"n\":%d,\"t\":{\"u\":7,\"v\":-1.5},\"l\":\"a\",\"d\":[1]}",
                "{\"n\":\"x\",\"o%d\":true,\"r\":[{\"b\":[true,{}]}],\"w\":\"2020-01-02\"}");
        Column objects = parse(type, SplitChunk.MIN_ROWS, row -> rows.get(row % rows.size()).formatted(row));
        write(type, objects, true);
        GoldenFile.check("split-chunks-1.tsv", utf8(listing()));

        pairs.clear();
        new String(GoldenFile.read("split-chunks-1.tsv"), StandardCharsets.UTF_8).lines()
                .forEach(line -> pairs.put(line.substring(0, line.indexOf('\t')),
                        HEX.parseHex(line.substring(line.indexOf('\t') + 1))));
        PartReader reader = new PartReader(ManifestCodec.decode(get(PART, PartLayout.MANIFEST_COLUMN_ID, 0, 0)),
                this::get);
        reader.verify();
        assertThat(plainValues(reader.read(0, 0))).isEqualTo(plainValues(objects));
    }
}
