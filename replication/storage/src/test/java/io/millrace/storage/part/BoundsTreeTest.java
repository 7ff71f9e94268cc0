package io.millrace.storage.part;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class BoundsTreeTest {
    private static final PartId PART = new PartId(1, 2);

    private static PartManifest manifest(DataType type, Column values) {
        Block block = new Block(new Schema(List.of(new Field("v", type))), List.of(values), values.rowCount());
        TableLayout layout = new TableLayout(3, List.of(new TableColumn(0, "v", type)), List.of(), Set.of("v"),
                List.of(), List.of());
        return PartWriter.write(new PartSpec(PART, new UUID(3, 4), "all", layout, 0, List.of()), block, SortKey.NONE,
                (_, _, _) -> {},
                new PartScratch());
    }

    /** The bounds that these rows get as one granule. */
    private static List<Object> boundsOf(DataType type, Column rows) {
        ManifestColumn column = manifest(type, rows).columns().getFirst();
        return Arrays.asList(ColumnFixtures.plainValues(column.min()).getFirst(),
                ColumnFixtures.plainValues(column.max()).getFirst());
    }

    @Test
    void aGroupHasTheBoundsThatItsRowsWouldHaveAsOneGranule() {
        Random random = new Random(11);
        for (DataType type : ColumnFixtures.TYPES) {
            for (ColumnFixtures.Draw draw : ColumnFixtures.DRAWS) {
                Column rows = Columns.full(ColumnFixtures.column(type, 1 + random.nextInt(300), draw, random));
                ColumnBuilder least = type.newBuilder(0);
                ColumnBuilder greatest = type.newBuilder(0);
                for (int row = 0; row < rows.rowCount(); row++) {
                    GranuleStatistics one = new GranuleStatistics(type, 1);
                    one.add(rows.slice(row, row + 1));
                    least.appendFrom(one.min(), 0);
                    greatest.appendFrom(one.max(), 0);
                }
                BoundsTree tree = new BoundsTree(type,
                        new BoundsTree.Level(least.build(), greatest.build(), new BitSet()));
                for (int level = 1, width = 16; level < tree.height(); level++, width *= 16) {
                    BoundsTree.Level groups = tree.level(level);
                    int group = random.nextInt(groups.count());
                    assertThat(Arrays.asList(ColumnFixtures.plainValues(groups.least()).get(group),
                            ColumnFixtures.plainValues(groups.greatest()).get(group)))
                            .as("%s, %s, level %d", type.text(), draw, level)
                            .isEqualTo(boundsOf(type,
                                    rows.slice(group * width, Math.min(rows.rowCount(), (group + 1) * width))));
                }
            }
        }
    }

    @Test
    void aGroupIsUnknownIfOneOfItsEntriesIs() {
        Column values = new LongColumn(new long[300], 0, 300);
        BitSet unknown = new BitSet();
        unknown.set(290);
        BoundsTree tree = new BoundsTree(NumberType.INT64, new BoundsTree.Level(values, values, unknown));
        assertThat(tree.height()).isEqualTo(3);
        assertThat(tree.level(1).unknown().stream()).containsExactly(18);
        assertThat(tree.level(2).unknown().stream()).containsExactly(1);
        assertThat(tree.members(1, new int[] {1})).containsExactly(16, 17, 18);
        assertThat(tree.level(0).gather(new int[] {5, 290}).unknown().stream()).containsExactly(1);
    }

    @Test
    void statisticsOfVersionOneStayReadableAndTheSame() throws IOException {
        long[] values = LongStream.range(0, 20_000).map(i -> (i * 7919) % 20_000 - 5).toArray();
        GoldenFile.check("part-statistics-1.bin",
                PartStatistics.of(manifest(NumberType.INT64, new LongColumn(values, 0, values.length))).encode());
        byte[] golden = GoldenFile.read("part-statistics-1.bin");
        PartStatistics read = PartStatistics.decode(golden);
        assertThat(read.valueBytes()).isEqualTo(160_000);
        ChunkDecoder decoder = new ChunkDecoder();
        assertThat(ColumnFixtures.plainValues(read.bounds(new TableColumn(0, "v", NumberType.INT64), decoder)))
                .containsExactly(-5L, 19_994L);
        assertThat(read.bounds(new TableColumn(1, "v", NumberType.INT64), decoder)).isNull();
        assertThat(read.bounds(new TableColumn(0, "v", NumberType.UINT64), decoder)).isNull();
        assertThat(read.bounds(new TableColumn(0, "v", NumberType.INT64, null, ColumnCodec.DEFAULT, 4), decoder))
                .isNull();
        golden[20] ^= 1;
        assertThatThrownBy(() -> PartStatistics.decode(golden)).isInstanceOf(CorruptionException.class);
    }
}
