package io.millrace.server.rpc;

import io.grpc.stub.StreamObserver;
import io.millrace.api.rpc.proto.BackupJobInfo;
import io.millrace.api.rpc.proto.BackupJobRequest;
import io.millrace.api.rpc.proto.BackupRequest;
import io.millrace.api.rpc.proto.BackupsGrpc;
import io.millrace.api.rpc.proto.DeleteBackupResponse;
import io.millrace.api.rpc.proto.ListBackupJobsResponse;
import io.millrace.api.rpc.proto.ListBackupsResponse;
import io.millrace.api.rpc.proto.PlanRestoreResponse;
import io.millrace.api.rpc.proto.VerifyBackupResponse;
import io.millrace.backup.operation.BackupOperation;
import io.millrace.backup.schedule.BackupSchedule;
import io.millrace.database.session.QueryService;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.BackupPieces;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The service of {@code backup.proto}. Stateless; for any thread. */
public final class BackupService extends BackupsGrpc.BackupsImplBase {
    private static final BackupClause.Place DEFAULT_FOLDER = new BackupClause.Place("File",
            List.of(new Literal.StringLiteral("")));

    private final String node;
    private final QueryService queries;
    private final Supplier<List<BackupOperation>> operations;
    private final Supplier<Optional<BackupSchedule>> schedule;

    public BackupService(String node, QueryService queries, Supplier<List<BackupOperation>> operations,
            Supplier<Optional<BackupSchedule>> schedule) {
        this.node = node;
        this.queries = queries;
        this.operations = operations;
        this.schedule = schedule;
    }

    @Override
    public void startBackup(BackupRequest request, StreamObserver<BackupJobInfo> observer) {
        AdminService.answer("StartBackup", observer,
                () -> started(new Statement.Backup(elements(request), null, clause(request, BackupClause.ASYNC))));
    }

    @Override
    public void startRestore(BackupRequest request, StreamObserver<BackupJobInfo> observer) {
        AdminService.answer("StartRestore", observer, () -> {
            if (request.containsSettings("dry_run")) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "For the setting dry_run use --dry-run, or the call PlanRestore");
            }
            return started(new Statement.Restore(elements(request), null, clause(request, BackupClause.ASYNC)));
        });
    }

    private BackupJobInfo started(Statement statement) {
        return info(operation(run(statement).getFirst().text("id")));
    }

    @Override
    public void planRestore(BackupRequest request, StreamObserver<PlanRestoreResponse> observer) {
        AdminService.answer("PlanRestore", observer, () -> {
            PlanRestoreResponse.Builder plan = PlanRestoreResponse.newBuilder();
            run(new Statement.Restore(elements(request), null, clause(request, "dry_run")))
                    .forEach(row -> plan.addLinesBuilder()
                            .setSeverity(row.text("severity"))
                            .setKind(row.text("kind"))
                            .setObject(row.text("object"))
                            .setMessage(row.text("message")));
            return plan.build();
        });
    }

    @Override
    public void listBackupJobs(BackupJobRequest request, StreamObserver<ListBackupJobsResponse> observer) {
        AdminService.answer("ListBackupJobs", observer, () -> ListBackupJobsResponse.newBuilder()
                .addAllJobs(
                        (request.getId().isEmpty() ? shownOperations() : List.of(operation(request.getId()))).stream()
                                .map(BackupService::info)
                                .toList())
                .build());
    }

    @Override
    public void cancelBackupJob(BackupJobRequest request, StreamObserver<BackupJobInfo> observer) {
        AdminService.answer("CancelBackupJob", observer, () -> {
            BackupOperation operation = operation(request.getId());
            if (operation.isRunning()) {
                kill(operation.start());
            }
            return info(operation);
        });
    }

    @Override
    public void listBackups(BackupRequest request, StreamObserver<ListBackupsResponse> observer) {
        AdminService.answer("ListBackups", observer, () -> {
            BackupClause clause = !request.getPlace().isEmpty() ? clause(request)
                    : new BackupClause(schedule.get().map(BackupSchedule::to).orElse(DEFAULT_FOLDER), null, List.of());
            ListBackupsResponse.Builder list = ListBackupsResponse.newBuilder();
            for (CallerStatement.Row row : run(new Statement.ShowBackups(clause))) {
                ListBackupsResponse.Entry.Builder entry = list.addBackupsBuilder()
                        .setPlace(row.text("name"))
                        .setStatus(row.text("status"))
                        .setBase(row.text("base_backup_name"))
                        .setTableCount(row.number("num_tables"))
                        .setTotalBytes(row.number("total_size"))
                        .setOwnBytes(row.number("own_size"))
                        .setEncrypted(row.number("is_encrypted") != 0)
                        .setProblem(row.text("problem"));
                if (row.number("time") != 0) {
                    entry.setTime(Answers.timestamp(row.number("time")));
                }
            }
            return list.build();
        });
    }

    @Override
    public void verifyBackup(BackupRequest request, StreamObserver<VerifyBackupResponse> observer) {
        AdminService.answer("VerifyBackup", observer, () -> {
            VerifyBackupResponse.Builder answer = VerifyBackupResponse.newBuilder();
            run(new Statement.CheckBackup(clause(request))).stream()
                    .filter(row -> row.number("is_passed") == 0)
                    .forEach(row -> answer.addFaultsBuilder()
                            .setPlace(row.text("name"))
                            .setFile(row.text("file"))
                            .setMessage(row.text("message")));
            return answer.build();
        });
    }

    @Override
    public void deleteBackup(BackupRequest request, StreamObserver<DeleteBackupResponse> observer) {
        AdminService.answer("DeleteBackup", observer, () -> {
            CallerStatement drop = new CallerStatement(queries);
            var _ = drop.run(SqlText.format(new Statement.DropBackup(false, clause(request))));
            return DeleteBackupResponse.newBuilder().addAllNotices(drop.notices()).build();
        });
    }

    private void kill(BackupOperation.Start operation) {
        Principal caller = CallRights.caller();
        if (!operation.user().equals(caller.user())) { // the statement would not see that query, and succeed
            caller.require(Need.global(Privilege.KILL_QUERY));
        }
        // The id is unique only on the operation's node.
        var _ = new CallerStatement(queries)
                .run("KILL QUERY" + (operation.node().equals(node) ? "" : " ON CLUSTER default")
                        + " WHERE query_id = " + SqlText.string(operation.queryId()) + " AND hostName() = "
                        + SqlText.string(operation.node()));
    }

    private List<CallerStatement.Row> run(Statement statement) {
        return new CallerStatement(queries).run(SqlText.format(statement));
    }

    private List<BackupOperation> shownOperations() {
        return operations.get().stream().filter(operation -> operation.isShownTo(CallRights.caller())).toList();
    }

    private BackupOperation operation(String id) {
        return shownOperations()
                .stream()
                .filter(operation -> operation.id().equals(id))
                .findAny()
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "system.backups has no job with the id '" + id + "'"));
    }

    private static List<BackupElement> elements(BackupRequest request) {
        return BackupPieces.elements(request.getWhat().isEmpty() ? "ALL" : request.getWhat());
    }

    /** @param flags settings that are on, whatever the request says */
    private static BackupClause clause(BackupRequest request, String... flags) {
        List<Setting> settings = new ArrayList<>();
        new TreeMap<>(request.getSettingsMap())
                .forEach((name, value) -> settings.add(new Setting(name, new Literal.StringLiteral(value))));
        Stream.of(flags).forEach(flag -> settings.add(new Setting(flag, Literal.IntegerLiteral.of(1))));
        return new BackupClause(BackupPieces.place(request.getPlace()),
                request.getBase().isEmpty() ? null : BackupPieces.place(request.getBase()),
                settings);
    }

    private static BackupJobInfo info(BackupOperation operation) {
        BackupOperation.Start start = operation.start();
        BackupOperation.Counts counts = operation.counts();
        BackupJobInfo.Builder info = BackupJobInfo.newBuilder()
                .setId(operation.id())
                .setStatus(operation.status().name())
                .setRunning(operation.isRunning())
                .setPlace(start.wanted().place())
                .setBase(start.wanted().base())
                .setNode(start.node())
                .setUser(start.user())
                .setStarted(Answers.timestamp(start.atMs()))
                .setPhase(operation.phase())
                .setTotalFiles(counts.expected().files())
                .setTotalBytes(counts.expected().bytes())
                .setCopiedBytes(counts.copied().bytes())
                .setSkippedBytes(counts.skipped().bytes())
                .addAllNotices(operation.notices())
                .setError(operation.error());
        return (operation.isRunning() ? info : info.setEnded(Answers.timestamp(operation.endedAtMs()))).build();
    }
}
