package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.string.StringType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs the two commands for mirrors, which are copies of source tables. SYSTEM ANSWER MIRROR answers a mirror's question about a schema
 * change, such as whether a column was renamed. SYSTEM PRUNE MIRROR deletes the rows that the last snapshot of the source lacks.
 * Thread-safe.
 */
public record MirrorCommands(Mirrors mirrors) implements StatementTask<Statement.SystemCommand> {
    public static final Set<SystemAction> ACTIONS = Set.of(SystemAction.ANSWER_MIRROR, SystemAction.PRUNE_MIRROR);
    /**
     * How long SYSTEM ANSWER MIRROR or SYSTEM PRUNE MIRROR waits for the mirror to change its tables. A REBUILD TABLE may take longer, and
     * continues after the statement has returned.
     */
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final int MOST_TRIES = 5;

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        boolean isAnswer = command.action() == SystemAction.ANSWER_MIRROR;
        String given = command.argument();
        QualifiedName written = command.target();
        if (written == null || isAnswer == (given == null) || !command.modifiers().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Write " + command.title() + " table" + (isAnswer ? " 'answer'" : "")
                            + ", as system.mirrors shows it");
        }
        MirrorNode node = mirrors.node();
        for (int tries = 1;; tries++) {
            Catalog catalog = node.catalog().get();
            MirrorTables mirror = MirrorTables.ofTarget(catalog.require(call.fullName(written)), catalog);
            MirrorSettings now = MirrorSettings.of(mirror);
            MirrorSettings next = given != null ? answered(now, given, mirror, call.context().principal())
                    : pruned(now.with(now.state().afterGaps(node.gapsOf(mirror.queue()).offsetCount())), mirror,
                            node.context().clock().millis());
            try {
                new Follower(node, mirror).store(next);
            } catch (RetriableException _) {
                // The ALTER has stored the settings. The exception says that they have changed again since, which is only because a node has
                // begun to act on them.
            } catch (UserException e) {
                // A mirror that only has doubts goes on, and may have stored something meanwhile. Any other answer was meant for the old state.
                if (e.code() == ErrorCode.ABORTED && tries < MOST_TRIES && given != null
                        && now.state().question() == null && now.state().plan() == null) {
                    continue;
                }
                throw e;
            }
            await(mirror, node, call.context());
            return call.done();
        }
    }

    private static MirrorSettings answered(MirrorSettings now, String given, MirrorTables mirror, Principal author) {
        TablePlan plan = now.state().plan();
        List<Answer> unasked = Doubts.possible(now.history().noted());
        Question question = (plan != null ? plan.otherTypes(mirror)
                : Optional.ofNullable(now.state().question())
                        .or(() -> Optional.of(new Question("", unasked)).filter(_ -> !unasked.isEmpty())))
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Mirror " + mirror.target().name() + " has no question"));
        Answer answer = question.find(given)
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        SqlText.string(given) + " is none of the answers "
                                + question.answers()
                                        .stream()
                                        .map(each -> SqlText.string(each.text()))
                                        .collect(Collectors.joining(", "))));
        if (answer.kind() == Answer.Kind.DELETE_ROWS) {
            author.require(new Need(Privilege.ALTER_DELETE,
                    GrantTarget.table(mirror.target().database(), mirror.target().name().name())));
        }
        if (plan != null && new PlanStatements(mirror, plan, now.history().key()).hasColumns()
                && !now.history().key().contains(answer.column())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Column " + answer.column() + " has been converted already");
        }
        if (plan != null) {
            return replanned(now, plan, answer);
        }
        return now.state().question() != null ? now.with(now.state().answered(answer)) : unasked(now, answer, mirror);
    }

    private static MirrorSettings replanned(MirrorSettings now, TablePlan plan, Answer answer) {
        if (answer.kind() == Answer.Kind.RETYPE) {
            return now.with(now.state().withPlan(plan.with(answer)));
        }
        TablePlan.PlannedColumn column = plan.column(answer.column()).orElseThrow();
        DataType type = now.history()
                .layout()
                .column(column.name())
                .map(sent -> MirrorTypes.known(sent.parsedType()))
                .orElse(StringType.STRING);
        return new MirrorSettings(now.history().withoutValuesOf(column.origin()),
                now.state()
                        .withPlan(plan.dropping(column.name(), type))
                        .logging(now.state().log().getLast().timeMs(),
                                "Dropped the values of " + column.name() + " instead"))
                .noting(notes -> Doubts.afterChange(notes, List.of(answer), now.history().layout(), List.of()));
    }

    /** Applies an answer of {@link Doubts#possible}, for which no message waits. */
    static MirrorSettings unasked(MirrorSettings now, Answer answer, MirrorTables mirror) {
        if (answer.kind() != Answer.Kind.DROP) {
            return now.noting(notes -> answer.kind() == Answer.Kind.ONE_TABLE ? notes.asOneTable()
                    : notes.withoutDoubts(_ -> true));
        }
        SourceLayout layout = now.history().layout();
        SourceLayout without = new SourceLayout(
                layout.columns().stream().filter(column -> !column.name().equals(answer.column())).toList(),
                layout.key(), layout.isDeclared(), layout.isFlat());
        ChangePlanner planner = ChangePlanner.of(mirror, now.history().changes().getLast().at());
        return new ChangePlanner(now.with(now.state().answered(answer)), planner.columns(), planner.at())
                .after(new SourceEvent.NewLayout(without, Map.of()), Set.of());
    }

    private static MirrorSettings pruned(MirrorSettings now, MirrorTables mirror, long nowMs) {
        if (now.state().missingRows() == 0 || now.state().plan() != null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Mirror " + mirror.target().name()
                    + (now.state().plan() != null ? " is changing its table. Try again later"
                            : " has no rows that a complete snapshot lacks"));
        }
        return now.pruned(nowMs);
    }

    /**
     * Waits until the mirror has changed its tables or asks another question, at most for {@link #WAIT}. The client gets a notice if the
     * change is unfinished or another question is open.
     */
    private void await(MirrorTables mirror, MirrorNode node, QueryContext context) {
        String id = mirror.queue().uuid().toString();
        Supplier<Optional<Mirrors.Problem>> problem = () -> mirrors.problems()
                .stream()
                .filter(each -> each.table().equals(id))
                .findFirst();
        Supplier<MirrorState> state = () -> node.catalog()
                .get()
                .byUuid(mirror.queue().uuid())
                .map(MirrorState::of)
                .orElse(MirrorState.NEW);
        if (!Retry.every(Duration.ofMillis(20)).await(Deadline.after(node.context().ticker(), WAIT), () -> {
            MirrorState now = state.get();
            return now.question() != null || (now.plan() == null && now.answers().isEmpty());
        }, context::checkRunning)) {
            context.notice(
                    "The table is still being changed" + problem.get().map(_ -> ", and has met an error").orElse("")
                            + ". See system.mirrors");
        } else if (state.get().question() != null) {
            context.notice("The mirror has another question. See system.mirrors");
        }
    }
}
