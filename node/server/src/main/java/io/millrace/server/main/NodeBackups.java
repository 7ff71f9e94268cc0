package io.millrace.server.main;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Threads;
import io.millrace.database.backup.format.BackupReaders;
import io.millrace.database.backup.format.BackupSites;
import io.millrace.database.backup.job.BackupJobs;
import io.millrace.database.backup.job.JobHistory;
import io.millrace.database.backup.load.RowLoader;
import io.millrace.database.backup.place.BackupPlaces;
import io.millrace.database.backup.restore.Restores;
import io.millrace.database.backup.schedule.BackupScheduler;
import io.millrace.database.backup.write.Archives;
import io.millrace.database.session.QueryService;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.backup.ArchiveTasks;
import io.millrace.database.statement.backup.JobStarter;
import io.millrace.database.statement.backup.RestoreTask;
import io.millrace.database.statement.backup.ScheduledStatements;
import io.millrace.database.statement.backup.WrittenPlaces;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.system.BackupTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.server.rpc.BackupService;
import io.millrace.sql.syntax.Statement;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The wiring of backups: jobs, statements and the schedule. Used by the thread {@code startup}. */
final class NodeBackups {
    private final Startup start;
    private final String node;
    private final JobHistory history;
    private final BackupJobs jobs;
    private volatile Optional<BackupScheduler> scheduler = Optional.empty();
    private @Nullable ArchiveTasks archiveTasks;

    /** Starts nothing yet. */
    NodeBackups(Startup start, ClusterWiring cluster) {
        this.start = start;
        node = cluster.fence.node();
        history = new JobHistory(cluster.znodes);
        jobs = new BackupJobs(history, cluster.fence, Threads.PLATFORM, InstantSource.system());
    }

    BackupTables.Facts facts() {
        return new BackupTables.Facts(jobs::all, () -> scheduler.flatMap(BackupScheduler::warning));
    }

    BackupService service(QueryService statements) {
        return new BackupService(node, statements, jobs::all, () -> start.inForce().get().schedule());
    }

    /** Call it after all that a job uses is kept, so that jobs end before that is closed. */
    void addStatements(StatementTasks tasks, TableWiring parts, TableWiring.Opened opened, LoggedDdl logged,
            NodeInfo self) {
        StorageServices storage = parts.live.services().storage();
        BackupPlaces places = new BackupPlaces(() -> start.inForce().get().backups());
        BackupReaders readers = new BackupReaders(new BackupSites(places), self, storage.calls(), storage.ticker());
        WrittenPlaces written = new WrittenPlaces(places, parts.live);
        JobStarter starter = new JobStarter(jobs, storage);
        ArchiveTasks archives = new ArchiveTasks(
                new Archives(readers, parts.cuts, parts.heldCuts, parts.live.services(), self), written, starter);
        tasks.add(Statement.Backup.class, archives::backup);
        tasks.add(Statement.ShowBackups.class, archives::show);
        tasks.add(Statement.CheckBackup.class, archives::check);
        tasks.add(Statement.DropBackup.class, archives::drop);
        RowLoader loader = new RowLoader(parts.live, parts.catalog::catalog, readers);
        loader.serve();
        tasks.add(Statement.Restore.class,
                new RestoreTask(new Restores(parts.live, opened.staging(), loader), readers, written, starter, logged));
        archiveTasks = archives;
        start.keep(jobs);
    }

    /** Call it when the node knows the cluster's tables. */
    void startSchedule(QueryService statements) {
        ArchiveTasks archives = Objects.requireNonNull(archiveTasks);
        BackupScheduler made = start.keep(
                new BackupScheduler(() -> start.inForce().get().schedule(), archives.starter().storage().context(),
                        history, start.meters()));
        start.inForce().follow(_ -> made::configurationChanged);
        made.start(new ScheduledStatements(statements, archives));
        scheduler = Optional.of(made);
    }
}
