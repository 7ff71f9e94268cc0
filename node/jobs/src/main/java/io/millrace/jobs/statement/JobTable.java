package io.millrace.jobs.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.table.JobCursor;
import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowSink;
import io.millrace.database.system.RowTable;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.jobs.runner.JobServices;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobErrors;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.JobStage;
import io.millrace.jobs.state.RunningJob;
import io.millrace.sql.access.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The table {@code system.jobs}. Its rows are read from ZooKeeper, so each node shows the jobs of the whole cluster. */
public final class JobTable {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfTables()
            .quoting("read_rows total_rows written_rows written_bytes");

    private JobTable() {}

    public static RowTable of(JobServices services, Supplier<Catalog> catalog) {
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
            if (!services.storage().rescue().isOn()) {
                services.znodes()
                        .readAll()
                        .forEach(job -> write(job.value(), services, catalog.get(), scan.viewer(), sink));
            }
        });
    }

    private static void write(Job job, JobServices services, Catalog catalog, Principal viewer, RowSink sink) {
        JobHeads heads = services.znodes().heads(job.id(), job.isRunning() ? job.logs() : List.of());
        JobCursor.Report report = job.report(heads);
        // The job is shown as running until this node has applied its end. Before that, the node would refuse the statements that a client
        // sends once it sees the job done.
        Optional<Job.End> appliedEnd = job.end()
                .filter(_ -> Stream.of(catalog, services.catalog().applied().get())
                        .noneMatch(each -> RunningJob.isAtWorkIn(each, job.id())));
        Optional<Job.Outcome> outcome = appliedEnd.map(Job.End::outcome);
        double progress = outcome.equals(Optional.of(Job.Outcome.DONE)) ? 1
                : (double) report.readRows() / Math.max(1, report.totalRows());
        boolean isShown = JobErrors.areShownTo(viewer, job, job.end(), catalog);
        sink.row(job.id(), lower(job.kind()), job.subject().database(), job.subject().name(),
                outcome.map(JobTable::lower).orElse("running"),
                appliedEnd.isPresent() ? "" : JobStage.of(job, heads).shownName(), job.terms().user(),
                time(job.terms().startedMs()),
                appliedEnd.map(end -> time(end.atMs())).orElse(null), progress,
                report.readRows(), report.totalRows(), report.writtenRows(), report.writtenBytes(),
                job.terms().rowsPerSecond(), report.node(),
                isShown && job.isRunning() ? waitsFor(job, report, services, catalog) : "",
                job.end().map(Job.End::errorCode).orElse(0), isShown ? job.end().map(Job.End::error).orElse("") : "",
                isShown ? job.warning() : "",
                job.isRunning() && job.phase() != JobPhase.REPLACING ? "CANCEL JOB '" + job.id() + "'" : "",
                appliedEnd.filter(_ -> job.isOpen()).map(end -> time(end.keptUntilMs())).orElse(null),
                job.isRolledBack());
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String waitsFor(Job job, JobCursor.Report report, JobServices services, Catalog catalog) {
        Stream<String> down = catalog.byUuid(job.subject().source())
                .filter(source -> job.kind() == Job.Kind.REPROCESS || !ShardPaths.isOneLog(source))
                .stream()
                .flatMap(_ -> services.storage().topologies().current().shards().stream())
                .filter(shard -> shard.liveNodes().isEmpty())
                .map(shard -> "no node of shard " + shard.name() + " is running");
        return Stream.concat(down, Stream.of(report.waitsFor()).filter(reason -> !reason.isEmpty()))
                .collect(Collectors.joining("; "));
    }

    private static Instant time(long ms) {
        return Instant.ofEpochSecond(ms / 1000);
    }
}
