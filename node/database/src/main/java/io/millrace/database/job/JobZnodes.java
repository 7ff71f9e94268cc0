package io.millrace.database.job;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The jobs in ZooKeeper. Any thread. Without a connection all calls throw {@link RetriableException}. Writes expect versions, so after an
 * {@link UnknownOutcomeException} it is enough to read again.
 */
record JobZnodes(Znodes znodes, WriterFence fence) {
    private static final String ROOT = "/cluster/jobs";
    private static final int KEPT_ENDED = 100;

    /** The heads of some logs. Those of dropped tables are missing. */
    record Heads(String job, SortedMap<TablePath, Versioned<LogHead>> byLog) {
        Stream<JobMarks> marks() {
            return byLog.values().stream().map(head -> head.value().jobs());
        }

        Stream<JobCursor> cursors() {
            return marks().flatMap(marks -> marks.cursorOf(job).stream());
        }

        /** The operations that change the marks of all. */
        Stream<ZnodeOp> marking(UnaryOperator<JobMarks> change) {
            return byLog.entrySet()
                    .stream()
                    .flatMap(head -> LogHead.mark(head.getKey(), head.getValue(),
                            change.apply(head.getValue().value().jobs())).stream());
        }
    }

    Optional<Versioned<Job>> read(UUID job) {
        return new StoredValue<>(fence, path(job), Job.CODEC).readVersioned();
    }

    /** Oldest first. */
    List<Versioned<Job>> readAll() {
        return znodes.readExisting(znodes.children(ROOT), name -> ROOT + "/" + name)
                .entrySet()
                .stream()
                .map(each -> new Versioned<>(Job.CODEC.parse(each.getValue().text(), each.getKey()),
                        each.getValue().version()))
                .sorted(Comparator.comparingLong(job -> job.value().terms().startedMs()))
                .toList();
    }

    Watch watch(UUID job, Runnable onChange) {
        return znodes.watch(path(job), onChange);
    }

    Heads heads(UUID job, Collection<TablePath> logs) {
        SortedMap<TablePath, Versioned<LogHead>> byLog = new TreeMap<>();
        for (TablePath log : logs) {
            new Tables(znodes).head(log).ifPresent(head -> byLog.put(log, head));
        }
        return new Heads(job.toString(), byLog);
    }

    Versioned<LogHead> head(TablePath log) {
        return new Tables(znodes).head(log).orElseThrow(() -> new RetriableException("there is no log at " + log));
    }

    JobCursor.Report reportOf(Job job) {
        return job.end().map(Job.End::report).orElseGet(() -> reportOf(job, heads(job.id(), job.paths())));
    }

    static JobCursor.Report reportOf(Job job, Heads heads) {
        return Stream
                .concat(heads.cursors().map(JobCursor::report),
                        job.progress().shares().values().stream().map(TopicShare::report))
                .reduce(JobCursor.Report.NONE, JobCursor.Report::plus);
    }

    /** The operation that creates a job. This call creates the parent znode, and deletes the jobs that ended first: statements may still wait for the others. */
    ZnodeOp creation(Job job) {
        znodes.ensurePath(ROOT);
        List<Versioned<Job>> ended = readAll().stream()
                .filter(old -> !old.value().isOpen())
                .sorted(Comparator.comparingLong(old -> old.value().end().orElseThrow().atMs()))
                .toList();
        for (Versioned<Job> old : ended.subList(0, Math.max(0, ended.size() - KEPT_ENDED + 1))) {
            var _ = write(Stream.of(new ZnodeOp.Delete(path(old.value().id()), old.version()))); // or another node has
        }
        Optional<Versioned<Job>> earlier = read(job.id());
        if (earlier.filter(old -> old.value().isOpen()).isPresent()) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                    "A view with the UUID " + job.id() + " is being populated");
        }
        return ZnodeOp.put(path(job.id()), Job.CODEC.text(job), earlier.map(Versioned::version));
    }

    ZnodeOp replacement(Versioned<Job> before, Job after) {
        return new ZnodeOp.SetData(path(after.id()), Job.CODEC.text(after), before.version());
    }

    ZnodeOp check(Versioned<Job> read) {
        return new ZnodeOp.Check(path(read.value().id()), read.version());
    }

    /** Does nothing if the job has changed since it was read. The next step then decides anew. */
    void tryReplace(Versioned<Job> before, Job after) {
        if (!after.equals(before.value())) {
            var _ = write(Stream.of(replacement(before, after)));
        }
    }

    /** @return false if an operation does not fit */
    boolean write(Stream<? extends ZnodeOp> ops) {
        try {
            fence.writeOnce(ops.map(ZnodeOp.class::cast).toList());
            return true;
        } catch (ZnodeConflictException _) {
            return false;
        }
    }

    private static String path(UUID job) {
        return ROOT + "/" + job;
    }
}
