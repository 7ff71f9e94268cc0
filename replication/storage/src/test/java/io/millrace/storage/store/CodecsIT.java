package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.ColumnCodec.Compression;
import io.millrace.storage.part.ColumnCodec.Transform;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.number.NumberType;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodecsIT {
    private static final int ROWS = PartLayout.GRANULE_ROWS;
    private static final ColumnCodec DELTA = new ColumnCodec(Transform.DELTA, Compression.ZSTD, 1);
    @TempDir
    private Path directory;
    private PartStore store;
    private long partCount;

    @BeforeEach
    void open() {
        store = PartStore.open(directory, StoreOptions.DEFAULT);
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Small steps with a few jumps, which packing cannot shorten. */
    private static long[] counter() {
        Random random = new Random(1);
        long[] values = new long[ROWS];
        for (int i = 0; i < ROWS; i++) {
            values[i] = i % 100 == 0 ? random.nextLong() : values[i - 1] + random.nextInt(4);
        }
        return values;
    }

    /** Writes and verifies a part with one column. */
    private long storedBytes(ColumnCodec codec, long[] values, int granuleCount) {
        TableLayout layout = new TableLayout(0, List.of(new TableColumn(0, "v", NumberType.INT64, null, codec, 0)),
                List.of());
        PartSpec spec = new PartSpec(new PartId(1, ++partCount), new UUID(1, 1), "all", layout, 1, List.of());
        try (Preparation preparation = store.begin("merge"); StreamedPart result = preparation.stream(spec)) {
            for (int i = 0; i < granuleCount; i++) {
                result.addGranule(new Block(layout.schema(), List.of(new LongColumn(values, 0, ROWS)), ROWS),
                        SortKey.NONE);
            }
            result.finish(0, 1, () -> {});
            StoredPart part = preparation.ingest().getFirst();
            part.newReader().verify();
            assertThat(part.compressedBytes().get(0)).isBetween(part.sizeBytes() - 2500, part.sizeBytes());
            return part.sizeBytes();
        }
    }

    @Test
    void eachCompressionIsSmallerThanTheOneBefore() {
        assertThat(Stream.of(Compression.NONE, Compression.LZ4, Compression.LZ4HC, Compression.ZSTD)
                .map(each -> storedBytes(new ColumnCodec(Transform.NONE, each, 9), counter(), 2)))
                .doesNotHaveDuplicates()
                .isSortedAccordingTo(Comparator.reverseOrder());
    }

    @Test
    void aTransformMakesACounterSmaller() {
        long plainBytes = storedBytes(ColumnCodec.ZSTD, counter(), 4);
        assertThat(storedBytes(DELTA, counter(), 4)).isLessThan(plainBytes * 2 / 3);
    }

    @Test
    void aTransformThatDoesNotHelpIsNotUsed() {
        long[] noise = new Random(1).longs(ROWS, 0, 1024).toArray();
        assertThat(storedBytes(DELTA, noise, 4)).isCloseTo(storedBytes(ColumnCodec.ZSTD, noise, 4), within(100L));
    }

    @Test
    void withoutACodecOnlyLargerPartsGetZstd() {
        assertThat(storedBytes(ColumnCodec.DEFAULT, counter(), 2)).isCloseTo(storedBytes(ColumnCodec.LZ4, counter(), 2),
                within(100L));
        assertThat(storedBytes(ColumnCodec.DEFAULT, counter(), 20))
                .isCloseTo(storedBytes(ColumnCodec.ZSTD, counter(), 20), within(100L));
    }
}
