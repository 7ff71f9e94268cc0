package io.millrace.storage.store;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.sst.SstSink;
import io.millrace.storage.sst.StoredBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Where the files of a {@link Preparation} go that are written piece by piece: into {@code tmp}, or into objects. Its outputs are used
 * outside of the store. Owned by one thread; close it when its parts are recorded or given up.
 */
final class PartDestination implements AutoCloseable {
    private final PartStore store;
    private final Optional<ColdPlace> place;
    private final List<PartId> claimed = new ArrayList<>();

    PartDestination(PartStore store, Optional<ColdPlace> place) {
        this.store = store;
        this.place = place;
    }

    Optional<ColdPlace> place() {
        return place;
    }

    /** Runs the writer on a new file, and finishes that. */
    PartOutput.Finished write(PartId part, long expectedBytes, Map<Integer, ColumnCodec> codecs,
            Consumer<SstSink> writer) {
        return place.isPresent() ? upload(place.get(), part, expectedBytes, codecs, writer)
                : writeHere(part, codecs, writer);
    }

    private PartOutput.Finished writeHere(PartId part, Map<Integer, ColumnCodec> codecs, Consumer<SstSink> writer) {
        try (PartOutput output = store.inside(() -> store.medium().create(part))) {
            output.compressWith(codecs);
            writer.accept(new SstSink() {
                @Override
                public void put(byte[] key, byte[] value, int length) {
                    store.runInside(() -> output.put(key, value, length));
                }

                @Override
                public void putBlock(StoredBlock block) {
                    store.runInside(() -> output.putBlock(block));
                }
            });
            return store.inside(output::finish);
        }
    }

    private PartOutput.Finished upload(ColdPlace to, PartId part, long expectedBytes, Map<Integer, ColumnCodec> codecs,
            Consumer<SstSink> writer) {
        claimed.add(part);
        try (PartOutput output = store.coldParts().upload(to, part, expectedBytes)) { // step 1
            store.reach(ColdFailpoints.UPLOAD_BEGUN);
            output.compressWith(codecs);
            writer.accept(output); // step 2
            store.reach(ColdFailpoints.UPLOAD_SENT);
            PartOutput.Finished file = output.finish(); // step 3
            store.reach(ColdFailpoints.UPLOAD_AFTER);
            return file;
        }
    }

    @Override
    public void close() {
        claimed.forEach(store.coldParts()::unclaim);
    }
}
