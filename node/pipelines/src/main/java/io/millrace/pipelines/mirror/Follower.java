package io.millrace.pipelines.mirror;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.pipelines.mirror.MirrorStep.WhileUnchanged;
import io.millrace.sql.syntax.SqlText;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the tables of one mirror, which is a copy of a source table, so that its consumers can read the oldest waiting message, for
 * example after the source got a new column. It follows the steps in {@code package-info}. An instance is used once, by one thread.
 */
final class Follower {
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

    private final MirrorNode node;
    /**
     * The definitions of the mirror's tables and view as they were after this object's last statement. The next DDL statement, unless it is
     * a REBUILD TABLE, is refused if somebody else has changed the Kafka table or the table with the rows since.
     */
    private MirrorTables mirror;

    Follower(MirrorNode node, MirrorTables mirror) {
        this.node = node;
        this.mirror = mirror;
    }

    /**
     * Adapts a mirror (a copy of a source table) to what its oldest uncommitted message shows, such as a new column or a TRUNCATE, so that
     * the consumers can go on. If a plan of such changes is already stored, as after a crash, that plan is finished first. Returns when the
     * mirror has no unfinished work, or when the user must answer a question.
     */
    void follow() {
        boolean hasMore = true;
        while (hasMore) {
            MirrorSettings now = MirrorSettings.of(mirror);
            TablePlan plan = now.state().plan();
            MirrorSettings next = plan == null ? decideAndStore(now) : finish(plan, now);
            hasMore = !next.equals(now) && next.state().hasWork();
        }
    }

    /**
     * Decides how the copy of a source table must react to its oldest uncommitted message: with a plan to change its tables, a question for
     * the user, or a note of a snapshot's progress. Stores the decision in the Kafka table's settings if they differ from {@code now}, and
     * returns those settings (steps 1 to 3).
     */
    private MirrorSettings decideAndStore(MirrorSettings now) {
        MirrorSettings next = decide(now);
        if (!next.equals(now)) {
            reach(MirrorFailpoints.BEFORE_STORING);
            store(next);
            reach(MirrorFailpoints.AFTER_STORING);
        }
        return next;
    }

    /**
     * Runs the statements that delete rows or change columns as a stored plan says (step 4). Then removes the plan from the Kafka table's
     * settings, which lets the consumers read again (step 5). Returns the new settings.
     */
    private MirrorSettings finish(TablePlan plan, MirrorSettings now) {
        carryOut(plan, now);
        MirrorSettings next = now.with(now.state().withPlan(null));
        store(next);
        reach(MirrorFailpoints.AFTER_PLAN);
        return next;
    }

    /**
     * Reads the oldest uncommitted message of a mirror (a copy of a source table), and returns the state that the mirror needs next: with a
     * plan to change its tables, a question for the user, or the progress of a snapshot of the source (steps 1 and 2). Nothing is stored.
     */
    private MirrorSettings decide(MirrorSettings now) {
        if (now.history().notes() == null && node.takesNotes()) {
            return now.withNotes();
        }
        Optional<TopicHeads.Head> head = new TopicHeads(node.engineOf(mirror.queue()), node.services()).oldest();
        reach(MirrorFailpoints.BEFORE_DECIDING);
        Snapshots snapshots = new Snapshots(node, mirror, now);
        Optional<MirrorSettings> ended = snapshots.endBefore(head.map(TopicHeads.Head::position));
        if (ended.isPresent()) {
            return ended.get();
        }
        SourceEvent event = head.flatMap(TopicHeads.Head::event).orElse(null);
        if (event == null) {
            // Withdraw any open question to the user, since a seek may have skipped the message that raised it.
            return now.with(now.state().withoutQuestion());
        }
        ChangePosition at = head.orElseThrow().position();
        return switch (event) {
            case SourceEvent.NewLayout layout ->
                ChangePlanner.of(mirror, at).after(layout, snapshotOnly(layout.layout(), at, now.history()));
            case SourceEvent.NullKey key -> ChangePlanner.of(mirror, at).after(key);
            case SourceEvent.NewNotes(SourceNotes notes) -> now.noting(_ -> notes);
            case SourceEvent.UnfitValue value -> ChangePlanner.of(mirror, at).after(value);
            case SourceEvent.Truncate(int table) -> afterTruncate(table, at, now);
            case SourceEvent.SnapshotBound bound -> snapshots.after(bound, at);
        };
    }

    private MirrorSettings afterTruncate(int table, ChangePosition at, MirrorSettings now) {
        if (!now.history().noted().hasSeveralTables()) {
            return now.truncated(at)
                    .noting(notes -> notes.tables().size() <= 1 ? notes
                            : notes.doubting(Doubts.owed(
                                    "A TRUNCATE of one source table has removed the rows of all, since they are treated as one.")));
        }
        boolean isExact = table != 0 && rows().count(ChangePosition.rowsOfTable(0), false) == 0;
        return now.truncated(at, table)
                .noting(notes -> isExact ? notes
                        : notes.doubting(Doubts.owed(
                                "One of the source tables was truncated, and of some rows it is not known which table has sent them.")));
    }

    /** Returns the columns that the message lacks, if it is the first with these columns that is not of a snapshot. MySQL, which has log files, sends all. */
    private Set<String> snapshotOnly(SourceLayout sent, ChangePosition at, SourceHistory history) {
        Set<String> gone = history.layout()
                .names()
                .stream()
                .filter(name -> sent.column(name).isEmpty() && !history.key().contains(name))
                .collect(Collectors.toSet());
        ChangePosition since = history.changes().isEmpty() ? ChangePosition.START : history.changes().getLast().at();
        if (gone.isEmpty() || history.notes() == null || at.sourceTimeMs() == 0 || at.file() > 0
                || since.sourceTimeMs() > 0) {
            return Set.of();
        }
        // A delete without a schema shows no columns.
        String streamed = ChangePosition.streamedRows() + " AND NOT " + since.rowsBefore() + " AND NOT "
                + (history.key().isEmpty() ? ChangeColumns.OPERATION + " = 'd'" : ChangeColumns.DELETED);
        return rows().count(streamed, false) == 0 && rows().count("1", false) > 0 ? gone : Set.of();
    }

    private MirrorRows rows() {
        return new MirrorRows(node, mirror);
    }

    /**
     * Makes the state of a mirror (a copy of a source table) durable, by writing it into the settings of the mirror's Kafka table with one
     * ALTER (steps 3 and 5). The ALTER is refused if another statement has changed the mirror meanwhile.
     */
    void store(MirrorSettings next) {
        runGuarded(new WhileUnchanged("ALTER TABLE " + SqlText.name(mirror.queue().name()) + " MODIFY SETTING "
                + MirrorDesign.assignments(next.values(), ", ")), next);
        Question question = next.state().question();
        if (question != null) {
            LOG.warn("Mirror {} waits for an answer: {} See system.mirrors", mirror.target().name(), question.text());
        }
    }

    /**
     * Runs the statements that adapt the copy of a source table as a stored plan says (step 4). It deletes the rows that the plan names. If
     * columns change, it then detaches the view, changes the tables, and attaches the view again. It can be repeated after a crash.
     */
    private void carryOut(TablePlan plan, MirrorSettings now) {
        Supplier<PlanStatements> statements = () -> new PlanStatements(mirror, plan, now.history().key());
        if (!plan.deletion().isEmpty()) {
            mirror.requireUnfiltered(node.asDefinerOf(mirror.view()).author());
            run(statements.get().deletion(), now);
        }
        if (!plan.columns().isEmpty()) {
            if (!statements.get().hasColumns() && statements.get().needsCopy()) {
                // If copying the table would miss rows, fail before the view is detached, while the user can still replace the view.
                rows().requireAll();
            }
            String view = SqlText.name(mirror.view().name());
            if (!mirror.view().isDetached()) {
                statements.get().prepareView().ifPresent(step -> run(step, now));
                run(new WhileUnchanged("DETACH TABLE " + view), now);
            }
            changeTable(statements, now);
            run(statements.get().alterQueue(), now);
            run(new WhileUnchanged("ATTACH TABLE " + view), now);
            statements.get().alterView().ifPresent(step -> run(step, now));
        }
        LOG.info("Mirror {} has followed its source: {}", mirror.target().name(), now.state().log().getLast().text());
    }

    private void changeTable(Supplier<PlanStatements> statements, MirrorSettings now) {
        if (!statements.get().hasColumns()) {
            node.tables().catchUp(mirror.local());
            if (statements.get().needsCopy()) {
                replaceByCopy(statements.get(), now);
            } else {
                statements.get().rounding().ifPresent(step -> run(step, now));
                run(statements.get().alterTable(), now);
            }
        }
        statements.get().rebuild().forEach(step -> run(step, now));
        // After EXCHANGE TABLES has swapped the table with its copy, the old table keeps the name of the copy until the Distributed table
        // has the new sharding key. So that name tells, also after a crash, whether the rows were copied.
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

    /**
     * Runs one statement that changes a mirror (a copy of a source table), as the definer of the mirror's view, and then reads the
     * definitions of the mirror's tables again. A DDL statement is refused unless {@link MirrorStep#isAllowedAfter} allows it, which keeps
     * a node from acting on definitions that another node has changed.
     *
     * @param expected the settings that the Kafka table must have afterwards
     * @throws RetriableException if the Kafka table was replaced or has other settings, because another statement has changed the mirror
     */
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
