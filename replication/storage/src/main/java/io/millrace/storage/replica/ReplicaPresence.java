package io.millrace.storage.replica;

import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.replica.ReplicaOwner;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Watch;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a running replica holds in ZooKeeper: its liveness znode and its watch on the log. Owned by the replica's thread. */
final class ReplicaPresence {
    private final ReplicaSpec spec;
    private final ReplicaContext context;
    private final ReplicaRegistry registry;
    private final TableLog log;
    private @Nullable Hold alive;
    private @Nullable Watch watch;

    ReplicaPresence(ReplicaSpec spec, ReplicaContext context, ReplicaRegistry registry, TableLog log) {
        this.spec = spec;
        this.context = context;
        this.registry = registry;
        this.log = log;
    }

    /**
     * Creates the table if needed, and registers the replica. Returns what it has published, or nothing if the path belongs to
     * another table.
     *
     * @param hasApplied whether this replica has applied entries of the log. It then never creates the table, which may have been dropped
     *     a moment ago, because an empty log would use their indexes again
     */
    Optional<ReplicaState> enter(boolean hasApplied, Runnable onLogChange) {
        if (!(hasApplied ? findTable() : createTable())) {
            return Optional.empty();
        }
        ReplicaState published = registry.register(spec.replica(), context.fence().node());
        // An earlier try may have come as far as this.
        if (alive == null) {
            alive = registry.showAlive(context.ephemerals(), spec.replica(),
                    new ReplicaOwner(context.fence().node(), context.fence().installationId(),
                            context.fence().instanceId()));
        }
        if (watch == null) {
            watch = log.watch(onLogChange);
        }
        return Optional.of(published);
    }

    private boolean createTable() {
        return new Tables(context.znodes()).create(spec.path(), spec.tableId().toString(),
                new TableSchema(spec.layout().schemaVersion(), spec.schemaText()));
    }

    private boolean findTable() {
        return new Tables(context.znodes()).head(spec.path())
                .orElseThrow(() -> new RetriableException("the table at " + spec.path() + " was dropped just now"))
                .value()
                .incarnation()
                .equals(spec.tableId().toString());
    }

    void leave() {
        if (watch != null) {
            watch.close();
        }
        if (alive != null) {
            alive.close();
        }
    }
}
