package io.millrace.client.admin;

import com.google.protobuf.Message;
import io.millrace.api.rpc.proto.BackupJobInfo;
import io.millrace.api.rpc.proto.BackupJobRequest;
import io.millrace.api.rpc.proto.BackupRequest;
import io.millrace.api.rpc.proto.BackupsGrpc.BackupsBlockingStub;
import io.millrace.api.rpc.proto.DeleteBackupResponse;
import io.millrace.api.rpc.proto.ListBackupJobsResponse;
import io.millrace.api.rpc.proto.ListBackupsResponse;
import io.millrace.api.rpc.proto.PlanRestoreResponse;
import io.millrace.api.rpc.proto.VerifyBackupResponse;
import io.millrace.api.terminal.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** One run of {@code millrace admin backup}, on the caller's thread. */
record BackupCommand(AdminOptions options, Nodes nodes, AdminOutput output, AdminCli.Pause pause) {
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    /** Without a terminal, the bar is printed once in this many polls. */
    private static final int LINE_LOOKS = 20;
    /** Failures in a row after which the command gives up; enough for the asked node to restart. */
    private static final int MOST_FAILURES = 120;

    /** @return the exit status */
    int run() {
        List<String> words = options.arguments();
        String argument = words.size() > 1 ? words.get(1) : "";
        return switch (BackupArguments.Verb.of(words)) {
            case CREATE -> follow(ask(stub -> stub.startBackup(withPassword())));
            case RESTORE -> options.backup.isDryRun ? plan() : follow(ask(stub -> stub.startRestore(withPassword())));
            case STATUS -> argument.isEmpty() ? history() : show(operation(argument));
            case CANCEL -> cancel(argument);
            case LIST -> {
                ListBackupsResponse list = ask(stub -> stub.listBackups(options.backupRequest().build()));
                yield print(list, BackupLines.list(list), true);
            }
            case VERIFY -> {
                output.hint("Reading the whole backup. Ctrl-C ends the check.");
                VerifyBackupResponse found = ask(stub -> stub.verifyBackup(withPassword()));
                yield print(found, BackupLines.faults(found), found.getFaultsCount() == 0);
            }
            case DELETE -> {
                DeleteBackupResponse done = ask(stub -> stub.deleteBackup(options.backupRequest().build()));
                yield print(done,
                        Stream.concat(BackupLines.notices(done.getNoticesList()), Stream.of("The backup is deleted."))
                                .toList(),
                        true);
            }
        };
    }

    private BackupRequest withPassword() {
        BackupRequest.Builder request = options.backupRequest();
        String password = System.getenv(BackupArguments.PASSWORD_VARIABLE);
        return (password == null || request.containsSettings("password") ? request
                : request.putSettings("password", password)).build();
    }

    private <T> T ask(Function<BackupsBlockingStub, T> question) {
        return nodes.first().backups(question);
    }

    private BackupJobInfo operation(String id) {
        return ask(stub -> stub.listBackupJobs(BackupJobRequest.newBuilder().setId(id).build())).getJobs(0);
    }

    private int history() {
        ListBackupJobsResponse operations = ask(stub -> stub.listBackupJobs(BackupJobRequest.getDefaultInstance()));
        return print(operations, BackupLines.operations(operations.getJobsList()), true);
    }

    private int plan() {
        PlanRestoreResponse plan = ask(stub -> stub.planRestore(withPassword()));
        return print(plan, BackupLines.plan(plan), !BackupLines.isRefused(plan));
    }

    private int cancel(String id) {
        BackupJobInfo operation = ask(stub -> stub.cancelBackupJob(BackupJobRequest.newBuilder().setId(id).build()));
        BackupJobInfo last = options.isDetached() ? operation : awaitEnd(operation);
        return print(last, BackupLines.operation(last), last.getRunning() || last.getStatus().endsWith("CANCELLED"));
    }

    private int follow(BackupJobInfo started) {
        if (options.isDetached()) {
            return show(started);
        }
        output.hint(
                "Ctrl-C ends only this command; 'millrace admin backup cancel " + started.getId() + "' ends the job.");
        BackupJobInfo last = awaitEnd(started);
        return print(last, BackupLines.operation(last), !last.getRunning() && last.getError().isEmpty());
    }

    private BackupJobInfo awaitEnd(BackupJobInfo first) {
        BackupJobInfo operation = first;
        long startNs = System.nanoTime();
        int failures = 0;
        for (long look = 1; operation.getRunning() && pause.await(LOOK_EVERY); look++) {
            try {
                operation = operation(first.getId());
                failures = 0;
            } catch (AdminCallException e) {
                if (++failures == MOST_FAILURES) {
                    output.complain("'millrace admin backup status " + first.getId()
                            + "' on any node tells what became of the job");
                    throw e;
                }
            }
            if (operation.getRunning()) {
                double speed = (double) (operation.getCopiedBytes() - first.getCopiedBytes()) * 1e9
                        / (double) (System.nanoTime() - startNs);
                output.clearBar();
                output.drawBar(TextTable.oneLine(BackupLines.progress(operation, speed)), look % LINE_LOOKS == 0);
            }
        }
        output.clearBar();
        return operation;
    }

    private int show(BackupJobInfo operation) {
        return print(operation, BackupLines.operation(operation), operation.getError().isEmpty());
    }

    private int print(Message answer, List<String> lines, boolean isGood) {
        output.print(answer, lines);
        return isGood ? AdminCli.DONE : AdminCli.REFUSED;
    }
}
