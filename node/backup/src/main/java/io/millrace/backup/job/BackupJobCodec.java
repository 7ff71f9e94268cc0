package io.millrace.backup.job;

import io.millrace.backup.job.BackupJob.Amount;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.util.TreeMap;

/** The value of a job's znode. Pure. */
final class BackupJobCodec {
    private static final ValueFormat FORMAT = new ValueFormat("backup-job", 1);

    private BackupJobCodec() {}

    static String encode(BackupJob job) {
        BackupJob.Start start = job.start();
        return FORMAT.encode(new Fields().with("id", job.id())
                .with("kind", job.kind().name())
                .with("place", start.wish().place())
                .with("base", start.wish().base())
                .withMap("settings", new TreeMap<>(start.wish().settings()))
                .with("queryId", start.queryId())
                .with("user", start.user())
                .with("node", start.node())
                .with("instanceId", start.instanceId())
                .with("startedAtMs", start.atMs())
                .with("status", job.status().name())
                .with("phase", job.phase())
                .with("expected", fields(job.counts().expected()))
                .with("copied", fields(job.counts().copied()))
                .with("skipped", fields(job.counts().skipped()))
                .withStrings("notices", job.notices())
                .with("error", job.error())
                .with("endedAtMs", job.endedAtMs()));
    }

    static BackupJob decode(String text, String path) {
        Fields f = FORMAT.decode(text, path);
        BackupJob.Wish wish = new BackupJob.Wish(f.string("id"), BackupJob.Kind.valueOf(f.string("kind")),
                f.string("place"),
                f.string("base"), f.map("settings"));
        return new BackupJob(
                new BackupJob.Start(wish, f.string("queryId"), f.string("user"), f.string("node"),
                        f.string("instanceId"),
                        f.longValue("startedAtMs")),
                BackupJob.Status.valueOf(f.string("status")), f.string("phase"),
                new BackupJob.Counts(amount(f.object("expected")), amount(f.object("copied")),
                        amount(f.object("skipped"))),
                f.strings("notices"), f.string("error"), f.longValue("endedAtMs"));
    }

    private static Fields fields(Amount amount) {
        return new Fields().with("files", amount.files()).with("bytes", amount.bytes());
    }

    private static Amount amount(Fields f) {
        return new Amount(f.longValue("files"), f.longValue("bytes"));
    }
}
