package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the tables of one mirror up to its oldest change, by the steps in {@code package-info}. Used once, by one thread. */
final class Follower {
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

    private final MirrorNode node;
    /** As of this follower's last statement. */
    private MirrorTables mirror;

    Follower(MirrorNode node, MirrorTables mirror) {
        this.node = node;
        this.mirror = mirror;
    }

    /** Ends when no event is next, or at a question. */
    void follow() {
        boolean hasMore = true;
        while (hasMore) {
            MirrorSettings now = MirrorSettings.of(mirror);
            TablePlan plan = now.state().plan();
            MirrorSettings next = plan == null ? decideAndStore(now) : finish(plan, now);
            hasMore = !next.equals(now) && next.state().isUnfinished();
        }
    }

    /** Steps 1 to 3. */
    private MirrorSettings decideAndStore(MirrorSettings now) {
        MirrorSettings next = decide(now);
        if (!next.equals(now)) {
            reach(MirrorFailpoints.BEFORE_STORING);
            store(next);
            reach(MirrorFailpoints.AFTER_STORING);
        }
        return next;
    }

    /** Steps 4 and 5. */
    private MirrorSettings finish(TablePlan plan, MirrorSettings now) {
        carryOut(plan, now);
        MirrorSettings next = now.with(now.state().withPlan(null));
        store(next);
        reach(MirrorFailpoints.AFTER_PLAN);
        return next;
    }

    /** Steps 1 and 2. */
    private MirrorSettings decide(MirrorSettings now) {
        Optional<TopicHeads.Head> head = new TopicHeads(node.engineOf(mirror.queue()), node.services()).oldest();
        reach(MirrorFailpoints.BEFORE_DECIDING);
        ChangePosition snapshotAt = now.history().snapshotAt();
        if (now.state().snapshot() == MirrorState.Snapshot.ENDING
                && head.filter(next -> !snapshotAt.isBefore(next.position())).isEmpty()) {
            return now.with(now.state().with(MirrorState.Snapshot.COMPLETE, countMissing(snapshotAt, now)));
        }
        SourceEvent event = head.flatMap(TopicHeads.Head::event).orElse(null);
        if (event == null) {
            return now.with(now.state().withoutQuestion()); // a seek may have passed its message
        }
        ChangePosition at = head.orElseThrow().position();
        return switch (event) {
            case SourceEvent.NewLayout layout -> ChangePlanner.of(mirror, at).after(layout);
            case SourceEvent.UnfitValue value -> ChangePlanner.of(mirror, at).after(value);
            case SourceEvent.Truncate _ -> now.truncated(at);
            case SourceEvent.SnapshotBound(boolean isEnd) -> now.withSnapshotAt(at.asBound(isEnd),
                    isEnd ? afterSnapshot(at.asBound(true), now) : MirrorState.Snapshot.RUNNING);
        };
    }

    /** The snapshot's last row is not stored yet, so a count above 0 must be taken again. */
    private MirrorState.Snapshot afterSnapshot(ChangePosition end, MirrorSettings now) {
        if (now.hasMissedStartOf(end)) {
            return MirrorState.Snapshot.MISSED;
        }
        return countMissing(end, now) == 0 ? MirrorState.Snapshot.COMPLETE : MirrorState.Snapshot.ENDING;
    }

    private long countMissing(ChangePosition end, MirrorSettings now) {
        if (end.place() == 0 || now.history().key().isEmpty()) {
            return 0;
        }
        node.tables().catchUp(mirror.local());
        return node.asDefinerOf(mirror.view())
                .count("SELECT count() FROM " + SqlText.name(mirror.target().name()) + " FINAL WHERE "
                        + end.rowsBeforeSnapshot()
                        + " SETTINGS wait_for_kafka = 0, fallback_to_stale_replicas_for_distributed_queries = 0");
    }

    /** Steps 3 and 5. */
    void store(MirrorSettings next) {
        runIfAsSeen("ALTER TABLE " + SqlText.name(mirror.queue().name()) + " MODIFY SETTING "
                + MirrorDesign.assignments(next.values(), ", "),
                next);
        Question question = next.state().question();
        if (question != null) {
            LOG.warn("Mirror {} waits for an answer: {} See system.mirrors", mirror.target().name(), question.text());
        }
    }

    /** Step 4. */
    private void carryOut(TablePlan plan, MirrorSettings now) {
        Supplier<PlanStatements> statements = () -> new PlanStatements(mirror, plan, now.history().key());
        if (!plan.deletion().isEmpty()) {
            run(statements.get().deletion(), now);
        }
        if (!plan.columns().isEmpty()) {
            String view = SqlText.name(mirror.view().name());
            if (!mirror.view().isDetached()) {
                run("DETACH TABLE " + view, now);
            }
            changeTable(statements, now);
            run(statements.get().alterQueue(), now);
            run("ATTACH TABLE " + view, now);
        }
        LOG.info("Mirror {} has followed its source: {}", mirror.target().name(), now.state().log().getLast().text());
    }

    private void changeTable(Supplier<PlanStatements> statements, MirrorSettings now) {
        if (!statements.get().hasColumns()) {
            node.tables().catchUp(mirror.local());
            (statements.get().needsCopy() ? statements.get().copy() : List.of(statements.get().alterTable()))
                    .forEach(sql -> run(sql, now));
        }
        statements.get().rebuild().forEach(sql -> run(sql, now));
        // The old table has the name of the copy until the Distributed table has the new sharding key.
        boolean isCopied = node.catalog().get().entry(statements.get().spares().getLast()).isPresent();
        statements.get().replaceDistributed(isCopied).ifPresent(sql -> run(sql, now));
        if (isCopied) {
            statements.get().dropSpares().forEach(sql -> run(sql, now));
        }
    }

    private void run(String sql, MirrorSettings now) {
        runIfAsSeen(sql, now);
        reach(MirrorFailpoints.AFTER_STATEMENT);
    }

    /** @param expected the settings that the Kafka table has afterwards */
    private void runIfAsSeen(String sql, MirrorSettings expected) {
        MirrorTables seen = mirror;
        // A job changes the catalog several times by itself, and running it twice does no harm.
        Predicate<Catalog> isAsSeen = catalog -> sql.startsWith("REBUILD") || Stream.of(seen.queue(), seen.local())
                .allMatch(table -> catalog.entry(table.name())
                        .filter(now -> now.create().equals(table.create()))
                        .isPresent());
        node.asDefinerOf(seen.view()).runIf(isAsSeen, sql);
        Catalog catalog = node.catalog().get();
        mirror = MirrorTables.require(catalog.require(seen.queue().name()), catalog);
        if (!mirror.queue().uuid().equals(seen.queue().uuid()) || !MirrorSettings.of(mirror).equals(expected)) {
            throw new RetriableException("another statement has changed the mirror");
        }
    }

    private void reach(String failpoint) {
        node.context().failpoints().reach(failpoint);
    }
}
