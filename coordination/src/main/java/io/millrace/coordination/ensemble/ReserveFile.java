package io.millrace.coordination.ensemble;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds disk space for the server. On a full disk it is given up in slices, because the node's rows would take all of it at
 * once. One thread at a time adjusts it, and any may ask for its size.
 */
final class ReserveFile {
    private static final long FULL_BYTES = 256L << 20;
    private static final long LARGEST_SLICE_BYTES = 32L << 20;
    /** The file grows only while this much is free, so that it never fills the disk itself. */
    private static final long AMPLE_FREE_BYTES = 256L << 20;
    /** It grows slowly, so that its writes do not delay those of ZooKeeper's log. */
    private static final int GROWTH_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ReserveFile.class);

    private final Path directory;
    private final FileStore disk;
    private volatile long sizeBytes;
    private boolean isInUse;

    ReserveFile(Path directory) throws IOException {
        this.directory = directory;
        this.disk = Files.getFileStore(directory);
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** The server is left with half of the free space that the node needs to take new rows, so the rows do not get what is given up. */
    static long nextSizeBytes(long sizeBytes, long freeBytes, long totalBytes) {
        long leastFreeBytes = Math.min(LARGEST_SLICE_BYTES, totalBytes / 200);
        if (freeBytes < leastFreeBytes) {
            return Math.max(0, sizeBytes - (leastFreeBytes - freeBytes));
        }
        return freeBytes < AMPLE_FREE_BYTES ? sizeBytes : Math.min(FULL_BYTES, sizeBytes + GROWTH_BYTES);
    }

    void adjust() throws IOException {
        try (FileChannel file = FileChannel.open(directory.resolve("reserve"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            long before = file.size();
            long next = nextSizeBytes(before, disk.getUsableSpace(), disk.getTotalSpace());
            if (next < before) {
                file.truncate(next);
                if (!isInUse) {
                    LOG.warn("The disk of {} is full, and the server uses its reserve. Make room", directory);
                }
                isInUse = true;
            } else if (next > before) {
                // A file system that compresses would store no zeros.
                byte[] filler = new byte[(int) (next - before)];
                new SplittableRandom().nextBytes(filler);
                var _ = file.write(ByteBuffer.wrap(filler), before);
                file.force(false);
                isInUse = false;
            }
            sizeBytes = file.size();
        }
    }
}
