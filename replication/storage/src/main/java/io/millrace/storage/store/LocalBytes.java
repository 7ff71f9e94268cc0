package io.millrace.storage.store;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.DirectReader;
import io.millrace.storage.medium.PartBytes;
import io.millrace.storage.medium.PartChunks;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.medium.PartInput;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A part on the store's own disk, pending or in its database. It enters the store for one call at a time. */
record LocalBytes(PartStore store, PartId part) implements PartBytes {
    @Override
    public byte @Nullable [] chunk(int columnId, int granule, int stream) {
        return chunk(columnId, granule, stream, false);
    }

    @Override
    public PartChunks forOnePass() {
        return (columnId, granule, stream) -> chunk(columnId, granule, stream, true);
    }

    private byte @Nullable [] chunk(int columnId, int granule, int stream, boolean isOnce) {
        store.enter();
        try {
            DirectReader direct = store.pending().reader(part);
            return direct != null ? direct.chunk(columnId, granule, stream)
                    : isOnce ? store.medium().chunkOnce(part, columnId, granule, stream)
                            : store.medium().chunk(part, columnId, granule, stream);
        } finally {
            store.exit();
        }
    }

    @Override
    public long[] blockBytes(List<Integer> columnIds) {
        DirectReader direct = store.pending().reader(part);
        return store.inside(
                () -> direct != null ? direct.blockBytes(columnIds) : store.medium().blockBytes(part, columnIds));
    }

    @Override
    public PartFile openFile() {
        return store.inside(() -> {
            restoreName();
            return store.medium().open(PartDirectory.PARTS, part);
        });
    }

    @Override
    public PartInput openPairs() {
        return store.inside(() -> {
            restoreName();
            return new GatedInput(store, store.medium().openPairs(PartDirectory.PARTS, part));
        });
    }

    private void restoreName() {
        if (!store.medium().exists(PartDirectory.PARTS, part)) {
            store.medium().relink(part);
        }
    }

    @Override
    public Optional<Path> path() {
        return store.medium().path(PartDirectory.PARTS, part);
    }

    record GatedInput(PartStore store, PartInput input) implements PartInput {
        @Override
        public void verify() {
            store.runInside(input::verify);
        }

        @Override
        public Optional<Pair> after(byte[] key) {
            return store.inside(() -> input.after(key));
        }

        @Override
        public byte[] chunk(PartId part, int columnId, int granule, int stream) {
            return store.inside(() -> input.chunk(part, columnId, granule, stream));
        }

        @Override
        public void close() {
            input.close();
        }
    }
}
