package io.millrace.database.job;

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

/** Lets the table of a rebuild and its shadow change places, at the end of the job or to roll it back. Any thread. */
record TableSwap(JobServices shared, DdlService ddl, UUID job) {
    /** Longer than a query takes between finding a table and holding its parts. */
    private static final Duration SHORTEST_KEEP = Duration.ofSeconds(1);
    private static final Duration LONGEST_KEEP = Duration.ofDays(36_500);

    private record Pair(TableEntry table, TableEntry shadow) {}

    private Pair pairIn(Catalog catalog) {
        ShadowJob.Shadow shadow = catalog.job(job).orElseThrow().shadows().getFirst();
        return new Pair(catalog.byUuid(shadow.of()).orElseThrow(), shadow.table());
    }

    /** Refuses a swap after which a view could not run, or rows would go to the wrong shard. Changes nothing. */
    void check(Catalog catalog) {
        Pair pair = pairIn(catalog);
        var _ = new TablePlacements(shared.storage(), catalog).handOver(pair.table(), pair.shadow());
        Catalog next = new ShadowStep.Swap(job).apply(catalog).next();
        ddl.check(catalog, new CatalogStep(next, List.of(new CatalogStep.Effect.Appeared(pair.shadow()),
                new CatalogStep.Effect.Altered(pair.table(), pair.shadow()))));
    }

    /** Does most of the work before inserts have to wait. */
    void prepare(Catalog catalog) {
        check(catalog);
        copyHashes(pairIn(catalog));
    }

    /** So that the repeat of an earlier INSERT is dropped after the swap too. */
    private void copyHashes(Pair pair) {
        List<TablePath> from = shared.logsOf(pair.table());
        List<TablePath> to = shared.logsOf(pair.shadow());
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
            new BlockWindow(shared.node().znodes(), to.get(i), pair.shadow().uuid().toString(),
                    BlockWindow.DEFAULT_MAX_HASHES).copyFrom(from.get(i),
                            hasSamePartitions);
        }
    }

    /**
     * One transaction. Afterwards writers must have the new catalog, and so feed both tables.
     *
     * @param frozen all logs of the table, whose rows the shadow has
     * @param keep   how long the table that is swapped out stays
     * @return false if something has changed since it was read
     */
    boolean commit(JobScene scene, JobZnodes.Heads frozen, JobCursor.Report report, Duration keep,
            List<ZnodeOp> alongside) {
        Catalog catalog = scene.catalog();
        Pair pair = pairIn(catalog);
        copyHashes(pair);
        JobZnodes.Heads ofShadow = shared.znodes().heads(job, shared.logsOf(pair.shadow()));
        if (!ofShadow.byLog().keySet().containsAll(shared.logsOf(pair.shadow()))) {
            throw new RetriableException("a shard has not opened the new table yet");
        }
        requireWhole(pair, ofShadow);
        List<ZnodeOp> ops = new ArrayList<>(alongside);
        Stream.of(frozen, ofShadow)
                .flatMap(heads -> heads.marking(marks -> marks.without(job.toString())
                        .with(JobCursor.mirroring(job.toString()))
                        .withViewsSince(catalog.ddlIndex() + 1)))
                .forEach(ops::add);
        ops.addAll(new TablePlacements(shared.storage(), catalog).handOver(pair.table(), pair.shadow()));
        long keepMs = Math.clamp(keep.toSeconds(), SHORTEST_KEEP.toSeconds(), LONGEST_KEEP.toSeconds()) * 1000;
        ops.add(shared.znodes()
                .replacement(scene.stored(), scene.job()
                        .done(shared.nowMs(), report, shared.nowMs() + keepMs)
                        .withLogs(Stream.of(frozen, ofShadow).flatMap(heads -> heads.byLog().keySet().stream()))));
        shared.reach(JobFailpoints.BEFORE_CUT);
        boolean isDone = ddl.log(catalog, new ShadowStep.Swap(job), ops, shared.ddlDeadline());
        if (isDone) {
            shared.reach(JobFailpoints.AFTER_CUT);
        }
        return isDone;
    }

    private static void requireWhole(Pair pair, JobZnodes.Heads ofShadow) {
        ofShadow.cursors().filter(JobCursor::isBroken).findFirst().ifPresent(cursor -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The former table of " + pair.table().name()
                    + " cannot be brought back: " + cursor.report().waitsFor());
        });
    }

    /** Both tables have all rows. Inserts wait only so that no block hash is missed. Returns false if it has to be repeated. */
    boolean rollBack(JobScene scene) {
        requireWhole(pairIn(scene.catalog()), shared.znodes().heads(job, scene.job().paths()));
        List<ZnodeOp> ops = new ArrayList<>();
        var _ = shared.shardsFor(ops);
        List<TablePath> logs = shared.logsOf(pairIn(scene.catalog()).table());
        if (!scene.job().paths().containsAll(logs)) { // its log has no cursor, which keeps the two tables equal
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The former table of " + scene.job().fullName()
                    + " cannot be brought back: a shard was added since the swap. COMMIT, and rebuild the table again");
        }
        prepare(scene.catalog());
        String token = shared.node().newUuid().toString();
        Stream<ZnodeOp> freeze = shared.znodes()
                .heads(job, logs)
                .marking(marks -> marks.frozen(JobCursor.mirroring(job.toString()), token));
        if (!shared.znodes().write(Stream.concat(freeze, Stream.of(shared.znodes().check(scene.stored()))))) {
            return false;
        }
        shared.reach(JobFailpoints.AFTER_FREEZE);
        JobZnodes.Heads frozen = shared.znodes().heads(job, logs);
        return frozen.marks().allMatch(JobMarks::isFrozen)
                && commit(scene, frozen, scene.job().end().orElseThrow().report(), Duration.ZERO, ops);
    }
}
