package io.millrace.pipelines.mirror;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.pipelines.mirror.MirrorStep.WhileUnchanged;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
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
            case SourceEvent.SnapshotBound(boolean isEnd) -> isEnd ? afterSnapshot(at.asBound(true), now)
                    : now.withSnapshotAt(at.asBound(false), MirrorState.Snapshot.RUNNING);
        };
    }

    /** The snapshot's last row is not stored yet, so a count above 0 must be taken again. */
    private MirrorSettings afterSnapshot(ChangePosition end, MirrorSettings now) {
        MirrorNode.Gaps gaps = node.gapsOf(mirror.queue());
        if (now.hasMissedStartOf(end)
                || (gaps.offsetCount() > now.state().gapCount() && hasBegunBy(gaps.lastMs(), end))) {
            return now.withSnapshotAt(end, MirrorState.Snapshot.MISSED);
        }
        return now.with(now.state().withGapCount(gaps.offsetCount()))
                .withSnapshotAt(end,
                        countMissing(end, now) == 0 ? MirrorState.Snapshot.COMPLETE : MirrorState.Snapshot.ENDING);
    }

    /** Whether the snapshot that ends there had sent a row by this time. Its first row need not have been marked, or read. */
    private boolean hasBegunBy(long timeMs, ChangePosition end) {
        return end.timeMs() <= timeMs || count(end.rowsOfSnapshotUntil(timeMs), false) > 0;
    }

    private long countMissing(ChangePosition end, MirrorSettings now) {
        return end.place() == 0 || now.history().key().isEmpty() ? 0 : count(end.rowsBeforeSnapshot(), true);
    }

    private long count(String condition, boolean isFinal) {
        requireAllRows();
        node.tables().catchUp(mirror.local());
        return node.asDefinerOf(mirror.view())
                .count("SELECT count() FROM " + SqlText.name(mirror.target().name()) + (isFinal ? " FINAL" : "")
                        + " WHERE " + condition
                        + MirrorTables.ALL_ROWS + (isFinal ? "" : ", final = 0"));
    }

    /** Any node may follow, also one of a new shard, where a table from before that shard is empty. */
    private void requireAllRows() {
        mirror.requireUnfiltered(node.asDefinerOf(mirror.view()).author());
        if (mirror.needsDistributedTable(node.services().storage().topologies().fresh())) {
            throw new UserException(ErrorCode.UNFINISHED,
                    "The cluster has got another shard, so " + mirror.target().name()
                            + " needs a Distributed table. Run the statements that `millrace admin rebalance` prints");
        }
    }

    /** Steps 3 and 5. */
    void store(MirrorSettings next) {
        runGuarded(new WhileUnchanged("ALTER TABLE " + SqlText.name(mirror.queue().name()) + " MODIFY SETTING "
                + MirrorDesign.assignments(next.values(), ", ")), next);
        Question question = next.state().question();
        if (question != null) {
            LOG.warn("Mirror {} waits for an answer: {} See system.mirrors", mirror.target().name(), question.text());
        }
    }

    /** Step 4. */
    private void carryOut(TablePlan plan, MirrorSettings now) {
        Supplier<PlanStatements> statements = () -> new PlanStatements(mirror, plan, now.history().key());
        if (!plan.deletion().isEmpty()) {
            mirror.requireUnfiltered(node.asDefinerOf(mirror.view()).author());
            run(statements.get().deletion(), now);
        }
        if (!plan.columns().isEmpty()) {
            if (!statements.get().hasColumns() && statements.get().needsCopy()) {
                requireAllRows(); // while the view can still be replaced
            }
            String view = SqlText.name(mirror.view().name());
            if (!mirror.view().isDetached()) {
                run(new WhileUnchanged("DETACH TABLE " + view), now);
            }
            changeTable(statements, now);
            run(statements.get().alterQueue(), now);
            run(new WhileUnchanged("ATTACH TABLE " + view), now);
        }
        LOG.info("Mirror {} has followed its source: {}", mirror.target().name(), now.state().log().getLast().text());
    }

    private void changeTable(Supplier<PlanStatements> statements, MirrorSettings now) {
        if (!statements.get().hasColumns()) {
            node.tables().catchUp(mirror.local());
            if (statements.get().needsCopy()) {
                replaceByCopy(statements.get(), now);
            } else {
                run(statements.get().alterTable(), now);
            }
        }
        statements.get().rebuild().forEach(step -> run(step, now));
        // The old table has the name of the copy until the Distributed table has the new sharding key.
        boolean isCopied = node.catalog().get().entry(statements.get().copyNames().getLast()).isPresent();
        statements.get().replaceDistributed(isCopied).ifPresent(step -> run(step, now));
        if (isCopied) {
            statements.get().dropCopies().forEach(step -> run(step, now));
        }
    }

    private void replaceByCopy(PlanStatements statements, MirrorSettings now) {
        UUID own = node.context().newUuid();
        statements.copy(own).forEach(step -> run(step, now));
        run(statements.exchange(own), now);
    }

    private void run(MirrorStep step, MirrorSettings now) {
        runGuarded(step, now);
        reach(MirrorFailpoints.AFTER_STATEMENT);
    }

    /** @param expected the settings that the Kafka table has afterwards */
    private void runGuarded(MirrorStep step, MirrorSettings expected) {
        MirrorTables seen = mirror;
        CurrentCatalog.onBehalfOf(seen.queue(),
                () -> node.asDefinerOf(seen.view()).runIf(before -> step.isAllowedAfter(before, seen), step.sql()));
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
