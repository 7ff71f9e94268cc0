package io.millrace.storage.rocks;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.part.PartLayout;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/** Reads a part file that is not in the database. Owned by one thread; close it. */
final class SstInput implements PartInput {
    private final Path path;
    private final StoreFailures failures;
    private final SstFileReader reader;
    private final ReadOptions options;
    private final SstFileReaderIterator iterator;

    SstInput(Database database, StoreFailures failures, Path path) {
        this.path = path;
        this.failures = failures;
        this.reader = new SstFileReader(database.fileOptions());
        try {
            reader.open(path.toString());
        } catch (RocksDBException e) {
            reader.close();
            throw failure(e);
        }
        this.options = new ReadOptions().setFillCache(false);
        this.iterator = reader.newIterator(options);
    }

    private RuntimeException failure(RocksDBException e) {
        RuntimeException failure = failures.of(e, "reading " + path.getFileName());
        // A file that is no SST at all is reported in several ways; the caller's answer is the same.
        return failure instanceof IllegalStateException
                ? new CorruptionException("not a part file: " + path + ": " + e.getMessage(), e)
                : failure;
    }

    @Override
    public void verify() {
        try {
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public byte[] chunk(PartId part, int columnId, int granule, int stream) {
        byte[] value = find(PartLayout.key(part, columnId, granule, stream));
        if (value == null) {
            throw new CorruptionException("part file " + path + " has no chunk part=" + part + " column=" + columnId
                    + " granule=" + granule + " stream=" + stream + "; fetch it again");
        }
        return value;
    }

    /** Null if there is no such pair. */
    byte @Nullable [] find(byte[] key) {
        iterator.seek(key);
        if (isAt(key)) {
            return iterator.value();
        }
        requireSound();
        return null;
    }

    @Override
    public Optional<Pair> after(byte[] key) {
        if (!isAt(key)) {
            iterator.seek(key);
        }
        if (isAt(key)) {
            iterator.next();
        }
        requireSound();
        return iterator.isValid() ? Optional.of(new Pair(iterator.key(), iterator.value())) : Optional.empty();
    }

    private boolean isAt(byte[] key) {
        return iterator.isValid() && Arrays.equals(iterator.key(), key);
    }

    private void requireSound() {
        try {
            iterator.status();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        iterator.close();
        options.close();
        reader.close();
    }
}
