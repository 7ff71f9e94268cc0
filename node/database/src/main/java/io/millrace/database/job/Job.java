package io.millrace.database.job;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.TablePath;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The value of a job's znode.
 *
 * @param view          its UUID, which is the job's id too
 * @param name          that the view has at the end
 * @param replaces      the view that has this name until then
 * @param source        the table that stores the rows
 * @param rowsPerSecond for the first round in each log; 0 is no limit
 * @param ddlIndex      of the catalog before the view
 * @param logs          those that have got a cursor
 */
record Job(UUID view, String database, String name, Optional<UUID> replaces, UUID source, String user, long startedMs,
        long rowsPerSecond, long ddlIndex, List<String> logs, Optional<End> end) {
    static final JsonCodec<Job> CODEC = JsonCodec.of("job", 1, Job.class);

    enum Outcome {
        DONE, FAILED, CANCELLED
    }

    /** @param cutAfter the index of the DDL log that the cut follows, if it is done */
    record End(Outcome outcome, long atMs, JobCursor.Report report, int errorCode, String error, long cutAfter) {}

    Job {
        logs = List.copyOf(logs);
    }

    String id() {
        return view.toString();
    }

    QualifiedName fullName() {
        return QualifiedName.of(database, name);
    }

    boolean isRunning() {
        return end.isEmpty();
    }

    List<TablePath> paths() {
        return logs.stream().map(TablePath::new).toList();
    }

    Job with(TablePath log) {
        return new Job(view, database, name, replaces, source, user, startedMs, rowsPerSecond, ddlIndex,
                Stream.concat(logs.stream(), Stream.of(log.path())).toList(), end);
    }

    Job with(End how) {
        return new Job(view, database, name, replaces, source, user, startedMs, rowsPerSecond, ddlIndex, List.of(),
                Optional.of(how));
    }
}
