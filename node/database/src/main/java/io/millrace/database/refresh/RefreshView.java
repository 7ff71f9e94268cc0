package io.millrace.database.refresh;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.system.RefreshStatus;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A view with its state and those of its dependencies, as read at one time. */
record RefreshView(TableEntry entry, RefreshZnode znode, Versioned<RefreshState> stored, RefreshSchedule schedule,
        Set<String> paths) {
    RefreshView {
        paths = Set.copyOf(paths);
    }

    /**
     * Creates the state of a new view.
     *
     * @throws RetriableException it cannot be read now
     */
    static RefreshView read(TableEntry entry, Catalog catalog, RefreshServices shared) {
        RefreshClause clause = entry.refresh().orElseThrow();
        RefreshZnode own = RefreshZnode.of(entry, catalog, shared.storage());
        Optional<Versioned<RefreshState>> stored = own.read();
        Set<String> paths = new HashSet<>(Set.of(own.path()));
        List<RefreshSchedule.Dependency> dependencies = new ArrayList<>();
        for (QualifiedName name : clause.dependencies()) {
            catalog.attached(name).filter(other -> other.refresh().isPresent()).ifPresent(other -> {
                RefreshZnode znode = RefreshZnode.of(other, catalog, shared.storage());
                paths.add(znode.path());
                dependencies.add(new RefreshSchedule.Dependency(other.uuid().toString(), other.refresh().orElseThrow(),
                        znode.read().map(found -> found.value().success()).orElse(new RefreshState.Success(0, 0, 0))));
            });
        }
        RefreshSchedule schedule = new RefreshSchedule(clause, entry.uuid().getLeastSignificantBits(), dependencies);
        if (stored.isEmpty()) {
            own.create(schedule.first(shared.node().fence().instanceId(), shared.nowMs()));
            stored = own.read();
        }
        return new RefreshView(entry, own, stored.orElseThrow(() -> new RetriableException(own.path() + " is gone")),
                schedule, paths);
    }

    RefreshState state() {
        return stored.value();
    }

    boolean isDue(long nowMs) {
        return schedule.isDue(state(), nowMs);
    }

    /** Compare and set. */
    boolean write(RefreshState next) {
        return znode.replace(stored, next);
    }

    RefreshStatus status(RefreshServices shared, boolean isStoppedHere, RefreshStatus.Counts counts) {
        RefreshState state = state();
        RefreshState.Attempt attempt = state.attempt();
        long dueMs = schedule.dueMs(state);
        boolean isWaiting = schedule.isBlocked(state) && (!schedule.clause().isEvery() || dueMs <= shared.nowMs());
        RefreshStatus.Phase phase;
        if (attempt.isRunning()) {
            phase = attempt.node().equals(shared.storage().nodeName()) ? RefreshStatus.Phase.RUNNING
                    : RefreshStatus.Phase.ELSEWHERE;
        } else if (isStoppedHere || state.isStopped()) {
            phase = RefreshStatus.Phase.DISABLED;
        } else if (schedule.lacksDependencies()) {
            phase = RefreshStatus.Phase.MISSING;
        } else {
            phase = isWaiting ? RefreshStatus.Phase.WAITING : RefreshStatus.Phase.SCHEDULED;
        }
        return new RefreshStatus(entry, phase, state.success().startMs(), state.success().endMs(), attempt.atMs(),
                attempt.node(), isWaiting ? 0 : dueMs, attempt.error(), state.slots().failures(), counts,
                state.round());
    }
}
