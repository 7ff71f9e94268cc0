package io.millrace.backup.statement;

import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.schedule.BackupSchedule;
import io.millrace.backup.schedule.ScheduleSite;
import io.millrace.backup.write.ListedBackup;
import io.millrace.catalog.definition.Catalog;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.BackupPieces;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The schedule sends statements as a client does, so they are logged, listed, and can be killed. One thread, except {@link #cancel}. */
public final class ScheduledStatements implements ScheduleSite {
    private final QueryService queries;
    private final ArchiveTasks tasks;
    private volatile String queryId = "";

    public ScheduledStatements(QueryService queries, ArchiveTasks tasks) {
        this.queries = queries;
        this.tasks = tasks;
    }

    @Override
    public BackupPlace folder(BackupSchedule schedule) {
        return tasks.places().folder(schedule.to(), tasks.places().services().contexts().get());
    }

    @Override
    public boolean hasTables() {
        return tasks.places().tables().names().catalog().tables().anyMatch(table -> !table.database().equals("system"));
    }

    @Override
    public boolean isRunning(String operationId) {
        return tasks.starter()
                .operations()
                .all()
                .stream()
                .anyMatch(operation -> operation.id().equals(operationId) && operation.isRunning());
    }

    @Override
    public void backup(BackupSchedule schedule, BackupPlace place, Optional<BackupPlace> base, String operationId) {
        List<Setting> settings = new ArrayList<>(List.of(new Setting("id", new Literal.StringLiteral(operationId))));
        schedule.password()
                .ifPresent(text -> settings.add(new Setting(BackupClause.PASSWORD, new Literal.StringLiteral(text))));
        run(operationId, new Statement.Backup(schedule.what(), null,
                new BackupClause(written(place), base.map(ScheduledStatements::written).orElse(null), settings)));
    }

    @Override
    public boolean isFinished(BackupPlace place) {
        return tasks.archives().list(place).stream().anyMatch(listed -> listed.state() == ListedBackup.State.FINISHED);
    }

    @Override
    public void drop(BackupPlace place) {
        run(UUID.randomUUID().toString(),
                new Statement.DropBackup(true, new BackupClause(written(place), null, List.of())));
    }

    @Override
    public void cancel() {
        var _ = queries.kill(queryId);
    }

    private void run(String id, Statement statement) {
        queryId = id;
        queries.execute(new QueryRequest(id, new Session(Catalog.DEFAULT_DATABASE), Principal.NODE,
                new ByteArrayInputStream(SqlText.format(statement).getBytes(StandardCharsets.UTF_8)),
                SettingValues.DEFAULTS.with(QuerySettings.MAX_EXECUTION_TIME, "0"), Map.of())).close();
    }

    private static BackupClause.Place written(BackupPlace place) {
        BackupClause.Place bare = BackupPieces.place(place.text());
        return new BackupClause.Place(bare.engine(),
                Stream.concat(bare.arguments().stream(), place.credentials().stream().map(Literal.StringLiteral::new))
                        .toList());
    }
}
