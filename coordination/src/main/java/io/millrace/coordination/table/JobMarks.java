package io.millrace.coordination.table;

import io.millrace.coordination.codec.Stored;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What jobs keep in the head of a log that they read. Every transaction on the log checks the head, and so sees the newest marks. Format
 * level 8.
 *
 * @param viewsSince a block must have gone through the views of a catalog with at least this index of the DDL log
 * @param freeze     while it is not empty, no rows are added. It begins with the id of its job, and is never used again
 * @param onlyWriter a job that has written all rows of the log, and may take them back. Any other writer removes this first
 */
public record JobMarks(@Stored(orElse = "0", omitDefault = true) long viewsSince,
        @Stored(orElse = "[]", omitDefault = true) List<JobCursor> cursors,
        @Stored(orElse = "\"\"", omitDefault = true) String freeze,
        @Stored(orElse = "\"\"", omitDefault = true) String onlyWriter) {
    public static final JobMarks NONE = new JobMarks(0, List.of(), "", "");
    /** After this time anybody may end a freeze. */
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

    /** Without any mark of this job. */
    public JobMarks without(String job) {
        return new JobMarks(viewsSince, others(job).toList(), freezeOf(job).isEmpty() ? freeze : "",
                onlyWriter.equals(job) ? "" : onlyWriter);
    }

    /** @param job empty for none */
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

    /** Empty if this job has not frozen the log. */
    public String freezeOf(String job) {
        return freeze.startsWith(job + "/") ? freeze : "";
    }

    /** The job must have a short round again before its next freeze, so a shard that is down stops the others only once. */
    public JobMarks frozen(JobCursor by, String token) {
        return new JobMarks(viewsSince, cursors, by.job() + "/" + token, onlyWriter).with(by.notNear());
    }

    public JobMarks thawed() {
        return new JobMarks(viewsSince, cursors, "", onlyWriter);
    }

    /** Whether the job has read all rows of the log, and none can follow. */
    public boolean isReadWhole(String job) {
        return !freezeOf(job).isEmpty()
                && cursorOf(job).filter(cursor -> cursor.isBetweenRounds() && cursor.freeze().equals(freeze))
                        .isPresent();
    }

    public boolean allowsMerge(long minBlock, long maxBlock) {
        return cursors.stream().allMatch(cursor -> cursor.allowsMerge(minBlock, maxBlock));
    }

    /** Whether a part may be repaired or given up. */
    public boolean allowsRepair(long minBlock) {
        return cursors.stream().noneMatch(cursor -> cursor.holdsPart(minBlock));
    }

    /** Whether all jobs have read a part that ends at this block. */
    public boolean allowsDrop(long maxBlock) {
        return cursors.stream().allMatch(cursor -> maxBlock <= cursor.doneUpTo());
    }
}
