package io.millrace.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.FileHash;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.sst.SstTable;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.TableProperties;

class SstTableIT {
    private static final PartId PART = new PartId(0x0102030405060708L, 9);

    @TempDir
    private Path directory;

    private final SstTable table = new SstTable();

    @BeforeAll
    static void load() {
        RocksDB.loadLibrary();
    }

    private byte[] write(Map<byte[], byte[]> pairs) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SstTable.Sink sink = (bytes, length) -> file.write(bytes, 0, length);
        table.reset();
        pairs.forEach((key, value) -> table.put(key, value, value.length, sink));
        table.finish(sink);
        return file.toByteArray();
    }

    private static Map<byte[], byte[]> noPairs() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    /** Columns of all kinds: small and large values, such that become smaller and such that do not. */
    private static Map<byte[], byte[]> pairs(Random random, int columns, int granules, int largest) {
        Map<byte[], byte[]> pairs = noPairs();
        for (int column = 0; column < columns; column++) {
            int size = column % 3 == 0 ? random.nextInt(40) : random.nextInt(largest);
            int distinct = column % 2 == 0 ? 256 : 3;
            for (int granule = 0; granule < granules; granule++) {
                byte[] value = new byte[random.nextInt(10) == 0 ? 0 : size];
                for (int i = 0; i < value.length; i++) {
                    value[i] = (byte) random.nextInt(distinct);
                }
                pairs.put(PartLayout.key(PART, column, granule), value);
            }
        }
        return pairs;
    }

    /** RocksDB reads it, verifies it, finds each key and takes it in. */
    private TableProperties assertIs(byte[] file, Map<byte[], byte[]> pairs) throws Exception {
        Path path = Files.write(directory.resolve("table" + file.length + ".sst"), file);
        TableProperties properties;
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options);
                ReadOptions read = new ReadOptions().setVerifyChecksums(true)) {
            reader.open(path.toString());
            reader.verifyChecksum();
            properties = reader.getTableProperties();
            assertThat(properties.getNumEntries()).isEqualTo(pairs.size());
            try (SstFileReaderIterator iterator = reader.newIterator(read)) {
                iterator.seekToFirst();
                for (Map.Entry<byte[], byte[]> each : pairs.entrySet()) {
                    assertThat(iterator.isValid()).isTrue();
                    assertThat(iterator.key()).isEqualTo(each.getKey());
                    assertThat(iterator.value()).isEqualTo(each.getValue());
                    iterator.next();
                }
                assertThat(iterator.isValid()).isFalse();
                iterator.status();
                for (byte[] key : pairs.keySet()) {
                    iterator.seek(key);
                    assertThat(iterator.key()).isEqualTo(key);
                }
            }
        }
        try (Options options = new Options().setCreateIfMissing(true).setParanoidChecks(true);
                RocksDB db = RocksDB.open(options, directory.resolve("db" + file.length).toString());
                IngestExternalFileOptions ingest = new IngestExternalFileOptions()) {
            db.ingestExternalFile(List.of(path.toString()), ingest);
            db.verifyChecksum();
            for (Map.Entry<byte[], byte[]> each : pairs.entrySet()) {
                assertThat(db.get(each.getKey())).isEqualTo(each.getValue());
            }
            try (RocksIterator iterator = db.newIterator()) {
                int count = 0;
                for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
                    count++;
                }
                assertThat(count).isEqualTo(pairs.size());
            }
        }
        return properties;
    }

    @Test
    void rocksDbTakesInWhatIsWritten() throws Exception {
        Random random = new Random(51);
        for (int round = 0; round < 12; round++) {
            Map<byte[], byte[]> pairs = pairs(random, 1 + random.nextInt(20), 1 + random.nextInt(40), 1 << 4 + round);
            TableProperties properties = assertIs(write(pairs), pairs);
            assertThat(properties.getRawValueSize())
                    .isEqualTo(pairs.values().stream().mapToLong(value -> value.length).sum());
            assertThat(properties.getComparatorName()).isEqualTo("leveldb.BytewiseComparator");
            assertThat(properties.getCompressionName()).isEqualTo("LZ4");
        }
    }

    @Test
    void onePairWithoutAValueIsATableToo() throws Exception {
        Map<byte[], byte[]> pairs = noPairs();
        pairs.put(PartLayout.key(PART, 0, 0), new byte[0]);
        assertIs(write(pairs), pairs);
    }

    @Test
    void aValueOfManyMegabytesIsOneBlock() throws Exception {
        Random random = new Random(52);
        Map<byte[], byte[]> pairs = noPairs();
        for (int granule = 0; granule < 4; granule++) {
            byte[] value = new byte[10_000_000 + granule];
            if (granule % 2 == 0) {
                random.nextBytes(value);
            }
            pairs.put(PartLayout.key(PART, 3, granule), value);
        }
        byte[] file = write(pairs);
        assertThat(file.length).isBetween(20_000_000, 20_200_000);
        assertIs(file, pairs);
        Map<byte[], byte[]> few = pairs(random, 2, 2, 100);
        assertIs(write(few), few); // the memory is used again
    }

    @Test
    void aColumnThatBecomesSmallerLaterIsFoundToDoSo() throws Exception {
        Random random = new Random(53);
        Map<byte[], byte[]> pairs = noPairs();
        for (int granule = 0; granule < 60; granule++) {
            byte[] value = new byte[20_000];
            if (granule < 20) {
                random.nextBytes(value);
            }
            pairs.put(PartLayout.key(PART, 3, granule), value);
        }
        byte[] file = write(pairs);
        assertThat(file.length).isBetween(20 * 20_000, 30 * 20_000);
        assertIs(file, pairs);
    }

    @Test
    void whatGiantBlocksHaveTakenIsGivenUpAlsoAfterAFailure() {
        SstTable.Sink sink = (bytes, length) -> {};
        Map<byte[], byte[]> pairs = pairs(new Random(55), 9, 9, 50_000);
        byte[] expected = write(pairs);
        long atFirst = new SstTable().capacityBytes();
        table.reset();
        table.put(PartLayout.key(PART, 0, 0), new byte[20_000_000], 20_000_000, sink);
        assertThat(table.capacityBytes()).isGreaterThan(40_000_000);
        table.trim(); // it was not finished
        assertThat(table.capacityBytes()).isLessThan(atFirst + (1 << 20));
        table.reset();
        for (int i = 0; i < 10; i++) {
            table.put(Arrays.copyOf(new byte[] {(byte) i}, 1 << 20), new byte[0], 0, sink); // the index has every key
        }
        table.finish(sink);
        assertThat(table.capacityBytes()).isGreaterThan(20_000_000);
        table.trim();
        assertThat(table.capacityBytes()).isLessThan(atFirst + (8 << 20));
        assertThat(write(pairs)).isEqualTo(expected);
    }

    @Test
    void aPartsFileInAnothersPlaceIsFound() throws Exception {
        List<PartId> parts = List.of(new PartId(0x1122334455667788L, 0x99AABBCCDDEEFF10L),
                new PartId(0x1122334455667788L, 0x99AABBCCDDEEFF12L), new PartId(-1, -1), new PartId(-1, 0),
                new PartId(0, 1));
        List<String> paths = new ArrayList<>();
        for (PartId part : parts) {
            Map<byte[], byte[]> pairs = noPairs();
            pairs.put(PartLayout.key(part, 0, 0), new byte[] {1, 2, 3});
            paths.add(Files.write(directory.resolve(part + ".sst"), write(pairs)).toString());
        }
        Path home = directory.resolve("swapped");
        try (Options options = new Options().setCreateIfMissing(true);
                IngestExternalFileOptions ingest = new IngestExternalFileOptions()) {
            try (RocksDB db = RocksDB.open(options, home.toString())) {
                db.ingestExternalFile(paths, ingest);
            }
            assertThat(Files.readString(home.resolve("LOG"))).contains("ingest_finished"); // RocksDB closes it with the database
            assertThat(Files.readString(home.resolve("LOG"))).doesNotContain("Failed to get SST unique id");
            try (RocksDB db = RocksDB.open(options, home.toString())) {
                db.verifyChecksum();
            }
            List<Path> files;
            try (Stream<Path> all = Files.list(home)) {
                files = all.filter(file -> file.toString().endsWith(".sst")).sorted().toList();
            }
            assertThat(files).hasSize(parts.size());
            Path other = home.resolve("other");
            assertThat(Files.size(files.get(0))).isEqualTo(Files.size(files.get(1)));
            Files.move(files.get(0), other);
            Files.move(files.get(1), files.get(0));
            Files.move(other, files.get(1));
            assertThatThrownBy(() -> RocksDB.open(options, home.toString()).close())
                    .isInstanceOf(RocksDBException.class)
                    .hasMessageContaining("unique ID");
        }
    }

    @Test
    void keysThatDoNotAscendAreRefused() {
        SstTable.Sink sink = (bytes, length) -> {};
        table.reset();
        byte[] key = PartLayout.key(PART, 1, 1);
        table.put(key, new byte[1], 1, sink);
        assertThatThrownBy(() -> table.put(key, new byte[1], 1, sink)).isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("ascend");
        assertThatThrownBy(() -> table.put(PartLayout.key(PART, 1, 0), new byte[1], 1, sink))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theChecksumIsThatOfTheFile() throws Exception {
        Map<byte[], byte[]> pairs = pairs(new Random(54), 9, 9, 50_000);
        try (RocksMedium medium = RocksMedium.open(directory, StoreOptions.DEFAULT)) {
            PartOutput.Finished finished;
            try (PartOutput output = medium.create(PART)) {
                pairs.forEach((key, value) -> output.put(key, value, value.length));
                finished = output.finish();
            }
            Path path = directory.resolve("tmp").resolve(PART + ".sst");
            assertThat(finished.sizeBytes()).isEqualTo(Files.size(path));
            assertThat(finished.checksum()).isEqualTo(FileHash.of(path));
            assertThat(Files.readAllBytes(path)).isEqualTo(write(pairs));
        }
    }
}
