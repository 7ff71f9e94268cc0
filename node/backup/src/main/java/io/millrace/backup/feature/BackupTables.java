package io.millrace.backup.feature;

import io.millrace.backup.operation.BackupOperation;
import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowTable;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** {@code system.backups} and {@code system.backup_log}. They ask ZooKeeper. */
final class BackupTables {
    private static final Disclosure OWN = Disclosure.OPEN.ownRowsUnlessGranted("user").quotingAnything("error");
    private static final String COLUMNS = """
            id String
            name String
            base_backup_name String
            query_id String
            status %s
            error String
            start_time DateTime64(6)
            end_time DateTime64(6)
            num_files UInt64
            total_size UInt64
            num_entries UInt64
            uncompressed_size UInt64
            compressed_size UInt64
            files_read UInt64
            bytes_read UInt64
            ProfileEvents Map(LowCardinality(String), UInt64)
            settings Map(LowCardinality(String), String)
            engine_settings Map(LowCardinality(String), String)
            node String
            user String
            phase String
            files_skipped UInt64
            bytes_skipped UInt64
            notices Array(String)
            """.formatted(BackupOperation.Status.TYPE);
    private static final String EVENT_COLUMNS = """
            hostname LowCardinality(String)
            event_date Date
            event_time DateTime
            event_time_microseconds DateTime64(6)
            """;

    private BackupTables() {}

    static RowTable operations(Supplier<List<BackupOperation>> operations) {
        return new RowTable("backups", OWN, COLUMNS,
                (sink, _) -> operations.get().forEach(operation -> sink.row(values(operation).toArray())));
    }

    /** One row for the start of each operation, and one for its end. */
    static RowTable log(Supplier<List<BackupOperation>> operations) {
        return new RowTable("backup_log", OWN, EVENT_COLUMNS + COLUMNS,
                (sink, scan) -> operations.get().forEach(operation -> {
                    ZoneId zone = scan.context().serverZone();
                    sink.row(event(BackupOperation.begun(operation.start()), operation.start().atMs(), zone));
                    if (!operation.isRunning()) {
                        sink.row(event(operation, operation.endedAtMs(), zone));
                    }
                }));
    }

    private static Object[] event(BackupOperation operation, long atMs, ZoneId zone) {
        Instant at = Instant.ofEpochMilli(atMs);
        return Stream
                .concat(Stream.of(operation.start().node(), at.atZone(zone).toLocalDate().toEpochDay(), at, at),
                        values(operation))
                .toArray();
    }

    private static Stream<Object> values(BackupOperation operation) {
        BackupOperation.Start start = operation.start();
        BackupOperation.Counts counts = operation.counts();
        boolean isBackup = operation.kind() == BackupOperation.Kind.BACKUP;
        // As in ClickHouse, the entries are the files that this backup stores itself.
        BackupOperation.Amount entries = isBackup ? counts.copied() : counts.expected();
        BackupOperation.Amount read = isBackup ? BackupOperation.Amount.NONE : counts.copied();
        List<List<String>> settings = new TreeMap<>(start.wanted().settings()).entrySet()
                .stream()
                .map(setting -> List.of(setting.getKey(), setting.getValue()))
                .toList();
        return Stream.of(operation.id(), start.wanted().place(), start.wanted().base(), start.queryId(),
                operation.status().name(),
                operation.error(),
                Instant.ofEpochMilli(start.atMs()), Instant.ofEpochMilli(operation.endedAtMs()),
                counts.expected().files(),
                counts.expected().bytes(), entries.files(), entries.bytes(), entries.bytes(), read.files(),
                read.bytes(), List.of(),
                settings, List.of(), start.node(), start.user(), operation.phase(), counts.skipped().files(),
                counts.skipped().bytes(),
                operation.notices());
    }
}
