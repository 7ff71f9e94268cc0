package io.millrace.backup.statement;

import io.millrace.backup.format.BackupLink;
import io.millrace.backup.operation.BackupOperation;
import io.millrace.backup.operation.BackupSettings;
import io.millrace.backup.operation.OperationSettings;
import io.millrace.backup.operation.StatementWatch;
import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.write.Archives;
import io.millrace.backup.write.BackupFault;
import io.millrace.backup.write.BackupNeeds;
import io.millrace.backup.write.ListedBackup;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.system.TypedRows;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** BACKUP, SHOW BACKUPS, CHECK BACKUP and DROP BACKUP. Any thread. */
public record ArchiveTasks(Archives archives, WrittenPlaces places, OperationStarter starter) {
    private static final List<String> LISTED = List.of("name String", "status String", "time DateTime64(3)",
            "base_backup_name String",
            "num_tables UInt64", "num_parts UInt64", "total_size UInt64", "own_size UInt64", "is_encrypted UInt8",
            "problem String");
    private static final List<String> CHECKED = List.of("is_passed UInt8", "name String", "file String",
            "message String");

    public QueryResult backup(Statement.Backup statement, StatementCall call) {
        QueryContext context = call.context();
        BackupSettings settings = BackupSettings.of(statement.clause().settings());

        List<BackupElement> elements = statement.elements()
                .stream()
                .map(element -> element.inDatabase(context.currentDatabase()))
                .toList();
        new BackupNeeds(context.principal(), settings.isStructureOnly()).check(elements,
                places.tables().names().catalog());
        WrittenPlaces.Named named = places.backup(statement.clause(), Privilege.WRITE, context);
        // The schedule has an age of its own, and a tenant's backups must not silence the operator's alert.
        boolean countsAsGood = !settings.isStructureOnly() && !context.principal().isNode()
                && context.principal().may(Need.global(Privilege.BACKUP));
        return starter.run(
                OperationStarter.wanted(BackupOperation.Kind.BACKUP, settings.operation(), named, statement.clause()),
                settings.operation().isAsync(),
                countsAsGood, call, watch -> {
                    var _ = archives.backup(elements, named.place(), named.base(), settings, context, watch);
                });
    }

    public QueryResult show(Statement.ShowBackups statement, StatementCall call) {
        OperationSettings.requireNone("SHOW BACKUPS", statement.clause());
        return call.rows(TypedRows.block(LISTED,
                archives.list(places.folder(statement.clause().place(), call.context()))
                        .stream()
                        .map(ArchiveTasks::row)
                        .toList()));
    }

    private static List<Object> row(ListedBackup listed) {
        String name = listed.place().text();
        String status = listed.state().name().toLowerCase(Locale.ROOT);
        return listed.head()
                .map(head -> List.<Object> of(name, status, head.time(), head.base().map(BackupLink::where).orElse(""),
                        head.tableCount(),
                        head.partCount(), head.sizeBytes(), head.ownBytes(), head.key().isPresent(), listed.problem()))
                .orElse(List.of(name, status, Instant.EPOCH, "", 0, 0, 0, 0, false, listed.problem()));
    }

    public QueryResult check(Statement.CheckBackup statement, StatementCall call) {
        Optional<String> password = OperationSettings.passwordOf("CHECK BACKUP", statement.clause().settings());
        WrittenPlaces.Named named = places.backup(statement.clause(), Privilege.READ, call.context());
        List<BackupFault> faults = archives.verify(named.place(), password, named.base(),
                new StatementWatch(call.context()));
        return call.rows(TypedRows.block(CHECKED,
                faults.isEmpty() ? List.of(List.of(true, named.place().text(), "", ""))
                        : faults.stream()
                                .map(fault -> List.<Object> of(false, fault.place(), fault.file(), fault.problem()))
                                .toList()));
    }

    public QueryResult drop(Statement.DropBackup statement, StatementCall call) {
        OperationSettings.requireNone("DROP BACKUP", statement.clause());
        // It may be anybody's, and an encrypted one does not tell what it holds.
        call.context().principal().require(Need.global(Privilege.BACKUP));
        BackupPlace place = places.backup(statement.clause(), Privilege.WRITE, call.context()).place();
        refuseWhileRestored(place);
        if (!archives.delete(place, new StatementWatch(call.context())) && !statement.ifExists()) {
            throw new UserException(ErrorCode.BACKUP_NOT_FOUND, "There is no backup at " + place.text());
        }
        return call.done();
    }

    /** The RESTORE would only fail, but it may be hours into a backup that has just expired. */
    private void refuseWhileRestored(BackupPlace place) {
        for (BackupOperation operation : starter.operations().all()) {
            if (operation.status() == BackupOperation.Status.RESTORING
                    && operation.start().wanted().place().equals(place.text())
                    && (place.isShared() || operation.start().node().equals(starter.storage().nodeName()))) {
                throw new UserException(ErrorCode.CONCURRENT_ACCESS_NOT_SUPPORTED,
                        place.text() + " cannot be dropped while the RESTORE '" + operation.id() + "' reads it");
            }
        }
    }
}
