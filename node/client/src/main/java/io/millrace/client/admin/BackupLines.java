package io.millrace.client.admin;

import io.millrace.api.rpc.proto.BackupJobInfo;
import io.millrace.api.rpc.proto.ListBackupsResponse;
import io.millrace.api.rpc.proto.PlanRestoreResponse;
import io.millrace.api.rpc.proto.VerifyBackupResponse;
import io.millrace.api.terminal.TextTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The lines that {@code millrace admin backup} prints. Pure. */
final class BackupLines {
    static final String HELP = """
            Saves tables with their Kafka offsets while ingestion goes on, and restores them. Any node works for the whole cluster.

              create PLACE      makes a backup, and shows its progress. The same command resumes one that was interrupted
              restore PLACE     restores from it; consumers go on from the offsets of the backup
              list [FOLDER]     the backups in a folder; without one, those of the schedule
              verify PLACE      reads the whole backup, and checks every file
              delete PLACE      deletes it; files that other backups need stay until those are deleted
              status [ID]       the cluster's latest jobs, or one of them
              cancel ID         ends a job, on whatever node it runs

            PLACE is a path below the asked node's backups.allowed_path, a URL in S3, or a place as in SQL, such as
            "Disk('backups', 'monday')". Without --table and --database, create and restore take everything.

              --table TABLE          only this table; may be repeated
              --database NAME        only this database
              --as NAME              the new name of that table or database
              --base PLACE           create: copy only what this backup lacks. restore, verify: where the base is now
              --dry-run              restore: show what would happen, and change nothing
              --replace              restore: replace tables that exist and have rows
              --setting NAME=VALUE   any setting of BACKUP or RESTORE; may be repeated
              --detach               do not wait for the end

            If MILLRACE_BACKUP_PASSWORD is set, create encrypts the backup with it, and restore and verify use it.
            The exit status is 1 if a job has failed, a backup is damaged, or a dry run has found a reason to refuse.

              millrace admin backup create monday
              millrace admin backup create tuesday --base monday
              millrace admin backup restore tuesday --dry-run
              millrace admin backup restore tuesday --table events --as events_tuesday
            """;

    private BackupLines() {}

    /** @param bytesPerSecond the current speed; 0 if unknown */
    static String progress(BackupJobInfo operation, double bytesPerSecond) {
        long doneBytes = operation.getCopiedBytes() + operation.getSkippedBytes();
        return (Figures.progress(doneBytes, Math.max(0, operation.getTotalBytes() - doneBytes), bytesPerSecond) + "  "
                + operation.getPhase()).strip();
    }

    static List<String> operation(BackupJobInfo operation) {
        List<String> lines = new ArrayList<>();
        lines.add(operation.getStatus() + "  " + operation.getPlace()
                + (operation.getBase().isEmpty() ? "" : ", based on " + operation.getBase()));
        lines.add("Job " + operation.getId() + " began on node " + operation.getNode() + " at "
                + Figures.time(operation.getStarted())
                + " UTC.");
        lines.add(operation.getRunning() ? progress(operation, 0)
                : "It copied " + Figures.size(operation.getCopiedBytes()) + " of "
                        + Figures.size(operation.getTotalBytes())
                        + " in " + duration(operation) + ".");
        notices(operation.getNoticesList()).forEach(lines::add);
        if (!operation.getError().isEmpty()) {
            lines.add(operation.getError());
        }
        return lines;
    }

    static Stream<String> notices(List<String> notices) {
        return notices.stream().map(notice -> "Notice: " + notice);
    }

    static List<String> operations(List<BackupJobInfo> operations) {
        if (operations.isEmpty()) {
            return List.of("No backup or restore has run.");
        }
        TextTable table = TextTable
                .plain(List.of("id", "status", "place", "node", "started (UTC)", ">took", ">copied", ">of"));
        operations.forEach(operation -> table.row(
                List.of(operation.getId(), operation.getStatus(), operation.getPlace(), operation.getNode(),
                        Figures.time(operation.getStarted()),
                        operation.getRunning() ? Figures.UNKNOWN : duration(operation),
                        Figures.size(operation.getCopiedBytes()),
                        Figures.size(operation.getTotalBytes()))));
        return table.lines();
    }

    private static String duration(BackupJobInfo operation) {
        return Figures.age(Math.max(0, (operation.getEnded().getSeconds() - operation.getStarted().getSeconds()) * 1000
                + (operation.getEnded().getNanos() - operation.getStarted().getNanos()) / 1_000_000));
    }

    static List<String> list(ListBackupsResponse list) {
        if (list.getBackupsCount() == 0) {
            return List.of("There is no backup in that folder.");
        }
        TextTable table = TextTable
                .plain(List.of("place", "status", "time (UTC)", ">tables", ">size", ">own size", "password", "base"));
        for (ListBackupsResponse.Entry backup : list.getBackupsList()) {
            table.row(backup.hasTime()
                    ? List.of(backup.getPlace(), backup.getStatus(), Figures.time(backup.getTime()),
                            Long.toString(backup.getTableCount()),
                            Figures.size(backup.getTotalBytes()), Figures.size(backup.getOwnBytes()),
                            Figures.yesNo(backup.getEncrypted()),
                            Figures.text(backup.getBase()))
                    : Stream.concat(Stream.of(backup.getPlace(), backup.getStatus()),
                            Collections.nCopies(6, Figures.UNKNOWN).stream()).toList());
        }
        return Stream
                .concat(table.lines().stream(),
                        list.getBackupsList()
                                .stream()
                                .filter(backup -> !backup.getProblem().isEmpty())
                                .map(backup -> backup.getPlace() + ": " + backup.getProblem()))
                .toList();
    }

    static List<String> faults(VerifyBackupResponse found) {
        return Stream.concat(found.getFaultsList().stream().map(VerifyBackupResponse.Fault::getMessage),
                Stream.of(found.getFaultsCount() == 0 ? "The backup is sound." : "The backup is damaged.")).toList();
    }

    static boolean isRefused(PlanRestoreResponse plan) {
        return plan.getLinesList().stream().anyMatch(line -> line.getSeverity().equals("refusal"));
    }

    static List<String> plan(PlanRestoreResponse plan) {
        return Stream.concat(plan.getLinesList().stream().map(line -> switch (line.getSeverity()) {
            case "refusal" -> "Refusal: ";
            case "notice" -> "Notice: ";
            default -> "";
        } + line.getMessage() + "."), Stream.of(isRefused(plan) ? "The restore would be refused. Nothing was changed."
                : "Nothing was changed. To restore, run the command without --dry-run.")).toList();
    }
}
