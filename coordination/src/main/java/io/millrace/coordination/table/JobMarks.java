package io.millrace.coordination.table;

import io.millrace.coordination.codec.Stored;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state that jobs (POPULATE, REBUILD, REPROCESS) keep in the head znode of the log of a table that they read or write. Every
 * transaction on the log checks the version of the head, so no commit, merge or drop succeeds without having seen the newest marks. Nodes
 * can read the marks from format level 8 (release 0.4) on.
 *
 * @param viewsSince a block may be committed only if it has gone through the views of a catalog with at least this index of the DDL log
 * @param freeze while this is not empty, no rows are added to the log. It is the id of a job, a slash, and a token that is unique to this
 *     one freeze
 * @param onlyWriter the job that has written all rows of the log, and may therefore remove them if it fails; otherwise empty. Any other
 *     writer clears this mark before its commit
 */
public record JobMarks(@Stored(orElse = "0", omitDefault = true) long viewsSince,
        @Stored(orElse = "[]", omitDefault = true) List<JobCursor> cursors,
        @Stored(orElse = "\"\"", omitDefault = true) String freeze,
        @Stored(orElse = "\"\"", omitDefault = true) String onlyWriter) {
    public static final JobMarks NONE = new JobMarks(0, List.of(), "", "");
    /**
     * A job freezes a table's log to keep new rows out while it finishes. Any writer may end a freeze that has lasted this long, so that a
     * job whose node has died does not stop inserts.
     */
    public static final Duration LONGEST_FREEZE = Duration.ofSeconds(5);

    public JobMarks {
        cursors = List.copyOf(cursors);
    }

    public Optional<JobCursor> cursorOf(String job) {
        return cursors.stream().filter(cursor -> cursor.job().equals(job)).findFirst();
    }

    public JobMarks with(JobCursor cursor) {
        return new JobMarks(viewsSince, Stream.concat(others(cursor.job()), Stream.of(cursor)).toList(), freeze,
                onlyWriter);
    }

    /**
     * Returns these marks without anything of one job: its reading progress, its freeze that keeps new rows out, and its claim to be the
     * table's only writer.
     */
    public JobMarks without(String job) {
        return new JobMarks(viewsSince, others(job).toList(), freezeOf(job).isEmpty() ? freeze : "",
                onlyWriter.equals(job) ? "" : onlyWriter);
    }

    /**
     * Returns marks that name this job as the only writer of the table, which lets the job delete all rows if it fails. An empty name
     * clears that mark.
     */
    public JobMarks withOnlyWriter(String job) {
        return new JobMarks(viewsSince, cursors, freeze, job);
    }

    private Stream<JobCursor> others(String job) {
        return cursors.stream().filter(cursor -> !cursor.job().equals(job));
    }

    public JobMarks withViewsSince(long ddlIndex) {
        return new JobMarks(Math.max(viewsSince, ddlIndex), cursors, freeze, onlyWriter);
    }

    public boolean isFrozen() {
        return !freeze.isEmpty();
    }

    /** Returns the id of the freeze by which this job keeps new rows out of the log. The result is empty if this job has no such freeze. */
    public String freezeOf(String job) {
        return freeze.startsWith(job + "/") ? freeze : "";
    }

    /**
     * Returns marks that freeze the log for the cursor's job, which keeps new rows out. The job must catch up with this log once more
     * before it may freeze it again, so a shard that is down makes the inserts of other shards wait only once.
     */
    public JobMarks frozen(JobCursor by, String token) {
        return new JobMarks(viewsSince, cursors, by.job() + "/" + token, onlyWriter).with(by.notNearEnd());
    }

    /** Returns marks that keep new rows out of the log for something that is no job, such as the DROP of a table with an outbox. */
    public JobMarks withFreeze(String id) {
        return new JobMarks(viewsSince, cursors, id, onlyWriter);
    }

    public JobMarks thawed() {
        return new JobMarks(viewsSince, cursors, "", onlyWriter);
    }

    /** Whether the job has read all rows of the log, and its freeze keeps further rows out. */
    public boolean isReadWhole(String job) {
        return !freezeOf(job).isEmpty() && cursorOf(job)
                .filter(cursor -> cursor.phase() instanceof CursorPhase.BetweenRounds last
                        && last.freeze().equals(freeze))
                .isPresent();
    }

    public boolean allowsMerge(long minBlock, long maxBlock) {
        return cursors.stream().allMatch(cursor -> cursor.allowsMerge(minBlock, maxBlock));
    }

    /**
     * Whether all jobs allow a lost part that begins at this block number to be made again or given up. A REPROCESS that is replacing the
     * part does not.
     */
    public boolean allowsRepair(long minBlock) {
        return cursors.stream().allMatch(cursor -> cursor.allowsRepair(minBlock));
    }

    /** Whether a part that ends at this block may be dropped, because all jobs have read it. */
    public boolean allowsDrop(long maxBlock) {
        return cursors.stream().allMatch(cursor -> cursor.allowsDrop(maxBlock));
    }
}
