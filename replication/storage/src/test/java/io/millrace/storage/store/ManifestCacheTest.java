package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.part.BoundsTree;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.lang.ref.WeakReference;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ManifestCacheTest {
    private final PartStore store = PartStore.open(new MemoryDisk().open(), Failpoints.NONE, InstantSource.system());

    @AfterEach
    void close() {
        store.close();
    }

    private StoredPart insert(long value) {
        Block rows = new Block(new Schema(List.of(new Field("k", NumberType.UINT64))),
                List.of(new LongColumn(new long[] {value}, 0, 1)), 1);
        try (Preparation preparation = store.begin("insert")) {
            preparation.write(
                    new PartSpec(new PartId(1, value), new UUID(1, 1), "all",
                            TableLayout.of(rows.schema(), List.of("k")), 0, List.of()),
                    rows, SortKey.of(rows, List.of("k")), null, 1);
            return preparation.ingest().getFirst();
        }
    }

    @Test
    void aLargePartKeepsTheBoundsOfOnlyThoseColumnsThatAreAskedFor() {
        int rowCount = (LoadedBounds.MOST_GRANULES_KEPT_WHOLE + 1) * PartLayout.GRANULE_ROWS;
        Column numbers = new LongColumn(LongStream.range(0, rowCount).toArray(), 0, rowCount);
        Block rows = new Block(
                new Schema(List.of(new Field("a", NumberType.UINT64), new Field("b", NumberType.UINT64))),
                List.of(numbers, numbers), rowCount);
        TableLayout layout = TableLayout.of(rows.schema(), List.of());
        StoredPart part;
        try (Preparation preparation = store.begin("insert")) {
            preparation.write(new PartSpec(new PartId(1, 1), new UUID(1, 1), "all", layout, 0, List.of()), rows,
                    SortKey.NONE, null, rowCount);
            part = preparation.ingest().getFirst();
        }
        long bareBytes = store.manifests().heldBytes();
        assertThat(bareBytes).isLessThan(1000);

        for (int round = 0; round < 2; round++) {
            System.gc();
            BoundsTree.Level granules = part.granuleBounds(layout.column("b")).level(0);
            assertThat(ColumnFixtures.plainValues(granules.greatest())).hasSize(129).endsWith(rowCount - 1L);
            assertThat(store.manifests().heldBytes() - bareBytes).isEqualTo(2 * 129 * Long.BYTES);
            assertThat(store.manifests().loadCount()).isEqualTo(1);
        }
    }

    @Test
    void manifestsBeyondTheLimitLeaveTheHeapAndAreReadAgain() {
        store.manifests().limitTo(4000);
        List<WeakReference<PartManifest>> manifests = new ArrayList<>();
        List<StoredPart> parts = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            parts.add(insert(i));
            manifests.add(new WeakReference<>(parts.getLast().manifest()));
        }
        System.gc();
        assertThat(manifests.stream().filter(each -> each.get() != null).count()).isBetween(2L, 6L);
        assertThat(ColumnFixtures.plainValues(parts.get(3).manifest().marks().getFirst())).containsExactly(3L, 3L);
        parts.get(4).newReader().verify();

        StoredPart removed = parts.get(0);
        removed.doom();
        removed.release();
        assertThat(removed.valueBytes()).isEqualTo(8);
        assertThatThrownBy(removed::manifest).isInstanceOf(RetriableException.class);
        assertThat(removed.isDamaged()).isFalse();

        StoredPart lost = parts.get(1);
        store.medium().deleteIngested(lost.partId());
        assertThatThrownBy(lost::manifest).isInstanceOf(CorruptionException.class);
        assertThat(lost.isDamaged()).isTrue();
    }
}
