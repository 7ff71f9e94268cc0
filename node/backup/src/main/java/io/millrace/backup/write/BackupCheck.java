package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.coordination.thread.Threads;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/** Reads every byte of one backup. For the threads of its streams. */
final class BackupCheck {
    private static final int STREAM_COUNT = 4;

    private final BackupReader reader;
    private final CopySource pace;
    private final BackupWatch watch;
    private final CopyStreams streams;
    private final Map<String, BackupFault> faults = new ConcurrentHashMap<>();

    BackupCheck(BackupReader reader, CopySource pace, Threads threads, BackupWatch watch) {
        this.reader = reader;
        this.pace = pace;
        this.watch = watch;
        this.streams = new CopyStreams(threads, watch::checkCancelled);
    }

    List<BackupFault> run() {
        BackupHead head = reader.head();
        watch.phase("reading the backup");
        watch.expect(head.partCount(), head.sizeBytes());
        List<BackupFile> parts = new ArrayList<>();
        head.sql().ifPresent(file -> noting(file, () -> read(file, new byte[CopySource.BUFFER_BYTES], _ -> {})));
        noting(head.overview(), () -> reader.manifest().tables().forEach((uuid, table) -> {
            table.keeperRows().ifPresent(file -> noting(file, () -> reader.keeperRows(uuid)));
            table.rows()
                    .forEach(rows -> noting(rows.list(),
                            () -> reader.parts(uuid, rows.shard()).forEach(part -> parts.add(part.file()))));
        }));
        Map<String, Long> stored = reader.storedSizes();
        streams.run(parts, STREAM_COUNT, (file, buffer) -> {
            noting(file, () -> {
                read(file, buffer, bytes -> watch.copied(0, bytes));
                if (file.name().endsWith(file.checksum())
                        && stored.getOrDefault(file.key(), 0L) > file.endOffsetExclusive(reader.key())) {
                    throw new UserException(ErrorCode.BACKUP_DAMAGED, "The file " + file.key() + " is too long");
                }
            });
            watch.copied(1, 0);
        });
        return List.copyOf(new TreeMap<>(faults).values());
    }

    private void read(BackupFile file, byte[] buffer, LongConsumer progress) {
        try (InputStream in = reader.open(file)) {
            for (int count; (count = in.read(buffer)) >= 0; streams.check()) {
                pace.giveWay(count);
                progress.accept(count);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A place that cannot be reached says nothing about its files, so that is thrown. */
    private void noting(BackupFile file, Runnable reading) {
        try {
            reading.run();
        } catch (UserException e) {
            String place = switch (e.code()) {
                case NO_BASE_BACKUP -> reader.head()
                        .holders()
                        .stream()
                        .filter(link -> link.id().equals(file.holder()))
                        .findFirst()
                        .orElseThrow()
                        .where();
                case BACKUP_DAMAGED, CANNOT_UNPACK_ARCHIVE, CANNOT_OPEN_FILE -> reader.placeOf(file.holder()).text();
                default -> throw e;
            };
            faults.putIfAbsent(file.key(), new BackupFault(place, file.key(), String.valueOf(e.getMessage())));
        }
    }
}
