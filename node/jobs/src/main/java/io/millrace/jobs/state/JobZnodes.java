package io.millrace.jobs.state;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.table.JobCursor;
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
import java.util.stream.Stream;

/**
 * Reads and writes the jobs in ZooKeeper. Without a connection, all calls throw {@link RetriableException}. Every write expects the
 * versions that it was decided on, so after an {@link UnknownOutcomeException} it is enough to read again. Thread-safe.
 */
public record JobZnodes(Znodes znodes, WriterFence fence) {
    private static final String ROOT = "/cluster/jobs";
    private static final int KEPT_ENDED = 100;

    public Optional<Versioned<Job>> read(UUID job) {
        return new StoredValue<>(fence, path(job), Job.CODEC).readVersioned();
    }

    /** Reads all jobs that ZooKeeper still has, in the order in which they were started. */
    public List<Versioned<Job>> readAll() {
        return znodes.readExisting(znodes.children(ROOT), name -> ROOT + "/" + name)
                .entrySet()
                .stream()
                .map(each -> new Versioned<>(Job.CODEC.parse(each.getValue().text(), each.getKey()),
                        each.getValue().version()))
                .sorted(Comparator.comparingLong(job -> job.value().terms().startedMs()))
                .toList();
    }

    public Watch watch(UUID job, Runnable onChange) {
        return znodes.watch(path(job), onChange);
    }

    public JobHeads heads(UUID job, Collection<TablePath> logs) {
        SortedMap<TablePath, Versioned<LogHead>> byLog = new TreeMap<>();
        for (TablePath log : logs) {
            new Tables(znodes).head(log).ifPresent(head -> byLog.put(log, head));
        }
        return new JobHeads(job.toString(), byLog);
    }

    /** Reads the head znodes of all table logs in which the job has stored its progress. */
    public JobHeads heads(Job job) {
        return heads(job.id(), job.logs());
    }

    /** Reads the progress of the job, summed over all shards and all tables or topic partitions that it reads. */
    public JobCursor.Report reportOf(Job job) {
        return job.end().map(Job.End::report).orElseGet(() -> job.report(heads(job)));
    }

    /**
     * Returns the operation that creates a job. The call itself creates the parent znode, and deletes the records of old jobs. It deletes
     * those that ended first, because statements may still be waiting to read the others.
     */
    public ZnodeOp creation(Job job) {
        znodes.ensurePath(ROOT);
        List<Versioned<Job>> ended = readAll().stream()
                .filter(old -> !old.value().isOpen())
                .sorted(Comparator.comparingLong(old -> old.value().end().orElseThrow().atMs()))
                .toList();
        for (Versioned<Job> old : ended.subList(0, Math.max(0, ended.size() - KEPT_ENDED + 1))) {
            // If this fails, another node has deleted it.
            var _ = write(Stream.of(new ZnodeOp.Delete(path(old.value().id()), old.version())));
        }
        Optional<Versioned<Job>> earlier = read(job.id());
        if (earlier.filter(old -> old.value().isOpen()).isPresent()) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                    "A view with the UUID " + job.id() + " is being populated");
        }
        return ZnodeOp.put(path(job.id()), Job.CODEC.text(job), earlier.map(Versioned::version));
    }

    /**
     * Returns the operation that changes a job. It fails if the job has changed since it was read. Every change after the creation is made here.
     *
     * @throws IllegalStateException the new phase is no successor of the old one
     */
    public static ZnodeOp replacement(Versioned<Job> before, Job after) {
        JobPhase from = before.value().phase();
        if (after.phase() != from && !from.successors().contains(after.phase())) {
            throw new IllegalStateException("job " + after.id() + " cannot go from " + from + " to " + after.phase());
        }
        return new ZnodeOp.SetData(path(after.id()), Job.CODEC.text(after), before.version());
    }

    /** Returns the operation that fails if the job has changed since it was read. */
    public static ZnodeOp check(Versioned<Job> read) {
        return new ZnodeOp.Check(path(read.value().id()), read.version());
    }

    /** Changes a job, unless it has changed since it was read. In that case the runner's next step decides anew. */
    public void tryReplace(Versioned<Job> before, Job after) {
        if (!after.equals(before.value())) {
            var _ = write(Stream.of(replacement(before, after)));
        }
    }

    /**
     * Runs the operations in one transaction. Returns false, having changed nothing, if one of them has met another version than it
     * expected.
     */
    public boolean write(Stream<? extends ZnodeOp> ops) {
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
