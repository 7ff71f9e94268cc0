package io.millrace.storage.store;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ChunkSink;
import io.millrace.storage.part.GranuleWriter;
import io.millrace.storage.part.PartLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps chunks that come granule by granule until they can be written column by column: the last few megabytes in memory, the
 * rest in a scratch file in {@code tmp}. Owned by one thread; close it.
 */
final class ChunkSpool implements GranuleWriter.ChunksAndStreams, AutoCloseable {
    private static final int MEMORY_BYTES = 4 << 20;
    /** The JDK keeps a direct buffer as large as a thread's largest read or write. */
    private static final int IO_BYTES = 1 << 18;

    /** Where a chunk or one of its streams is. Offsets past the end of the file are still in memory. */
    private record Place(int stream, long offset, int length, int checksum) {}

    private final PartStore store;
    private final PartId part;
    private final PartId scratchId;
    private final Map<Integer, List<Place>> columns = new TreeMap<>();
    private final ByteWriter tail = new ByteWriter(1 << 12);
    private long fileBytes;
    private boolean hasFile;

    ChunkSpool(PartStore store, PartId part) {
        this.store = store;
        this.part = part;
        this.scratchId = new PartId(~part.high(), ~part.low());
    }

    @Override
    public void add(int columnId, byte[] bytes, int length) {
        addStream(columnId, 0, bytes, length);
    }

    @Override
    public void addStream(int columnId, int stream, byte[] bytes, int length) {
        columns.computeIfAbsent(columnId, id -> new ArrayList<>())
                .add(new Place(stream, fileBytes + tail.length(), length, ByteWriter.checksum(bytes, length)));
        if (length <= MEMORY_BYTES - tail.length()) {
            tail.raw(bytes, 0, length);
            return;
        }
        hasFile = true;
        store.enter();
        try (IncomingFile file = store.medium().receive(scratchId)) {
            append(file, tail.bytes(), tail.length());
            append(file, bytes, length);
            tail.reset();
        } finally {
            store.exit();
        }
    }

    private void append(IncomingFile file, byte[] bytes, int length) {
        for (int from = 0; from < length; from += IO_BYTES) {
            file.append(bytes, from, Math.min(IO_BYTES, length - from));
        }
        fileBytes += length;
    }

    /** The size of all chunks so far. */
    long sizeBytes() {
        return fileBytes + tail.length();
    }

    /** Gives all chunks to the sink, in the order of their keys. */
    void copyTo(ChunkSink sink) {
        try (PartFile file = hasFile ? store.inside(() -> store.medium().open(PartDirectory.TMP, scratchId)) : null) {
            byte[] chunk = new byte[columns.values()
                    .stream()
                    .flatMap(List::stream)
                    .mapToInt(Place::length)
                    .max()
                    .orElse(0)];
            for (Map.Entry<Integer, List<Place>> column : columns.entrySet()) {
                int granule = -1;
                for (Place place : column.getValue()) {
                    if (file != null && place.offset() < fileBytes) {
                        read(file, place, chunk);
                    } else {
                        System.arraycopy(tail.bytes(), (int) (place.offset() - fileBytes), chunk, 0, place.length());
                    }
                    granule += place.stream() == 0 ? 1 : 0;
                    sink.put(PartLayout.key(part, column.getKey(), granule, place.stream()), chunk, place.length());
                }
            }
        }
    }

    /** Damage that is not found here would get a valid checksum in the result, and replace the sources on every replica. */
    private void read(PartFile file, Place place, byte[] into) {
        int at = 0;
        while (at < place.length()) {
            int count = file.read(place.offset() + at, into, at, Math.min(IO_BYTES, place.length() - at));
            if (count < 0) {
                break;
            }
            at += count;
        }
        if (at < place.length() || ByteWriter.checksum(into, at) != place.checksum()) {
            throw new RetriableException(
                    "the scratch file of part " + part + " is damaged at offset " + place.offset());
        }
    }

    @Override
    public void close() {
        if (hasFile) {
            hasFile = false;
            Preparation.removeUnfinished(store, scratchId);
        }
    }
}
