package io.millrace.storage.sst;

import io.millrace.storage.part.PartLayout;
import java.util.Arrays;

/**
 * A data block as it is in a file: compressed, and with its checksum. It can stand anywhere in the file of its part.
 *
 * @param bytes the first {@code contents.sizeBytes()} count
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoredBlock(byte[] lastKey, byte[] bytes, Contents contents) {
    /** What a file's index and properties say of a block. */
    public record Contents(int sizeBytes, int pairCount, int keyBytes, int valueBytes) {}

    /** That of its last key. */
    public long lastRank() {
        return SstPairs.rank(lastKey, lastKey.length);
    }

    public StoredBlock copy() {
        return new StoredBlock(lastKey, Arrays.copyOf(bytes, contents.sizeBytes()), contents);
    }

    /** @throws io.millrace.coordination.failure.CorruptionException when its checksum is wrong */
    public void verify() {
        SstPairs.verify(bytes, 0, contents.sizeBytes());
    }

    /** The result may share the bytes. */
    public SstPairs decode() {
        return SstPairs.ofData(bytes, 0, contents.sizeBytes(), PartLayout.partOf(lastKey));
    }
}
