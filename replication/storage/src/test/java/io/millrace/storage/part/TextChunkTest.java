package io.millrace.storage.part;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartId;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TextChunkTest {
    private static final Schema SCHEMA = new Schema(List.of(new Field("s", StringType.STRING)));

    private record Place(int granule, int stream) {}

    private final Map<Place, byte[]> chunks = new HashMap<>();
    private final List<Place> reads = new ArrayList<>();

    private PartReader write(List<String> texts, boolean splits) {
        chunks.clear();
        StringColumnBuilder column = new StringColumnBuilder(texts.size());
        texts.forEach(column::append);
        PartScratch scratch = new PartScratch();
        scratch.splitText(splits);
        PartSpec spec = new PartSpec(new PartId(1, 2), new UUID(3, 4), "all", TableLayout.of(SCHEMA, List.of()), 0,
                List.of());
        PartManifest manifest = PartWriter.write(spec, new Block(SCHEMA, List.of(column.build()), texts.size()),
                SortKey.NONE, (key, value, length) -> {
                    if (PartLayout.columnOf(key) == 0) {
                        int stream = key.length > PartLayout.KEY_BYTES ? key[key.length - 1] : 0;
                        chunks.put(new Place(PartLayout.granuleOf(key), stream), Arrays.copyOf(value, length));
                    }
                }, scratch);
        return new PartReader(manifest, (_, _, granule, stream) -> {
            reads.add(new Place(granule, stream));
            return Objects.requireNonNull(chunks.get(reads.getLast()));
        });
    }

    private static List<String> texts(int rowCount, IntFunction<String> text) {
        return IntStream.range(0, rowCount).mapToObj(text).toList();
    }

    private static List<String> textsOf(Column column) {
        return texts(column.rowCount(), ((StringColumn) column)::stringAt);
    }

    @Test
    void randomTextsAndTheirLengthsAreReadAsTheyWereWritten() {
        int splitCount = 0;
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            int distinct = 1 << random.nextInt(20);
            int rowCount = 1 + random.nextInt(1 << random.nextInt(16));
            int mostRepeats = 1 + random.nextInt(1 + 200_000 / rowCount);
            List<String> texts = texts(rowCount, _ -> {
                int number = random.nextInt(distinct);
                return Integer.toString(number).repeat(number % mostRepeats);
            });
            ContentChecksum whole = write(texts, false).manifest().contentChecksum();
            assertThat(chunks.keySet()).allMatch(place -> place.stream() == 0);

            PartReader reader = write(texts, true);

            splitCount += chunks.size() - reader.manifest().granuleCount();
            assertThat(reader.manifest().contentChecksum()).isEqualTo(whole);
            reader.verify();
            int[] some = IntStream.range(0, reader.manifest().granuleRows(0))
                    .filter(_ -> random.nextInt(9) == 0)
                    .toArray();
            assertThat(textsOf(ColumnShapes.flat(reader.readRows(0, 0, some))))
                    .isEqualTo(texts(some.length, i -> texts.get(some[i])));
            for (int granule = 0; granule < reader.manifest().granuleCount(); granule++) {
                int from = granule * PartLayout.GRANULE_ROWS;
                List<String> expected = texts.subList(from, from + reader.manifest().granuleRows(granule));
                assertThat(textsOf(reader.read(0, granule))).as("seed %d", seed).isEqualTo(expected);
                reads.clear();
                IntColumn lengths = (IntColumn) reader.readLengths(0, granule);
                assertThat(IntStream.range(0, lengths.rowCount()).map(lengths::valueAt).toArray()).as("seed %d", seed)
                        .isEqualTo(expected.stream().mapToInt(String::length).toArray());
                assertThat(reads).containsExactly(new Place(granule, 0));
            }
        }
        assertThat(splitCount).isGreaterThan(10);
    }

    @Test
    void theChunkOfVersionOneStaysReadableAndTheSame() throws IOException {
        List<String> texts = texts(40, row -> Integer.toString(row).repeat(900 + row * row % 97));
        PartReader reader = write(texts, true);

        GoldenFile.check("text-chunk-1.bin", Objects.requireNonNull(chunks.get(new Place(0, 0))));
        assertThat(chunks.get(new Place(0, 1))).isEqualTo(String.join("", texts).getBytes(StandardCharsets.UTF_8));
        assertThat(textsOf(reader.read(0, 0))).isEqualTo(texts);
    }

    @Test
    void aStreamOfAnotherLengthIsDamage() {
        PartReader reader = write(texts(40, row -> Integer.toString(row).repeat(2000)), true);
        chunks.compute(new Place(0, 1), (_, bytes) -> Arrays.copyOf(bytes, bytes.length - 1));

        assertThatThrownBy(() -> reader.read(0, 0)).isInstanceOf(CorruptionException.class)
                .hasMessageContaining("column=s granule=0")
                .hasMessageContaining("lengths do not fit");
    }
}
