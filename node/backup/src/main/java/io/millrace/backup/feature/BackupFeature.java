package io.millrace.backup.feature;

import io.millrace.backup.format.BackupReaders;
import io.millrace.backup.format.BackupSites;
import io.millrace.backup.load.RowLoader;
import io.millrace.backup.operation.BackupOperations;
import io.millrace.backup.operation.OperationHistory;
import io.millrace.backup.place.BackupConfig;
import io.millrace.backup.place.BackupPlaces;
import io.millrace.backup.restore.Restores;
import io.millrace.backup.schedule.BackupSchedule;
import io.millrace.backup.schedule.BackupScheduler;
import io.millrace.backup.schedule.ScheduleStatus;
import io.millrace.backup.statement.ArchiveTasks;
import io.millrace.backup.statement.OperationStarter;
import io.millrace.backup.statement.RestoreTask;
import io.millrace.backup.statement.ScheduledStatements;
import io.millrace.backup.statement.WrittenPlaces;
import io.millrace.backup.write.Archives;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.feature.OpenNode;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.Statement;
import io.millrace.storage.replica.ReplicaContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * BACKUP, RESTORE and the statements about backups, their system tables, and the schedule.
 *
 * @param config   the configuration in force
 * @param schedule likewise
 */
public record BackupFeature(Supplier<BackupConfig> config, Supplier<Optional<BackupSchedule>> schedule)
        implements
            Feature {
    private static final String NO_BACKUPS = "The schedule of backups has failed: {}";

    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        ReplicaContext context = node.storage().context();
        OperationHistory history = new OperationHistory(context.znodes());
        BackupOperations operations = new BackupOperations(history, context.fence(), context.threads(),
                context.clock());
        ScheduleStatus status = new ScheduleStatus(schedule, context, history, node.meters());
        registry.provide(BackupOperations.class, operations);
        registry.addSystemTables(List.of(BackupTables.operations(operations::all), BackupTables.log(operations::all)));
        registry.addWarning(() -> status.warning().map(why -> ShardWarning.of(NO_BACKUPS, why)));
        registry.whenOpen(open -> {
            ArchiveTasks archives = addStatements(node, open, registry.keep(operations));
            registry.whenServing(statements -> {
                BackupScheduler scheduler = new BackupScheduler(schedule, context, status,
                        new ScheduledStatements(statements, archives));
                registry.whenReloaded(scheduler::configurationChanged);
                registry.keep(scheduler).start();
            });
        });
    }

    private ArchiveTasks addStatements(FeatureContext node, OpenNode open, BackupOperations operations) {
        StorageServices storage = node.storage();
        BackupPlaces places = new BackupPlaces(config);
        BackupReaders readers = new BackupReaders(new BackupSites(places), open.self(), storage.calls(),
                storage.ticker());
        WrittenPlaces written = new WrittenPlaces(places, node.tables(), node.services());
        OperationStarter starter = new OperationStarter(operations, storage);
        ArchiveTasks archives = new ArchiveTasks(
                new Archives(readers, node.cuts(), node.heldCuts(), node.services(), open.self()), written, starter);
        RowLoader loader = new RowLoader(node.tables(), node.services(), node.catalog(), readers);
        loader.serve();
        StatementTasks tasks = open.statements();
        tasks.add(Statement.Backup.class, archives::backup);
        tasks.add(Statement.ShowBackups.class, archives::show);
        tasks.add(Statement.CheckBackup.class, archives::check);
        tasks.add(Statement.DropBackup.class, archives::drop);
        Restores restores = new Restores(node.tables(), node.services(), open.staging(), loader);
        tasks.add(Statement.Restore.class, new RestoreTask(restores, readers, written, starter, open.ddl()));
        return archives;
    }
}
