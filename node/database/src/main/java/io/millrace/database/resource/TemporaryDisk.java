package io.millrace.database.resource;

import io.millrace.coordination.meter.Meters;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.TemporaryFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The directory of a node's temporary files, and who has how many bytes in it. Thread-safe. */
public final class TemporaryDisk {
    /** Temporary files leave this fraction of the disk free for incoming rows, capped by the next constant. */
    private static final int SPARED_PART = 20;
    private static final long MAX_SPARED_BYTES = 1 << 30;

    private final Path directory;
    private final long keepFreeBytes;
    private final Bound node;
    private final Map<String, AtomicLong> bytesByUser = new ConcurrentHashMap<>();
    private final AtomicLong writtenBytes = new AtomicLong();

    /** @param limitBytes 0 for none */
    private record Bound(String setting, long limitBytes, AtomicLong usedBytes) {}

    /**
     * @param limitBytes {@code max_temporary_data_on_disk_size}; 0 for none
     * @param keepFreeBytes {@code keep_free_space_bytes}
     */
    public TemporaryDisk(Path directory, long limitBytes, long keepFreeBytes) {
        this.directory = directory;
        this.keepFreeBytes = keepFreeBytes;
        this.node = new Bound("max_temporary_data_on_disk_size", limitBytes, new AtomicLong());
    }

    /** Registers the gauges, and returns this. */
    public TemporaryDisk shownIn(Meters meters) {
        meters.gauge("millrace_temporary_data_bytes", "Bytes that queries have in temporary files.",
                this::usedBytes);
        meters.gauge("millrace_temporary_data_written_bytes_total",
                "Bytes that queries have written to temporary files.", writtenBytes::get);
        return this;
    }

    long usedBytes() {
        return node.usedBytes().get();
    }

    private Optional<String> refusal(long moreBytes) {
        long totalBytes = directory.toFile().getTotalSpace(); // 0 if the directory is missing, which is another error
        long freeBytes = directory.toFile().getUsableSpace();
        long sparedBytes = keepFreeBytes + Math.min(MAX_SPARED_BYTES, totalBytes / SPARED_PART);
        return totalBytes == 0 || freeBytes - sparedBytes >= moreBytes ? Optional.empty()
                : Optional.of("No space left in " + directory + ": " + freeBytes + " bytes are free, and " + sparedBytes
                        + " must stay free for new rows");
    }

    TemporaryFiles forStatement(String user, SettingValues settings) {
        List<Bound> bounds = List.of(
                new Bound(QuerySettings.MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_QUERY.name(),
                        settings.get(QuerySettings.MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_QUERY), new AtomicLong()),
                new Bound(QuerySettings.MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_USER.name(),
                        settings.get(QuerySettings.MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_USER),
                        bytesByUser.computeIfAbsent(user, _ -> new AtomicLong())),
                node);
        return () -> new CountedFile(new UnnamedFile(directory, this::refusal), bounds);
    }

    private final class CountedFile implements TemporaryFiles.TemporaryFile {
        private final UnnamedFile file;
        private final List<Bound> bounds;
        private final AtomicLong sizeBytes = new AtomicLong();

        CountedFile(UnnamedFile file, List<Bound> bounds) {
            this.file = file;
            this.bounds = bounds;
        }

        /** Bytes that are refused count until the file is closed, which follows at once. */
        @Override
        public long append(byte[] bytes, int from, int length) {
            sizeBytes.addAndGet(length);
            bounds.forEach(bound -> bound.usedBytes().addAndGet(length));
            for (Bound bound : bounds) {
                long usedBytes = bound.usedBytes().get();
                if (bound.limitBytes() > 0 && usedBytes > bound.limitBytes()) {
                    throw new UserException(ErrorCode.TOO_MANY_ROWS_OR_BYTES,
                            "Limit for temporary files size exceeded: would use " + usedBytes + " bytes, maximum: "
                                    + bound.limitBytes() + " (" + bound.setting() + ")");
                }
            }
            long position = file.append(bytes, from, length);
            writtenBytes.addAndGet(length);
            return position;
        }

        @Override
        public void read(long position, byte[] into) {
            file.read(position, into);
        }

        @Override
        public void close() {
            long freedBytes = sizeBytes.getAndSet(0);
            bounds.forEach(bound -> bound.usedBytes().addAndGet(-freedBytes));
            file.close();
        }
    }
}
