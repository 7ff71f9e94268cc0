package io.millrace.storage.cold;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.PartLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/** The pairs of a part, with values that mean nothing. */
record RandomFile(PartId part, List<Chunk> chunks) {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Chunk(int columnId, int granule, int stream, byte[] value) {}

    /** Small and large values, such that become smaller and such that do not, some with streams. */
    static RandomFile mixed(Random random, int columns, int granules, int largest) {
        List<Chunk> chunks = new ArrayList<>();
        for (int column = 0; column < columns; column++) {
            int size = column % 3 == 0 ? random.nextInt(40) : random.nextInt(largest);
            int streams = random.nextInt(4) == 0 ? 3 : 1;
            for (int granule = 0; granule < granules; granule++) {
                for (int stream = 0; stream < streams; stream++) {
                    byte[] value = bytes(random, random.nextInt(10) == 0 ? 0 : size);
                    for (int i = 0; column % 2 == 1 && i < value.length; i++) {
                        value[i] &= 1;
                    }
                    chunks.add(new Chunk(column, granule, stream, value));
                }
            }
        }
        if (random.nextBoolean()) {
            chunks.add(new Chunk(IndexDirectory.COLUMN_ID, 0, 0, bytes(random, 50)));
        }
        return withManifest(random, chunks, random.nextInt(4 * largest));
    }

    /** All chunks have one size, and none becomes smaller. */
    static RandomFile even(Random random, int columns, int granules, int chunkBytes) {
        List<Chunk> chunks = new ArrayList<>();
        for (int column = 0; column < columns; column++) {
            for (int granule = 0; granule < granules; granule++) {
                chunks.add(new Chunk(column, granule, 0, bytes(random, chunkBytes)));
            }
        }
        return withManifest(random, chunks, 100);
    }

    private static RandomFile withManifest(Random random, List<Chunk> chunks, int manifestBytes) {
        chunks.add(new Chunk(PartLayout.MANIFEST_COLUMN_ID, 0, 0, bytes(random, manifestBytes)));
        return new RandomFile(new PartId(random.nextLong(), random.nextLong()), chunks);
    }

    private static byte[] bytes(Random random, int count) {
        byte[] bytes = new byte[count];
        new SplittableRandom(random.nextLong()).nextBytes(bytes);
        return bytes;
    }

    String key() {
        return "cluster/table/" + part + ".sst";
    }

    PartOutput.Finished writeTo(PartOutput output) {
        try (output) {
            output.compressWith(Map.of(1, ColumnCodec.ZSTD, 4, ColumnCodec.ZSTD, 7, ColumnCodec.ZSTD));
            for (Chunk chunk : chunks) {
                output.put(PartLayout.key(part, chunk.columnId(), chunk.granule(), chunk.stream()), chunk.value(),
                        chunk.value().length);
            }
            return output.finish();
        }
    }

    /** Uploads it, and opens it as a replica does. */
    ColdFile putOn(ColdDisk disk) {
        writeTo(disk.create(key(), 0));
        return openOn(disk);
    }

    ColdFile openOn(ColdDisk disk) {
        long sizeBytes = disk.objects().find(key()).orElseThrow().sizeBytes();
        byte[] tail = disk.readTail(key(), part, sizeBytes);
        return disk.open(key(), part, sizeBytes, () -> tail);
    }
}
