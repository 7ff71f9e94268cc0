package io.millrace.storage.rocks;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.DirectReader;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.sst.SstFooter;
import io.millrace.storage.sst.SstIndex;
import io.millrace.storage.sst.SstPairs;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a part's file with {@link SstIndex}. It opens the file for each block, so that any number of parts need no descriptors. What only
 * RocksDB can read goes through its reader, slowly: the files of early releases, and ZSTD where that library cannot be loaded.
 */
final class DirectSstReader implements DirectReader {
    private static final Logger LOG = LoggerFactory.getLogger(DirectSstReader.class);
    /** Has the index of a file with a few dozen blocks. */
    private static final int USUAL_END_BYTES = 4 << 10;

    private record Decoded(int block, SstPairs pairs) {}

    private final Database database;
    private final StoreFailures failures;
    private final PartFiles files;
    private final PartId part;
    private volatile @Nullable SstIndex index;
    /** The columns of a small part share a block. */
    private volatile @Nullable WeakReference<Decoded> latest;

    DirectSstReader(Database database, StoreFailures failures, PartFiles files, PartId part) {
        this.database = database;
        this.failures = failures;
        this.files = files;
        this.part = part;
    }

    @Override
    public byte @Nullable [] chunk(int columnId, int granule, int stream) {
        SstIndex blocks = index();
        if (blocks != null) {
            long rank = SstPairs.rank(columnId, granule, stream);
            int block = blocks.blockOf(rank);
            try {
                return block == blocks.blockCount() ? null : pairs(blocks, block).find(rank);
            } catch (LinkageError e) {
                LOG.debug("Part {} is read by RocksDB", part, e);
            }
        }
        try (SstInput input = new SstInput(database, failures, path())) {
            return input.find(PartLayout.key(part, columnId, granule, stream));
        }
    }

    @Override
    public long[] blockBytes(List<Integer> columnIds) {
        SstIndex blocks = index();
        return blocks == null ? DirectReader.super.blockBytes(columnIds) : blocks.blockBytes(columnIds);
    }

    private SstPairs pairs(SstIndex blocks, int block) {
        WeakReference<Decoded> last = latest;
        Decoded known = last == null ? null : last.get();
        if (known != null && known.block() == block) {
            return known.pairs();
        }
        SstPairs pairs = blocks.decode(block,
                withFile(file -> read(file, blocks.offset(block), blocks.sizeBytes(block))), 0);
        if (pairs.count() > 1) {
            latest = new WeakReference<>(new Decoded(block, pairs));
        }
        return pairs;
    }

    /** Null if the file does not end as those of {@link SstTable} do. */
    private @Nullable SstIndex index() {
        if (index == null) {
            index = withFile(this::readIndex).orElse(null);
        }
        return index;
    }

    private Optional<SstIndex> readIndex(RandomAccessFile file) throws IOException {
        long fileBytes = file.length();
        int endBytes = (int) Math.min(fileBytes, USUAL_END_BYTES);
        byte[] end = read(file, fileBytes - endBytes, endBytes);
        long indexOffset;
        try {
            indexOffset = SstFooter.read(end, fileBytes).indexOffset();
        } catch (CorruptionException e) {
            LOG.debug("Part {} is read by RocksDB, which tells whether it is damaged", part, e);
            return Optional.empty();
        }
        if (fileBytes - indexOffset > Integer.MAX_VALUE / 2) {
            return Optional.empty();
        }
        return Optional.of(SstIndex.read(part,
                fileBytes - indexOffset > endBytes ? read(file, indexOffset, (int) (fileBytes - indexOffset)) : end,
                fileBytes));
    }

    private static byte[] read(RandomAccessFile file, long offset, int sizeBytes) throws IOException {
        byte[] bytes = new byte[sizeBytes];
        file.seek(offset);
        file.readFully(bytes);
        return bytes;
    }

    @FunctionalInterface
    private interface FileUse<T> {
        T apply(RandomAccessFile file) throws IOException;
    }

    /** Not a channel: for that, each thread would keep a direct buffer as large as its largest block. */
    private <T> T withFile(FileUse<T> use) {
        Path path = path();
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return use.apply(file);
        } catch (EOFException e) {
            throw new CorruptionException("reading part " + part + ": its file " + path + " is cut short", e);
        } catch (IOException e) {
            if (Files.notExists(path)) {
                throw new CorruptionException("reading part " + part + ": its file is gone: " + e.getMessage(), e);
            }
            throw failures.of(e, "reading part " + part);
        }
    }

    private Path path() {
        return files.path(PartDirectory.PARTS, part);
    }
}
