package io.millrace.jobs.state;

import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Jobs and heads of logs for tests, on two shards with the names 01 and 02. */
public final class SampleJobs {
    public static final UUID ID = new UUID(0, 1);
    public static final String MARK = ID.toString();
    public static final List<String> SHARDS = List.of("01", "02");
    public static final List<TablePath> SOURCES = logsOf(new UUID(0, 2));
    public static final UUID TARGET = new UUID(0, 3);
    public static final List<TablePath> TARGETS = logsOf(TARGET);

    public static final Job POPULATE = started(new Job.Populate(Optional.empty(), List.of(), false, false));
    public static final Job REBUILD = started(new Job.Rebuild(60));
    public static final Job REPROCESS = started(
            new Job.Reprocess(new UUID(0, 4), List.of(new Job.Target(TARGET, Set.of()))));

    private SampleJobs() {}

    private static List<TablePath> logsOf(UUID table) {
        return SHARDS.stream().map(shard -> TablePath.of(table, shard)).toList();
    }

    private static Job started(Job.Work work) {
        return Job.started(ID, new Job.Subject("db", "v", new UUID(0, 2), work), new Job.Terms("ann", 0, 0, 0, true));
    }

    /** Gives the first logs these marks. Further logs do not exist. */
    public static JobHeads heads(List<TablePath> logs, JobMarks... marks) {
        SortedMap<TablePath, Versioned<LogHead>> byLog = new TreeMap<>();
        for (int i = 0; i < marks.length; i++) {
            byLog.put(logs.get(i), new Versioned<>(new LogHead("id", 1, false).with(marks[i]), 7));
        }
        return new JobHeads(MARK, byLog);
    }

    /** Returns a complete share with one topic partition, which is past its first round unless nothing is read. */
    public static TopicShare share(int topicPartition, long next, long upTo) {
        return new TopicShare(List.of(new TopicShare.Cursor("/kafka/g/t/" + topicPartition, "id", 0, next, upTo)), true,
                next == 0, false, JobCursor.Report.NONE, 0);
    }

    public static Job compared(Job job, String... places) {
        Job result = job;
        for (String place : places) {
            result = result.withTotals(place, List.of());
        }
        return result;
    }

    public static Job sealed(Job job, Job.Target... rest) {
        return job.with(new Job.Sealed(List.of(rest), Map.of(), List.of()));
    }

    /** Returns the job after a swap or a rollback, whose hidden table is kept until the time 100. */
    public static Job swapped(Job job) {
        return job.done(0, JobCursor.Report.NONE, 100).withLogs(SOURCES.stream());
    }

    public static Job ended(Job job, Job.Outcome outcome) {
        return job.ended(new Job.End(outcome, 0, JobCursor.Report.NONE, 0, "", 0));
    }
}
