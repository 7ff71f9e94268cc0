package io.millrace.database.refresh;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.database.statement.StatementTask;
import io.millrace.ingest.consume.Hindrance;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The SYSTEM statements for refreshable views. Any thread. */
public final class RefreshCommands {
    private static final Pattern COMMAND = Pattern
            .compile("(STOP|START|PAUSE|CANCEL|REFRESH|WAIT)(| VIEW| VIEWS| REPLICATED VIEW| ALL BACKGROUND)");
    /** ClickHouse accepts these commands for any name. */
    private static final Set<String> LENIENT = Set.of("STOP VIEW", "START VIEW", "PAUSE VIEW");
    /** A refresh may take hours. {@code max_execution_time} and KILL QUERY end the wait sooner. */
    private static final Duration LONGEST_WAIT = Duration.ofDays(1);

    private final RefreshServices shared;
    private final Supplier<List<RefreshTask>> tasks;

    RefreshCommands(RefreshServices shared, Supplier<List<RefreshTask>> tasks) {
        this.shared = shared;
        this.tasks = tasks;
    }

    /** The commands that may mean a view. */
    public static Set<SystemAction> actions() {
        return Stream.of(SystemAction.values())
                .filter(action -> COMMAND.matcher(action.words()).matches())
                .collect(Collectors.toSet());
    }

    /** @param others gets a command that does not concern views, or not only views */
    public StatementTask<Statement.SystemCommand> task(StatementTask<Statement.SystemCommand> others) {
        return (command, call) -> run(command, call.context()) ? call.done() : others.run(command, call);
    }

    /** Applies the command to views. Returns false if it does not concern views, or not only views. */
    boolean run(Statement.SystemCommand command, QueryContext context) {
        Matcher words = COMMAND.matcher(command.action().words());
        if (!words.matches()) {
            return false;
        }
        String object = words.group(2).strip();
        boolean isForViews = object.contains("VIEW");
        QualifiedName name = command.target() == null ? null : command.target().inDatabase(context.currentDatabase());
        boolean isForAll = object.equals("VIEWS") || object.equals("ALL BACKGROUND");
        if (isForAll != (name == null) || command.argument() != null
                || !command.modifiers().isEmpty()) {
            if (isForViews) {
                throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error: " + command.title()
                        + (isForAll ? " takes nothing more" : " takes the name of a view and nothing else"));
            }
            return false;
        }
        List<RefreshTask> chosen = tasks.get()
                .stream()
                .filter(task -> isForAll || task.entry().name().equals(name))
                .toList();
        if (chosen.isEmpty() && isForViews && !isForAll && !LENIENT.contains(command.action().words())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Refreshable view " + name + " does not exist");
        }
        for (RefreshTask task : chosen) {
            if (object.equals("REPLICATED VIEW")) {
                setStoppedEverywhere(task, words.group(1).equals("STOP"), context);
            } else {
                give(task, words.group(1), context);
            }
        }
        return isForViews || (!isForAll && !chosen.isEmpty());
    }

    private void give(RefreshTask task, String verb, QueryContext context) {
        switch (verb) {
            case "START" -> task.setStopped(false);
            case "PAUSE" -> task.setStopped(true);
            case "STOP" -> {
                task.setStopped(true);
                task.cancel(false);
                until(task, context, () -> !task.isBusy() || !task.isStopped());
            }
            case "CANCEL" -> task.cancel(true);
            case "REFRESH" -> task.request();
            case "WAIT" -> await(task, context);
            default -> throw new IllegalArgumentException(verb);
        }
    }

    private void setStoppedEverywhere(RefreshTask task, boolean isStopped, QueryContext context) {
        until(task, context, () -> {
            RefreshView view = task.read();
            if (view.znode().isOfNode()) {
                throw new UserException(ErrorCode.INCORRECT_QUERY, "Each node refreshes " + view.entry().name()
                        + " by itself. Send the statement without REPLICATED to each");
            }
            return view.state().isStopped() == isStopped
                    || view.write(view.state().ended(shared.nowMs(), RefreshTask.CANCELLED).stopped(isStopped));
        });
        if (isStopped) {
            task.cancel(false);
        }
    }

    /** Waits for the attempt that runs, is due or was asked for, and then for its rows. */
    private void await(RefreshTask task, QueryContext context) {
        long endedBefore = task.read().state().endedAttempts();
        BooleanSupplier isOver = task.entry().isIncremental() ? newRound(task) : () -> isOver(task, endedBefore);
        until(task, context, () -> !task.obstacle().isEmpty() || isOver.getAsBoolean());
        String error = task.obstacle().isEmpty() ? task.read().state().attempt().error() : task.obstacle();
        if (!error.isEmpty()) {
            Principal waiting = context.principal();
            throw new UserException(ErrorCode.REFRESH_FAILED,
                    waiting.seesErrorsOf(task.entry().database(), task.entry().name().name())
                            ? "Refresh failed: " + error
                            : "Refresh failed. " + waiting.withheldReason("view_refreshes"));
        }
        shared.tables().catchUp(shared.catalog().applied().get().require(task.entry().target().orElseThrow()));
    }

    /**
    * Asks for a round of an incremental view that begins after this call. The result tells whether such a round has been committed or has failed
    * for good, or the view is stopped. It asks again after a round that a crash or a concurrent change has ended.
    */
    private BooleanSupplier newRound(RefreshTask task) {
        ConfirmedRead.passThroughLeader(shared.node().znodes());
        RefreshState before = task.read().state();
        AtomicLong askedAt = new AtomicLong(-1);
        return () -> {
            RefreshState now = task.read().state();
            boolean isNew = now.endedAttempts() > before.attempt().number();
            if (task.isStopped() || now.isStopped()
                    || (isNew && (now.attempt().error().isEmpty() ? isComplete(task) : now.slots().failures() > 0))) {
                return true;
            }
            if (askedAt.getAndSet(now.endedAttempts()) != now.endedAttempts()
                    && !(now.attempt().isRunning() && now.attempt().number() > before.attempt().number())) {
                task.request();
            }
            return false;
        };
    }

    /**
     * Waits until an incremental view has all rows that its sources have now, for {@code wait_for_kafka}.
     *
     * @return why it has not; empty if it has
     */
    Optional<Hindrance> awaitRound(TableEntry view, Deadline deadline, QueryContext context) {
        RefreshTask task = tasks.get()
                .stream()
                .filter(each -> each.entry().uuid().equals(view.uuid()))
                .findFirst()
                .orElse(null);
        if (task == null) {
            return Optional.of(new Hindrance("is detached", true));
        }
        if (!Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(20))
                .await(deadline, newRound(task), context::checkRunning)) {
            return Optional.of(new Hindrance("has not finished its round", false));
        }
        RefreshState state = task.read().state();
        if (task.isStopped() || state.isStopped()) {
            return Optional.of(new Hindrance("is stopped", true));
        }
        return state.attempt().error().isEmpty() ? Optional.empty() : Optional.of(new Hindrance("fails", true));
    }

    /** The round may have run on another node, and this one must know which columns it has added. */
    private boolean isComplete(RefreshTask task) {
        try {
            var _ = shared.catalog().require();
        } catch (RetriableException lagging) {
            return false;
        }
        return !task.hasNewColumns();
    }

    private boolean isOver(RefreshTask task, long endedBefore) {
        boolean hasRequest = task.hasRequest(); // first: it is cleared after the state is written
        RefreshView view = task.read();
        RefreshState state = view.state();
        boolean isEnabled = !task.isStopped() && !state.isStopped();
        if ((hasRequest && isEnabled) || (task.isBusy() && !state.attempt().isRunning())) {
            return false;
        }
        return state.endedAttempts() > endedBefore
                || !(state.attempt().isRunning() || (isEnabled && view.isDue(shared.nowMs())));
    }

    private void until(RefreshTask task, QueryContext context, BooleanSupplier isDone) {
        Deadline deadline = Deadline.after(shared.node().ticker(), LONGEST_WAIT);
        Retry retry = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(100));
        while (!isDone.getAsBoolean()) {
            context.checkRunning();
            if (!retry.pause(deadline)) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                        "The refresh of " + task.entry().name() + " has not ended yet");
            }
            if (task.isClosed()) {
                throw new UserException(ErrorCode.ABORTED,
                        "View " + task.entry().name() + " was dropped or detached, or the node is stopping");
            }
        }
    }
}
