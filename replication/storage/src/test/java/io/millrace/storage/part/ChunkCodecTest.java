package io.millrace.storage.part;

import static io.millrace.values.column.ColumnFixtures.column;
import static io.millrace.values.column.ColumnFixtures.plainValues;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.column.ColumnFixtures.Draw;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.string.StringType;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ChunkCodecTest {
    private final ChunkEncoder encoder = new ChunkEncoder();
    private final ChunkDecoder decoder = new ChunkDecoder();

    static Stream<DataType> types() {
        return ColumnFixtures.allTypes();
    }

    @ParameterizedTest
    @MethodSource("types")
    void everyTypeComesBackAsItWas(DataType type) {
        Random random = new Random(11);
        for (Draw draw : Draw.values()) {
            for (int rowCount : new int[] {0, 1, 2, 63, 64, 65, 1500, 8191, 8192}) {
                Column column = column(type, rowCount + 9, draw, random).slice(4, 4 + rowCount);
                assertThat(plainValues(roundTrip(type, column))).as("%s %s", draw, rowCount)
                        .isEqualTo(plainValues(column));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    void someRowsAreThoseOfTheWholeChunk(DataType type) {
        Random random = new Random(18);
        for (Draw draw : Draw.values()) {
            for (int rowCount : new int[] {1, 65, 700}) {
                ByteWriter out = new ByteWriter(16);
                encoder.encode(column(type, rowCount, draw, random), out);
                Column whole = decoder.decode(type, out.copyBytes(), rowCount);
                for (int oneIn : new int[] {1, 3, 100}) {
                    int[] rows = IntStream.range(0, rowCount).filter(_ -> random.nextInt(oneIn) == 0).toArray();
                    assertThat(plainValues(decoder.decodeRows(type, out.copyBytes(), rowCount, rows)))
                            .as("%s, one in %d of %d", draw, oneIn, rowCount)
                            .isEqualTo(plainValues(whole.gather(rows, rows.length)));
                }
            }
        }
    }

    @Test
    void someNumbersAreThoseThatWereWrittenInEveryEncoding() {
        Random random = new Random(19);
        Set<Integer> encodings = new HashSet<>();
        for (int round = 0; round < 1500; round++) {
            int width = 1 << round % 4;
            int unusedBits = Long.SIZE - Byte.SIZE * width;
            long[] values = new long[1 + random.nextInt(400)];
            int shift = unusedBits + random.nextInt(Long.SIZE - unusedBits);
            int kind = random.nextInt(4);
            long value = random.nextLong();
            for (int i = 0; i < values.length; i++) {
                long drawn = random.nextLong() >>> shift;
                value = kind == 0 ? value + drawn : kind == 1 && random.nextInt(30) > 0 ? value : drawn - 7;
                values[i] = value << unusedBits >> unusedBits;
            }
            ByteWriter out = new ByteWriter(16);
            new IntCodec().encode(values, values.length, width, out);
            byte[] bytes = kind == 3 ? BytePlanes.encode(ColumnCodec.Transform.DELTA, values, values.length, width)
                    : out.copyBytes();
            encodings.add((int) bytes[0]);
            int oneIn = random.nextBoolean() ? 5 : 150;
            int[] rows = IntStream.range(0, values.length).filter(_ -> random.nextInt(oneIn) == 0).toArray();
            ByteReader in = new ByteReader(bytes);

            long[] some = new SparseInts(new IntDecoder()).read(in, values.length, width, rows);

            in.expectEnd();
            assertThat(Arrays.stream(some).map(each -> each << unusedBits >> unusedBits).toArray())
                    .as("round %d", round)
                    .containsExactly(Arrays.stream(rows).mapToLong(row -> values[row]).toArray());
        }
        assertThat(encodings).containsExactlyInAnyOrder(IntCodec.PLAIN, IntCodec.CONST, IntCodec.PACKED, IntCodec.DELTA,
                IntCodec.RUNS, IntCodec.PLANES);
    }

    private Column roundTrip(DataType type, Column column) {
        ByteWriter out = new ByteWriter(16);
        encoder.encode(column, out);
        return decoder.decode(type, out.copyBytes(), column.rowCount());
    }

    @ParameterizedTest
    @MethodSource("types")
    void constantsAreSpelledOut(DataType type) {
        ConstColumn column = new ConstColumn(column(type, 1, Draw.WILD, new Random(12)), 100);
        assertThat(plainValues(roundTrip(type, column))).isEqualTo(plainValues(column));
    }

    @ParameterizedTest
    @MethodSource("types")
    void damagedBytesAreNoticedOrDecodeToSomethingButNeverBreakTheDecoder(DataType type) {
        Random random = new Random(13);
        for (int round = 0; round < 60; round++) {
            Column column = column(type, 300, ColumnFixtures.DRAWS.get(round % 5), random);
            ByteWriter out = new ByteWriter(16);
            encoder.encode(column, out);
            byte[] bytes = out.copyBytes();
            byte[] damaged = round % 2 == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes.clone();
            if (round % 2 == 1) {
                if (TypeTraits.contains(type, t -> t.shape() instanceof Shape.OfArray)) {
                    continue; // a damaged length may well be a huge one
                }
                // The head, where lengths and encodings stand.
                damaged[random.nextInt(Math.min(bytes.length, 24))] ^= (byte) (1 + random.nextInt(255));
            }
            try {
                assertThat(decoder.decode(type, damaged, 300).rowCount()).isEqualTo(300);
            } catch (CorruptionException expected) {
                assertThat(expected).hasMessageMatching("(?s).*(fetch|newer version).*");
            }
            try {
                assertThat(decoder.decodeRows(type, damaged, 300, new int[] {0, 7, 299}).rowCount()).isEqualTo(3);
            } catch (CorruptionException expected) {
                assertThat(expected).hasMessageMatching("(?s).*(fetch|newer version).*");
            }
        }
    }

    @Test
    void fewDistinctStringsKeepTheirDictionaryIfAskedTo() {
        for (Draw draw : List.of(Draw.FEW, Draw.WILD)) {
            Column column = column(StringType.STRING, 2000, draw, new Random(2));
            ByteWriter out = new ByteWriter(16);
            encoder.encode(column, out);

            Column coded = decoder.decodeCoded(StringType.STRING, out.copyBytes(), 2000);

            assertThat(coded instanceof DictionaryColumn).isEqualTo(draw == Draw.FEW);
            assertThat(plainValues(ColumnShapes.flat(coded))).isEqualTo(plainValues(column));
        }
    }

    @Test
    void aShorterChunkThanTheRowsIsCorrupt() {
        ByteWriter out = new ByteWriter(16);
        encoder.encode(column(StringType.STRING, 100, Draw.WILD, new Random(1)), out);
        assertThatThrownBy(() -> decoder.decode(StringType.STRING, out.copyBytes(), 101))
                .isInstanceOf(CorruptionException.class);
        assertThatThrownBy(() -> decoder.decode(StringType.STRING, out.copyBytes(), 99))
                .isInstanceOf(CorruptionException.class);
    }

    @Test
    void regularColumnsTakeFewBytes() {
        Random random = new Random(14);
        assertThat(encodedBytes("UInt64", Draw.SAME, random)).isLessThan(16);
        assertThat(encodedBytes("UInt64", Draw.GROWING, random)).isLessThan(8192 / 4 + 32);
        assertThat(encodedBytes("UInt64", Draw.FEW, random)).isLessThan(8192 / 2);
        assertThat(encodedBytes("UInt64", Draw.RUNS, random)).isLessThan(8192 * 8 / 10);
        assertThat(encodedBytes("String", Draw.FEW, random)).isLessThan(8192 / 2);
        assertThat(encodedBytes("String", Draw.SAME, random)).isLessThan(64);
        assertThat(encodedBytes("LowCardinality(String)", Draw.FEW, random)).isLessThan(8192 / 2);
        assertThat(encodedBytes("FixedString(17)", Draw.SAME, random)).isEqualTo(18);
    }

    private int encodedBytes(String type, Draw draw, Random random) {
        ByteWriter out = new ByteWriter(16);
        encoder.encode(column(DataTypes.parse(type), 8192, draw, random), out);
        return out.length();
    }

    @Test
    void aSearchOfPackedValuesFindsExactlyThoseThatAreThere() {
        Random random = new Random(16);
        for (int round = 0; round < 2000; round++) {
            int bits = round % 65;
            long[] values = random.longs(1 + random.nextInt(1 << random.nextInt(9)))
                    .map(value -> bits == 0 ? 0 : value >>> 64 - bits)
                    .toArray();
            ByteWriter out = new ByteWriter(16);
            BitPacking.pack(values, 0, values.length, 0, bits, out);
            byte[] packed = Arrays.copyOf(out.copyBytes(), out.length() + random.nextInt(20));
            long some = values[random.nextInt(values.length)];
            for (long sought : new long[] {some, values[values.length - 1], some ^ 1L << random.nextInt(64), 0}) {
                assertThat(BitPacking.contains(packed, 0, values.length, bits, sought))
                        .as("round %d: %d", round, sought)
                        .isEqualTo(Arrays.stream(values).anyMatch(value -> value == sought));
            }
        }
    }

    @Test
    void aSearchOfAChunkMissesNoValue() {
        Random random = new Random(17);
        for (String name : List.of("Int8", "UInt8", "Int16", "UInt16", "Int32", "UInt32", "Int64", "UInt64")) {
            DataType type = DataTypes.parse(name);
            for (Draw draw : Draw.values()) {
                Column column = column(type, 200, draw, random);
                ByteWriter out = new ByteWriter(16);
                encoder.encode(column, out);
                LongInput values = LongInput.of(column, type);
                for (int row = 0; row < 200; row++) {
                    assertThat(IntCodec.mayContain(new ByteReader(out.copyBytes()), 200, type.shape().widthBytes(),
                            values.at(row))).as("%s %s %d", name, draw, row).isTrue();
                }
            }
        }
    }

    @Test
    void bitPackingKeepsEveryWidth() {
        Random random = new Random(15);
        BitUnpacker unpacker = new BitUnpacker();
        for (int bits = 0; bits <= 64; bits++) {
            for (int count : new int[] {1, 2, 7, 64, 65, 1000, 8192, 9001}) {
                long[] values = new long[count];
                long base = random.nextLong();
                for (int i = 0; i < count; i++) {
                    values[i] = base + (bits == 0 ? 0 : random.nextLong() >>> 64 - bits);
                }
                ByteWriter out = new ByteWriter(16);
                BitPacking.pack(values, 0, count, base, bits, out);
                assertThat(out.length()).isEqualTo(BitPacking.sizeBytes(count, bits));
                long[] back = new long[count];
                byte[] packed = new byte[3 + out.length() + random.nextInt(2) * random.nextInt(20)];
                random.nextBytes(packed);
                System.arraycopy(out.bytes(), 0, packed, 3, out.length());
                unpacker.unpack(packed, 3, count, bits, base, Long.BYTES, MemorySegment.ofArray(back));
                assertThat(back).as("bits=%s count=%s", bits, count).isEqualTo(values);
                for (int width = Integer.BYTES; width > 0 && bits <= Byte.SIZE * width; width /= 2) {
                    ByteWriter expected = new ByteWriter(16);
                    expected.bits(values, count, width);
                    byte[] narrow = new byte[count * width];
                    unpacker.unpack(packed, 3, count, bits, base, width, MemorySegment.ofArray(narrow));
                    assertThat(narrow).as("bits=%s count=%s width=%s", bits, count, width)
                            .isEqualTo(expected.copyBytes());
                }
            }
        }
    }

    @Test
    void everyIntEncodingIsChosenSomewhere() {
        boolean[] seen = new boolean[5];
        Random random = new Random(16);
        for (Draw draw : Draw.values()) {
            ByteWriter out = new ByteWriter(16);
            encoder.encode(column(DataTypes.parse("UInt64"), 4096, draw, random), out);
            seen[out.bytes()[0]] = true;
        }
        assertThat(seen).containsOnly(true);
    }
}
