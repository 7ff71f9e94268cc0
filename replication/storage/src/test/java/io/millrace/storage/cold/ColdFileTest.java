package io.millrace.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.rocks.RocksMedium;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ColdFileTest {
    private final MemoryObjects bucket = new MemoryObjects(() -> 0);
    private final ObjectStore objects = bucket.at("");
    private final ColdDisk disk = ColdDisk.open("s3", objects, Optional.empty(), Meters.NONE);

    @AfterEach
    void close() {
        disk.close();
    }

    @Test
    void readsWhatRocksDbReads(@TempDir Path directory) {
        try (RocksMedium medium = RocksMedium.open(directory, StoreOptions.DEFAULT)) {
            for (int seed = 0; seed < 12; seed++) {
                Random random = new Random(seed);
                RandomFile written = RandomFile.mixed(random, 1 + random.nextInt(9), 1 + random.nextInt(12),
                        1 << 5 + seed);
                PartOutput.Finished local = written.writeTo(medium.create(written.part()));
                assertThat(written.writeTo(disk.create(written.key(), 0))).isEqualTo(local);
                ColdFile file = written.openOn(disk);
                try (PartFile whole = file.openFile()) {
                    assertThat(whole.checksum()).isEqualTo(local.checksum());
                }
                try (PartInput rocks = medium.openPairs(PartDirectory.TMP, written.part())) {
                    assertSame(rocks, file, written, random);
                }
            }
        }
    }

    private static void assertSame(PartInput rocks, ColdFile file, RandomFile written, Random random) {
        try (PartInput pairs = file.openPairs()) {
            byte[] key = PartLayout.keyPrefix(written.part());
            for (RandomFile.Chunk chunk : written.chunks()) {
                PartInput.Pair expected = rocks.after(key).orElseThrow();
                PartInput.Pair actual = pairs.after(key).orElseThrow();
                key = expected.key();
                assertThat(actual.key()).isEqualTo(key);
                for (byte[] value : List.of(actual.value(),
                        file.chunk(chunk.columnId(), chunk.granule(), chunk.stream()),
                        pairs.chunk(written.part(), chunk.columnId(), chunk.granule(), chunk.stream()))) {
                    assertThat(Arrays.mismatch(value, expected.value())).isNegative();
                }
                assertThat(file.chunk(chunk.columnId(), chunk.granule(), 9)).isNull();
            }
            assertThat(pairs.after(key)).isEmpty();
            for (int i = 0; i < 20; i++) {
                byte[] any = PartLayout.key(written.part(), random.nextInt(11), random.nextInt(14) - 1, i % 4);
                assertThat(pairs.after(any).orElseThrow().key()).isEqualTo(rocks.after(any).orElseThrow().key());
            }
        }
    }

    @Test
    void everyChangedByteIsNoticed() {
        Random random = new Random(1);
        RandomFile written = RandomFile.mixed(random, 5, 3, 200);
        written.putOn(disk);
        byte[] good = objects.get(written.key()).orElseThrow();
        for (int at = 0; at < good.length; at += at < good.length - 80 ? 13 : 1) {
            byte[] bad = good.clone();
            bad[at] ^= (byte) (1 << random.nextInt(8));
            objects.put(written.key(), bad);
            assertFails(() -> written.openOn(disk).openPairs().verify(), "damaged");
        }
    }

    @Test
    void anObjectThatIsCutOffMissingOrAnothersIsRefused() {
        RandomFile written = RandomFile.even(new Random(2), 2, 2, 20_000);
        ColdFile file = written.putOn(disk);
        byte[] good = objects.get(written.key()).orElseThrow();
        assertFails(() -> disk.readTail(written.key(), new PartId(1, 2), good.length), "not of " + new PartId(1, 2));
        for (int size : new int[] {0, 10, 30_000, good.length - 1}) {
            objects.put(written.key(), Arrays.copyOf(good, size));
            assertFails(() -> disk.readTail(written.key(), written.part(), good.length), "cut off");
            assertFails(() -> disk.readTail(written.key(), written.part(), size), "damaged");
        }
        objects.put(written.key(), Arrays.copyOf(good, 30_000));
        assertFails(() -> file.chunk(0, 1, 0), "cut off before byte 30000");
        objects.delete(List.of(written.key()));
        assertFails(() -> file.chunk(0, 0, 0), "Cannot read part " + written.part() + " from disk 's3', key "
                + written.key() + ": the object memory:/" + written.key() + " does not exist");
        assertThat(disk.isAway()).isFalse();
    }

    @Test
    void aSoundBlockInAnothersPlaceIsRefused() {
        RandomFile written = RandomFile.even(new Random(3), 1, 3, 20_000);
        ColdFile file = written.putOn(disk);
        byte[] bytes = objects.get(written.key()).orElseThrow().clone();
        int blockBytes = file.index().sizeBytes(0);
        System.arraycopy(bytes, 0, bytes, blockBytes, blockBytes);
        objects.put(written.key(), bytes);
        assertFails(() -> file.chunk(0, 1, 0), "not the one that the index names");
    }

    @Test
    void theManifestNeedsOnlyTheTailAndNoConfiguredDisk() {
        RandomFile written = RandomFile.even(new Random(4), 2, 2, 20_000);
        long sizeBytes = written.writeTo(disk.create(written.key(), 0)).sizeBytes();
        byte[] tail = disk.readTail(written.key(), written.part(), sizeBytes);
        assertThat(tail.length).isLessThan(2_000);

        ColdDisk absent = new ColdDisks(List.of()).named("gone");
        ColdFile file = absent.open(written.key(), written.part(), sizeBytes, () -> tail);
        assertThat(file.chunk(PartLayout.MANIFEST_COLUMN_ID, 0, 0)).isEqualTo(written.chunks().getLast().value());
        assertThat(file.chunk(IndexDirectory.COLUMN_ID, 0, 0)).isNull();
        assertThat(Arrays.stream(file.blockBytes(List.of(0, 1))).boxed()).allMatch(size -> size / 1000 == 40);
        assertFails(() -> file.chunk(0, 0, 0), "disk 'gone' is not configured on this node");
        assertThat(absent.isAway()).isTrue();

        ColdFile torn = disk.open(written.key(), written.part(), sizeBytes,
                () -> Arrays.copyOfRange(tail, 5, tail.length));
        assertThatThrownBy(() -> torn.chunk(PartLayout.MANIFEST_COLUMN_ID, 0, 0))
                .isInstanceOf(CorruptionException.class);
    }

    @Test
    void anErrorOfTheJvmIsNoCommit() {
        bucket.beforeEach((operation, _) -> {
            if (operation.equals("commit")) {
                throw new NoClassDefFoundError("of the client");
            }
        });
        RandomFile written = RandomFile.even(new Random(5), 1, 1, 10);
        assertThatThrownBy(() -> written.writeTo(disk.create(written.key(), 0))).hasMessage("of the client");
    }

    static void assertFails(Runnable work, String text) {
        assertThatThrownBy(work::run)
                .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.S3_ERROR))
                .hasMessageContaining(text);
    }
}
