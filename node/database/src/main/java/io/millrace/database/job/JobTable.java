package io.millrace.database.job;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.table.JobCursor;
import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowSink;
import io.millrace.database.system.RowTable;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.access.Principal;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code system.jobs}, read from ZooKeeper, so that each node shows those of the whole cluster. */
final class JobTable {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfTables()
            .quoting("read_rows total_rows written_rows written_bytes");

    private JobTable() {}

    static RowTable of(JobServices shared, Supplier<Catalog> catalog) {
        return new RowTable("jobs", SHOWN, """
                id UUID
                kind String
                database String
                table String
                status String
                stage String
                user String
                start_time DateTime
                end_time Nullable(DateTime)
                progress Float64
                read_rows UInt64
                total_rows UInt64
                written_rows UInt64
                written_bytes UInt64
                max_rows_per_second UInt64
                nodes String
                waits_for String
                exception_code Int32
                exception String
                warning String
                cancel_statement String
                former_table_until Nullable(DateTime)
                is_rolled_back UInt8
                """, (sink, scan) -> {
            if (!shared.storage().rescue().isOn()) {
                shared.znodes()
                        .readAll()
                        .forEach(job -> write(job.value(), shared, catalog.get(), scan.viewer(), sink));
            }
        });
    }

    private static void write(Job job, JobServices shared, Catalog catalog, Principal viewer, RowSink sink) {
        JobCursor.Report report = shared.znodes().reportOf(job);
        // Until this node has applied the end, it refuses the statements that a client sends after waiting for it.
        Optional<Job.End> appliedEnd = job.end()
                .filter(_ -> Stream.of(catalog, shared.catalog().applied().get())
                        .noneMatch(each -> JobScene.isAtWorkIn(each, job.id())));
        Optional<Job.Outcome> outcome = appliedEnd.map(Job.End::outcome);
        double progress = outcome.equals(Optional.of(Job.Outcome.DONE)) ? 1
                : (double) report.readRows() / Math.max(1, report.totalRows());
        boolean isShown = JobErrors.areShownTo(viewer, job, job.end(), catalog);
        sink.row(job.id(), lower(job.kind()), job.subject().database(), job.subject().name(),
                outcome.map(JobTable::lower).orElse("running"),
                appliedEnd.isPresent() ? "" : stageOf(job, report), job.terms().user(), time(job.terms().startedMs()),
                appliedEnd.map(end -> time(end.atMs())).orElse(null), progress,
                report.readRows(), report.totalRows(), report.writtenRows(), report.writtenBytes(),
                job.terms().rowsPerSecond(), report.node(),
                isShown && job.isRunning() ? waitsFor(job, report, shared, catalog) : "",
                job.end().map(Job.End::errorCode).orElse(0), isShown ? job.end().map(Job.End::error).orElse("") : "",
                isShown ? job.warning() : "",
                job.isRunning() && !job.progress().isSealed() ? "CANCEL JOB '" + job.id() + "'" : "",
                appliedEnd.filter(_ -> job.isOpen()).map(end -> time(end.keptUntilMs())).orElse(null),
                job.isRolledBack());
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String stageOf(Job job, JobCursor.Report report) {
        if (!job.isRunning()) {
            return "ending";
        }
        boolean isRead = report.totalRows() > 0 && report.readRows() == report.totalRows();
        return job.progress().isSealed() ? "replacing"
                : !isRead ? "reading" : job.kind() == Job.Kind.POPULATE ? "catching up" : "comparing";
    }

    private static String waitsFor(Job job, JobCursor.Report report, JobServices shared, Catalog catalog) {
        Stream<String> down = catalog.byUuid(job.subject().source())
                .filter(source -> job.kind() == Job.Kind.REPROCESS || !ShardPaths.isOneLog(source))
                .stream()
                .flatMap(_ -> shared.storage().topologies().current().shards().stream())
                .filter(shard -> shard.liveNodes().isEmpty())
                .map(shard -> "no node of shard " + shard.name() + " is running");
        return Stream.concat(down, Stream.of(report.waitsFor()).filter(reason -> !reason.isEmpty()))
                .collect(Collectors.joining("; "));
    }

    private static Instant time(long ms) {
        return Instant.ofEpochSecond(ms / 1000);
    }
}
