package io.millrace.database.job;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.TablePath;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** The value of a job's znode. For POPULATE, the id is the UUID of the view. */
record Job(UUID id, Subject subject, Terms terms, Progress progress, Optional<End> end) {
    static final JsonCodec<Job> CODEC = JsonCodec.of("job", 1, Job.class);
    /** The stored mark of a rollback. Release 0.4 writes it too, and would drop a new field, so this text must not change. */
    private static final String ROLLED_BACK = "The rebuild was rolled back.";

    enum Kind {
        POPULATE, REBUILD, REPROCESS
    }

    enum Outcome {
        DONE, FAILED, CANCELLED
    }

    /**
     * What the job works on.
     *
     * @param name   of the table, or that the view has at the end
     * @param source the MergeTree or Kafka table that has the rows
     */
    record Subject(String database, String name, UUID source, Work work) {}

    /** What only one kind of job has. */
    sealed interface Work {}

    /**
     * @param replaces   the view that has the name until the cut
     * @param targetLogs of the MergeTree tables that get rows and are not the view's own
     * @param sendsRows  a topic, a lake or another table without a log gets rows
     * @param isFinal    the first round reads the source with FINAL. Format level 9
     */
    record Populate(Optional<UUID> replaces, List<String> targetLogs, boolean sendsRows,
            @Stored(orElse = "false", omitDefault = true) boolean isFinal) implements Work {}

    record Rebuild(long keepSeconds) implements Work {}

    record Reprocess(UUID view, List<Target> targets) implements Work {}

    /** @param partitions empty for all */
    record Target(UUID table, Set<String> partitions) {
        boolean has(String partition) {
            return partitions.isEmpty() || partitions.contains(partition);
        }
    }

    /**
     * @param ddlIndex      of the catalog before the job
     * @param rowsPerSecond for the first round; 0 is no limit
     */
    record Terms(String user, long startedMs, long ddlIndex, long rowsPerSecond, boolean compares) {
        static Terms of(Principal author, SettingValues settings, long nowMs, Catalog before) {
            return new Terms(author.user(), nowMs, before.ddlIndex(),
                    settings.get(QuerySettings.MAX_JOB_ROWS_PER_SECOND),
                    settings.get(QuerySettings.COMPARE_BEFORE_SWAP));
        }
    }

    /**
     * @param logs     those that have got a cursor
     * @param shares   by shard, if the source is a Kafka table
     * @param hold     while it is not empty, the consumers of that table fetch nothing. It is never used again
     * @param totals   by log for REBUILD, and by shard for REPROCESS
     * @param sealed   once table partitions are being replaced. Then the job can no longer be cancelled
     */
    record Progress(List<String> logs, Map<String, TopicShare> shares, String hold, Map<String, List<Totals>> totals,
            Optional<Sealed> sealed) {
        static final Progress NONE = new Progress(List.of(), Map.of(), "", Map.of(), Optional.empty());

        boolean isSealed() {
            return sealed.isPresent();
        }
    }

    /**
     * @param rest   the table partitions that are still to be replaced
     * @param offers by shard, for the first of them
     * @param grown  the totals that the new rows raise
     */
    record Sealed(List<Target> rest, Map<String, PartitionSwap.Offer> offers,
            @Stored(orElse = "[]", omitDefault = true) List<String> grown) {
        Sealed with(String shard, PartitionSwap.Offer offer) {
            return new Sealed(rest, plus(offers, shard, offer), grown);
        }
    }

    /**
     * @param keptUntilMs when the former table of a rebuild is dropped
     * @param quoted      the tables that the error can quote, as of the failure. The view of a failed POPULATE is dropped, so the catalog
     *                    cannot tell them later. Release 0.4 ignores the field, and writes none
     */
    record End(Outcome outcome, long atMs, JobCursor.Report report, int errorCode, String error, long keptUntilMs,
            @Stored(orElse = "\"\"", omitDefault = true) String warning,
            @Stored(orElse = "[]", omitDefault = true) List<Quoted> quoted) {
        End(Outcome outcome, long atMs, JobCursor.Report report, int errorCode, String error, long keptUntilMs,
                String warning) {
            this(outcome, atMs, report, errorCode, error, keptUntilMs, warning, List.of());
        }

        End(Outcome outcome, long atMs, JobCursor.Report report, int errorCode, String error, long keptUntilMs) {
            this(outcome, atMs, report, errorCode, error, keptUntilMs, "");
        }
    }

    record Quoted(String database, String table) {}

    /** What the result may lack. Empty if nothing is known. */
    String warning() {
        long skipped = progress.shares().values().stream().mapToLong(TopicShare::skippedCount).sum();
        List<String> grown = progress.sealed().map(Sealed::grown).orElse(List.of());
        List<String> sentences = new ArrayList<>();
        if (skipped > 0) {
            sentences.add("Messages that could not be read are left out: " + skipped + ".");
        }
        if (!grown.isEmpty()) {
            sentences.add(
                    "The new rows have larger totals, so the comparison cannot show whether the source has lost rows: "
                            + String.join("; ", grown) + ".");
        }
        return end.map(End::warning).orElse(String.join(" ", sentences));
    }

    /** Only the rollback of a rebuild ends a job for a second time. */
    Job done(long atMs, JobCursor.Report report, long keptUntilMs) {
        return ended(new End(Outcome.DONE, atMs, report, 0, "", keptUntilMs,
                isRunning() ? warning() : ROLLED_BACK));
    }

    boolean isRolledBack() {
        return end.filter(last -> last.warning().equals(ROLLED_BACK)).isPresent();
    }

    Kind kind() {
        return switch (subject.work()) {
            case Populate _ -> Kind.POPULATE;
            case Rebuild _ -> Kind.REBUILD;
            case Reprocess _ -> Kind.REPROCESS;
        };
    }

    /** Its name in the marks of a log. */
    String mark() {
        return id.toString();
    }

    QualifiedName fullName() {
        return QualifiedName.of(subject.database(), subject.name());
    }

    boolean isRunning() {
        return end.isEmpty();
    }

    /** A rebuild has marks in logs until its former table is dropped. */
    boolean isOpen() {
        return isRunning() || !progress.logs().isEmpty();
    }

    List<TablePath> paths() {
        return progress.logs().stream().map(TablePath::new).toList();
    }

    Job withLogs(Stream<TablePath> more) {
        return with(new Progress(Stream.concat(progress.logs().stream(), more.map(TablePath::path)).distinct().toList(),
                progress.shares(),
                progress.hold(), progress.totals(), progress.sealed()));
    }

    Job withShares(Map<String, TopicShare> shares, String hold) {
        return with(new Progress(progress.logs(), shares, hold, progress.totals(), progress.sealed()));
    }

    Job withShare(String shard, TopicShare share) {
        return withShares(plus(progress.shares(), shard, share), progress.hold());
    }

    Job withTotals(String place, List<Totals> found) {
        return with(new Progress(progress.logs(), progress.shares(), progress.hold(),
                plus(progress.totals(), place, found), progress.sealed()));
    }

    Job with(Sealed sealed) {
        return with(new Progress(progress.logs(), progress.shares(), progress.hold(), Map.of(), Optional.of(sealed)));
    }

    private Job with(Progress next) {
        return new Job(id, subject, terms, next, end);
    }

    /** Without its progress. */
    Job ended(End how) {
        return new Job(id, subject, terms, Progress.NONE, Optional.of(how));
    }

    private static <T> Map<String, T> plus(Map<String, T> map, String key, T value) {
        Map<String, T> more = new TreeMap<>(map);
        more.put(key, value);
        return more;
    }
}
