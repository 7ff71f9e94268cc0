package io.millrace.folders.statement;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.applied.SqlSender;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.plan.Folder;
import io.millrace.folders.plan.Plan;
import io.millrace.folders.plan.Remark;
import io.millrace.folders.plan.Step;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Runs SYSTEM APPLY FOLDER (steps 2 to 5 in {@code package-info}). It answers after some steps, so that the client can show progress, and
 * the client sends it again until the answer has the row {@code end}. Thread-safe.
 */
public final class ApplyFolder implements StatementTask<Statement.SystemCommand> {
    private static final Duration LEAST_TURN = Duration.ofMillis(500);
    /** A turn lasts this many times as long as its plan took, so that planning stays a small part of the work with any number of objects. */
    private static final int TURN_PER_PLAN = 8;
    private static final Duration LEASE_WAIT = Duration.ofSeconds(2);

    private final FolderNode node;
    /** The folders that a statement of this node is applying. A node can contend for a lease only once. */
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    public ApplyFolder(FolderNode node) {
        this.node = node;
    }

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        FolderRequest request = FolderRequest.of(call.context());
        String name = request.folder().name();
        StorageServices storage = node.logged().storage();
        PlanRows answer = new PlanRows();
        boolean hasRun = false;
        if (running.add(name)) {
            // step 2
            try (Hold lease = new Leases(storage.context().znodes(), storage.context().ephemerals())
                    .contend("folder-" + name, storage.nodeName())) {
                hasRun = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(100))
                        .await(Deadline.after(storage.ticker(), LEASE_WAIT), lease::isHeld,
                                call.context()::checkRunning);
                if (hasRun) {
                    runTurn(request, call, lease, answer);
                }
            } catch (RetriableException e) {
                throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                        "The folder cannot be applied now. Send the statement again. Cause: " + e.getMessage(), e);
            } finally {
                running.remove(name);
            }
        }
        if (!hasRun) {
            answer.add("busy", "",
                    storage.context().ephemerals().isResigned() ? "This node is drained, and applies no folder."
                            : "Another apply of this folder is running.");
        }
        return call.rows(answer.block());
    }

    private void runTurn(FolderRequest request, StatementCall call, Hold lease, PlanRows answer) {
        QueryContext context = call.context();
        long startNs = context.elapsedNs();
        FolderNode.Made made = node.plan(request.folder(), context);
        long endNs = context.elapsedNs()
                + Math.max(LEAST_TURN.toNanos(), TURN_PER_PLAN * (context.elapsedNs() - startNs));
        Plan plan = made.plan();
        answer.addRemarks(plan);
        boolean isApproved = plan.steps()
                .stream()
                .allMatch(planned -> request.approved().contains(planned.step().id()));
        int doneCount = 0;
        if (plan.mayRun() && isApproved) {
            Map<ObjectName, Applied> stored = new HashMap<>(made.stored());
            reach(FolderFailpoints.BEFORE_NOTING);
            node.applied().write(plan.during()); // step 3
            stored.putAll(plan.during());
            // A long step has a turn of its own, so the client can say what it is waiting for.
            for (Plan.Planned planned : plan.steps()) {
                boolean isOver = doneCount > 0
                        && (context.elapsedNs() > endNs || (planned.step().isLong() && hasRows(planned.step(), made)));
                if (isOver || !lease.isHeld() || !take(planned, request.folder(), call, stored, answer)) {
                    break;
                }
                doneCount++;
            }
            if (plan.steps().isEmpty()) {
                end(plan, answer);
            }
        }
        plan.steps()
                .stream()
                .skip(doneCount)
                .map(Plan.Planned::step)
                .forEach(step -> answer.add("step", step, step.table().flatMap(made.rows()::shownSizeOf)));
    }

    private static boolean hasRows(Step step, FolderNode.Made made) {
        return step.table()
                .filter(table -> made.rows()
                        .sizeOf(table)
                        .map(size -> size.rowCount() > 0)
                        .orElse(made.rows().exists(table)))
                .isPresent();
    }

    /** Step 4. Returns false if another statement has changed the step's object since the plan. */
    private boolean take(Plan.Planned planned, Folder folder, StatementCall call, Map<ObjectName, Applied> stored,
            PlanRows answer) {
        Step step = planned.step();
        QueryContext context = call.context();
        context.checkRunning();
        reach(FolderFailpoints.BEFORE_STEP);
        Predicate<Catalog> isAsPlanned = catalog -> Definition.of(step.object(), catalog)
                .map(Definition::statement)
                .equals(planned.before().map(Definition::statement));
        if (!isAsPlanned.test(node.newestCatalog(context))) {
            return false;
        }
        AtomicBoolean isOvertaken = new AtomicBoolean();
        DdlGuard guard = new DdlGuard((before, change) -> {
            if (!isAsPlanned.test(before)) {
                isOvertaken.set(true);
                throw new UserException(ErrorCode.ABORTED,
                        step.object() + " was changed by another statement meanwhile");
            }
        }, _ -> true);
        SettingValues settings = chosenSettings(context).with(step.settings());
        List<String> notices = new ArrayList<>();
        try {
            new SqlSender(node.statements().get(), context.principal(), databaseOf(folder), settings)
                    .run(SqlText.format(step.statement()), guard, notices::add);
        } catch (UserException e) {
            if (!isOvertaken.get()) {
                answer.add("failed", step.object().toString(), e.describe() + adviceFor(step, e));
            }
            return false;
        }
        reach(FolderFailpoints.AFTER_STEP);
        Applied applied = stored.get(step.object());
        if (applied != null && !planned.settles().isEmpty()) {
            Applied settled = planned.settles().stream().reduce(applied, Applied::without, (_, last) -> last);
            node.applied().write(Map.of(step.object(), settled));
            stored.put(step.object(), settled);
        }
        answer.add("done", step, Optional.empty());
        notices.forEach(notice -> answer.add("notice", step.object().toString(), notice));
        return true;
    }

    /** Returns the settings that the caller has chosen beyond the profile. A step must not end before its job has, whatever they say. */
    private static SettingValues chosenSettings(QueryContext context) {
        Map<String, String> usual = context.profile().values().texts();
        Map<String, String> chosen = context.settings().texts();
        SettingValues own = context.settings().without(name -> Objects.equals(usual.get(name), chosen.get(name)));
        return context.settings().get(QuerySettings.WAIT_FOR_JOB) ? own : own.with(QuerySettings.WAIT_FOR_JOB, "1");
    }

    /** A job's error names a setting, which a folder gives in another way. */
    private static String adviceFor(Step step, UserException error) {
        if (step.statement() instanceof JobStatement && error.code() == ErrorCode.INCORRECT_DATA) {
            return " If other totals are what you want, write '-- compare: no' before the statement of " + step.object()
                    + ".";
        }
        return step.statement() instanceof DdlStatement.CreateMaterializedView view && view.populate()
                && error.code() == ErrorCode.BAD_ARGUMENTS
                        ? " If the target has rows, write '-- history: add' or '-- history: keep' before the view."
                        : "";
    }

    /** The steps name their databases. The session's must exist, and the folder's may be one that a step is going to create. */
    private String databaseOf(Folder folder) {
        return node.currentCatalog().applied().get().database(folder.database()).isPresent() ? folder.database()
                : Catalog.DEFAULT_DATABASE;
    }

    /** Step 5. */
    private void end(Plan plan, PlanRows answer) {
        if (plan.remarks().stream().noneMatch(remark -> remark.kind() == Remark.Kind.MIRROR)) {
            reach(FolderFailpoints.BEFORE_ENDING);
            node.applied().write(plan.after());
            node.applied().delete(plan.gone());
            reach(FolderFailpoints.AFTER_ENDING);
            answer.add("end", "", "");
        }
    }

    private void reach(String failpoint) {
        node.logged().storage().context().failpoints().reach(failpoint);
    }
}
