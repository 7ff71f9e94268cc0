package io.millrace.jobs.runner;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.BlockWindow;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.distributed.TablePlacements;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.jobs.state.RunningJob;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Exchanges the visible table of a rebuild with the job's hidden one, either to put the rebuilt table in place or to roll the rebuild back.
 * Thread-safe.
 */
public record TableSwap(JobServices services, DdlService ddl, UUID job) {
    /** The table that is swapped out is kept at least this long, so that a query which has just found it still gets its parts. */
    private static final Duration SHORTEST_KEEP = Duration.ofSeconds(1);
    private static final Duration LONGEST_KEEP = Duration.ofDays(36_500);

    private record Pair(TableEntry table, TableEntry shadow) {}

    private Pair pairIn(Catalog catalog) {
        ShadowJob.Shadow shadow = catalog.job(job).orElseThrow().shadows().getFirst();
        return new Pair(catalog.byUuid(shadow.of()).orElseThrow(), shadow.table());
    }

    /**
     * Refuses to exchange the two tables of a rebuild if afterwards a view could not run, or rows would go to the wrong shard. Changes
     * nothing.
     */
    public void check(Catalog catalog) {
        Pair pair = pairIn(catalog);
        var _ = new TablePlacements(services.storage(), catalog).handOver(pair.table(), pair.shadow());
        Catalog next = new ShadowStep.Swap(job).apply(catalog).next();
        ddl.check(catalog, new CatalogStep(next, List.of(new CatalogStep.Effect.Appeared(pair.shadow()),
                new CatalogStep.Effect.Altered(pair.table(), pair.shadow()))));
    }

    /**
     * Checks that the two tables of a rebuild can be exchanged, and copies the hashes of recent inserts to the hidden one. That is done
     * beforehand, so that little is left to do while inserts wait.
     */
    void prepare(Catalog catalog) {
        check(catalog);
        copyHashes(pairIn(catalog));
    }

    /**
     * Copies the visible table's block hashes to the hidden table of the rebuild, so that the repeat of an earlier INSERT is still
     * recognized after the two are exchanged.
     */
    private void copyHashes(Pair pair) {
        List<TablePath> from = services.logsOf(pair.table());
        List<TablePath> to = services.logsOf(pair.shadow());
        if (from.size() != to.size()) {
            throw new RetriableException("the shards are changing");
        }
        DdlStatement.Key key = pair.table().storage().partitionBy();
        boolean hasSamePartitions = Objects.equals(key, pair.shadow().storage().partitionBy())
                && pair.shadow()
                        .retypedSince(pair.table())
                        .stream()
                        .noneMatch(column -> key != null && SyntaxTrees.mentions(key, column.name()));
        for (int i = 0; i < from.size(); i++) {
            new BlockWindow(services.node().znodes(), to.get(i), pair.shadow().uuid().toString(),
                    BlockWindow.DEFAULT_MAX_HASHES).copyFrom(from.get(i),
                            hasSamePartitions);
        }
    }

    /**
     * Exchanges the visible and the hidden table of a rebuild in one transaction. From then on a writer must have the new catalog, and so
     * feeds both tables.
     *
     * @param frozen the head znodes of the visible table's logs in all shards, in which inserts are waiting. The hidden table must have all
     *     rows of these logs
     * @param keep how long the table that is swapped out is kept
     * @param alongside further operations for the same transaction
     * @return false if something has changed since it was read, and then nothing was done
     */
    boolean commit(RunningJob running, JobHeads frozen, JobCursor.Report report, Duration keep,
            List<ZnodeOp> alongside) {
        Catalog catalog = running.catalog();
        Pair pair = pairIn(catalog);
        copyHashes(pair);
        JobHeads ofShadow = services.znodes().heads(job, services.logsOf(pair.shadow()));
        if (!ofShadow.hasAll(services.logsOf(pair.shadow()))) {
            throw new RetriableException("a shard has not opened the new table yet");
        }
        requireWhole(pair, ofShadow);
        List<ZnodeOp> ops = new ArrayList<>(alongside);
        Stream.of(frozen, ofShadow)
                .flatMap(heads -> heads.marking(marks -> marks.without(job.toString())
                        .with(JobCursor.dualWrite(job.toString()))
                        .withViewsSince(catalog.ddlIndex() + 1)))
                .forEach(ops::add);
        ops.addAll(new TablePlacements(services.storage(), catalog).handOver(pair.table(), pair.shadow()));
        long keepMs = Math.clamp(keep.toSeconds(), SHORTEST_KEEP.toSeconds(), LONGEST_KEEP.toSeconds()) * 1000;
        ops.add(JobZnodes.replacement(running.stored(), running.job()
                .done(services.nowMs(), report, services.node().links().clock().latest().toEpochMilli() + keepMs)
                .withLogs(Stream.of(frozen, ofShadow).flatMap(heads -> heads.byLog().keySet().stream()))));
        services.reach(JobFailpoints.BEFORE_CUTOVER);
        boolean isDone = ddl.log(catalog, new ShadowStep.Swap(job), ops, services.ddlDeadline());
        if (isDone) {
            services.reach(JobFailpoints.AFTER_CUTOVER);
        }
        return isDone;
    }

    private static void requireWhole(Pair pair, JobHeads ofShadow) {
        ofShadow.rollbackLoss().ifPresent(reason -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The former table of " + pair.table().name() + " cannot be brought back: " + reason);
        });
    }

    /**
     * Rolls a rebuild back, by making the old table the visible one again. Both tables have all rows already. Inserts wait only so that all
     * hashes by which repeated inserts are recognized get copied. Returns false if something has changed meanwhile, and the caller must try
     * again.
     */
    public boolean rollBack(RunningJob running) {
        requireWhole(pairIn(running.catalog()), services.znodes().heads(running.job()));
        List<ZnodeOp> ops = new ArrayList<>();
        var _ = services.shardsFor(ops);
        List<TablePath> logs = services.logsOf(pairIn(running.catalog()).table());
        if (!running.job().logs().containsAll(logs)) { // in a shard that was added since, nothing has kept the two tables equal
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The former table of " + running.job().fullName()
                    + " cannot be brought back: a shard was added since the swap. COMMIT, and rebuild the table again");
        }
        prepare(running.catalog());
        String token = services.node().newUuid().toString();
        Stream<ZnodeOp> freeze = services.znodes()
                .heads(job, logs)
                .marking(marks -> marks.frozen(JobCursor.dualWrite(job.toString()), token));
        if (!services.znodes().write(Stream.concat(freeze, Stream.of(JobZnodes.check(running.stored()))))) {
            return false;
        }
        services.reach(JobFailpoints.AFTER_FREEZE);
        JobHeads frozen = services.znodes().heads(job, logs);
        return frozen.marks().allMatch(JobMarks::isFrozen)
                && commit(running, frozen, running.job().end().orElseThrow().report(), Duration.ZERO, ops);
    }
}
