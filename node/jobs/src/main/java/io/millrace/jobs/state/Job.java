package io.millrace.jobs.state;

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

/**
 * The value of a job's znode: what the job was asked to do, how far it has got, and how it has ended. The id of a POPULATE is the UUID of
 * its view.
 */
public record Job(UUID id, Subject subject, Terms terms, Progress progress, Optional<End> end) {
    static final JsonCodec<Job> CODEC = JsonCodec.of("job", 1, Job.class);
    /**
     * The warning of a job whose rebuild was rolled back. No other field records the rollback, so the code compares with this text. Release
     * 0.4 writes it too, and would drop any new field when it rewrites the job, so the text must not change.
     */
    private static final String ROLLED_BACK = "The rebuild was rolled back.";

    public enum Kind {
        POPULATE, REBUILD, REPROCESS
    }

    public enum Outcome {
        DONE, FAILED, CANCELLED
    }

    /**
     * What the job works on.
     *
     * @param name the name of the rebuilt table, or the name that the view has when the job is done
     * @param source the UUID of the MergeTree or Kafka table whose rows the job reads
     */
    public record Subject(String database, String name, UUID source, Work work) {}

    /** The arguments that only one kind of job has. */
    public sealed interface Work {}

    /**
     * Gives a new materialized view the rows that its source has had before.
     *
     * @param replaces the old view of a CREATE OR REPLACE, which keeps the name and goes on running until the new view goes live
     * @param targetLogs the logs of the MergeTree tables that get rows, except the view's own hidden table. A failed job tries to empty
     *     them
     * @param sendsRows whether a table without a log gets rows, such as a topic or a lake. Those rows cannot be taken back
     * @param isFinal whether the job's first pass over the source reads it with FINAL. All nodes must be at format level 9 (release 0.5)
     *     for that
     */
    public record Populate(Optional<UUID> replaces, List<String> targetLogs, boolean sendsRows,
            @Stored(orElse = "false", omitDefault = true) boolean isFinal) implements Work {}

    /**
     * Copies a table into one with another key, engine or column types. After the new table has replaced the old, the old one is kept for
     * {@code keepSeconds}, so that the rebuild can be rolled back.
     */
    public record Rebuild(long keepSeconds) implements Work {}

    /** Computes the rows of a live view again, and puts them in the place of the old rows in its targets. */
    public record Reprocess(UUID view, List<Target> targets) implements Work {}

    /**
     * A table in which REPROCESS replaces rows.
     *
     * @param partitions the ids of the table partitions that are replaced; empty for all
     */
    public record Target(UUID table, Set<String> partitions) {
        public boolean has(String partition) {
            return partitions.isEmpty() || partitions.contains(partition);
        }
    }

    /**
     * Who has started the job and when, and the settings of that statement.
     *
     * @param ddlIndex the version of the catalog (an index of the DDL log) just before the job was started
     * @param rowsPerSecond limits the speed of the job's first pass over its source; 0 means no limit
     * @param compares the value of {@code compare_before_swap}: whether the job fails if its new rows differ from the old ones that they
     *     replace
     */
    public record Terms(String user, long startedMs, long ddlIndex, long rowsPerSecond, boolean compares) {
        public static Terms of(Principal author, SettingValues settings, long nowMs, Catalog before) {
            return new Terms(author.user(), nowMs, before.ddlIndex(),
                    settings.get(QuerySettings.MAX_JOB_ROWS_PER_SECOND),
                    settings.get(QuerySettings.COMPARE_BEFORE_SWAP));
        }
    }

    /**
     * How far a running job has got. Its progress in reading a MergeTree table, called its cursor, is not here but in the head znode of
     * that table's log in each shard.
     *
     * @param logs the paths of the logs in which the job has a cursor
     * @param shares the topic partitions that each shard reads, if the source is a Kafka table
     * @param hold while this is not empty, the consumers of that Kafka table fetch nothing. Each hold has a token of its own, so that a
     *     node can tell how long one has lasted
     * @param totals the results of comparing tables with the hidden tables that are to replace their rows, by log for REBUILD and by shard
     *     for REPROCESS
     * @param sealed present once REPROCESS has begun to replace table partitions
     */
    public record Progress(List<String> logs, Map<String, TopicShare> shares, String hold,
            Map<String, List<Totals>> totals,
            Optional<Sealed> sealed) {
        public static final Progress NONE = new Progress(List.of(), Map.of(), "", Map.of(), Optional.empty());
    }

    /**
     * The progress of a REPROCESS that is replacing table partitions, a few in each transaction.
     *
     * @param rest the table partitions that are still to be replaced
     * @param offers what each shard has prepared for the next transaction
     * @param grown describes the totals that are larger in the new rows than in the old ones, for the job's warning
     */
    public record Sealed(List<Target> rest, Map<String, PartitionOffer> offers,
            @Stored(orElse = "[]", omitDefault = true) List<String> grown) {
        public Sealed with(String shard, PartitionOffer offer) {
            return new Sealed(rest, plus(offers, shard, offer), grown);
        }
    }

    /**
     * How and when a job has ended.
     *
     * @param keptUntilMs the time at which a rebuild drops the old table that it keeps for a rollback
     * @param quoted the tables whose data the error may quote, as they were at the failure. The view of a failed POPULATE is dropped, so
     *     the catalog cannot tell them later. Release 0.4 ignores this field, and writes none
     */
    public record End(Outcome outcome, long atMs, JobCursor.Report report, int errorCode, String error,
            long keptUntilMs,
            @Stored(orElse = "\"\"", omitDefault = true) String warning,
            @Stored(orElse = "[]", omitDefault = true) List<Quoted> quoted) {
        public End(Outcome outcome, long atMs, JobCursor.Report report, int errorCode, String error, long keptUntilMs,
                String warning) {
            this(outcome, atMs, report, errorCode, error, keptUntilMs, warning, List.of());
        }

        public End(Outcome outcome, long atMs, JobCursor.Report report, int errorCode, String error, long keptUntilMs) {
            this(outcome, atMs, report, errorCode, error, keptUntilMs, "");
        }
    }

    public record Quoted(String database, String table) {}

    /** Returns a job that has done nothing yet. */
    public static Job started(UUID id, Subject subject, Terms terms) {
        return new Job(id, subject, terms, Progress.NONE, Optional.empty());
    }

    /** Returns a text for the user about rows that the job's result may lack. It is empty if nothing of that kind is known. */
    public String warning() {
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

    /**
     * Returns the job as one that has succeeded. If the job has ended already, this call records the rollback of a rebuild, which is the
     * only way to end twice.
     */
    public Job done(long atMs, JobCursor.Report report, long keptUntilMs) {
        return ended(new End(Outcome.DONE, atMs, report, 0, "", keptUntilMs,
                isRunning() ? warning() : ROLLED_BACK));
    }

    public boolean isRolledBack() {
        return end.filter(last -> last.warning().equals(ROLLED_BACK)).isPresent();
    }

    public JobPhase phase() {
        if (end.isEmpty()) {
            return phaseWhileRunning();
        }
        if (isOpen()) {
            return isRolledBack() ? JobPhase.ROLLED_BACK : JobPhase.KEEPING_FORMER_TABLE;
        }
        return switch (end.get().outcome()) {
            case DONE -> JobPhase.DONE;
            case FAILED -> JobPhase.FAILED;
            case CANCELLED -> JobPhase.CANCELLED;
        };
    }

    private JobPhase phaseWhileRunning() {
        if (progress.sealed().isPresent()) {
            return JobPhase.REPLACING;
        }
        if (!progress.totals().isEmpty()) {
            return JobPhase.COMPARING;
        }
        return progress.hold().isEmpty() ? JobPhase.READING : JobPhase.HOLDING;
    }

    public Kind kind() {
        return switch (subject.work()) {
            case Populate _ -> Kind.POPULATE;
            case Rebuild _ -> Kind.REBUILD;
            case Reprocess _ -> Kind.REPROCESS;
        };
    }

    /** Returns the job's id as text, under which the head znodes of table logs store the job's state. */
    public String mark() {
        return id.toString();
    }

    public QualifiedName fullName() {
        return QualifiedName.of(subject.database(), subject.name());
    }

    public boolean isRunning() {
        return end.isEmpty();
    }

    /**
     * Whether the job is running, or is a finished rebuild that still keeps a hidden table. Such a rebuild has state in the tables' logs
     * until that table is dropped.
     */
    public boolean isOpen() {
        return isRunning() || !progress.logs().isEmpty();
    }

    /** Returns the topic partitions that the job reads in one shard, which are none until that shard has claimed some. */
    public TopicShare shareOf(String shard) {
        return progress.shares().getOrDefault(shard, TopicShare.NONE);
    }

    /**
     * Whether each of these shards has seen that every topic partition of the source is assigned to some shard, in which the job reads it.
     */
    public boolean areSharesComplete(List<String> shards) {
        return shards.stream().allMatch(shard -> shareOf(shard).isComplete());
    }

    /** Returns the tables whose table partitions the job replaces. Only a REPROCESS has any. */
    public List<Target> targets() {
        return subject.work() instanceof Reprocess work ? work.targets() : List.of();
    }

    /** Returns the progress of the job, summed over all shards and all tables or topic partitions that it reads. */
    public JobCursor.Report report(JobHeads heads) {
        return end.map(End::report)
                .orElseGet(() -> Stream
                        .concat(heads.cursors().map(JobCursor::report),
                                progress.shares().values().stream().map(TopicShare::report))
                        .reduce(JobCursor.Report.NONE, JobCursor.Report::plus));
    }

    /** Returns the table logs in whose head znodes the job has stored its progress. */
    public List<TablePath> logs() {
        return progress.logs().stream().map(TablePath::new).toList();
    }

    public Job withLogs(Stream<TablePath> more) {
        return with(new Progress(Stream.concat(progress.logs().stream(), more.map(TablePath::path)).distinct().toList(),
                progress.shares(),
                progress.hold(), progress.totals(), progress.sealed()));
    }

    public Job withShares(Map<String, TopicShare> shares, String hold) {
        return with(new Progress(progress.logs(), shares, hold, progress.totals(), progress.sealed()));
    }

    public Job withShare(String shard, TopicShare share) {
        return withShares(plus(progress.shares(), shard, share), progress.hold());
    }

    public Job withTotals(String place, List<Totals> found) {
        return with(new Progress(progress.logs(), progress.shares(), progress.hold(),
                plus(progress.totals(), place, found), progress.sealed()));
    }

    public Job with(Sealed sealed) {
        return with(new Progress(progress.logs(), progress.shares(), progress.hold(), Map.of(), Optional.of(sealed)));
    }

    private Job with(Progress next) {
        return new Job(id, subject, terms, next, end);
    }

    /** Returns the job as one that has ended in this way. Its progress is forgotten. */
    public Job ended(End how) {
        return new Job(id, subject, terms, Progress.NONE, Optional.of(how));
    }

    private static <T> Map<String, T> plus(Map<String, T> map, String key, T value) {
        Map<String, T> more = new TreeMap<>(map);
        more.put(key, value);
        return more;
    }
}
