package io.millrace.incremental.feature;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.storage.replica.TableReplica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Takes the cursors of views that do not run out of the way of this node's merges. A cursor that is released too early costs a full computation,
 * and no row. The thread {@code view-cursors} owns this object.
 */
record CursorRelease(StorageServices storage, CurrentCatalog catalog,
        Supplier<List<RefreshStatus>> statuses) implements Loop.Step {

    static final Duration INTERVAL = Duration.ofSeconds(5);
    /** A view keeps its cursors for this long after its next round was due, so that a restart or a short outage costs no full computation. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Override
    public void run(Loop loop) {
        List<TableReplica> held = storage.replicas()
                .all()
                .stream()
                .filter(replica -> storage.merging()
                        .merges()
                        .find(replica.tableId())
                        .filter(merges -> !merges.viewCursors().isEmpty())
                        .isPresent())
                .toList();
        if (held.isEmpty()) {
            return;
        }
        // The heads come first, so that the catalog and the states are no older than any of their cursors.
        Map<TablePath, Versioned<LogHead>> heads = new TreeMap<>();
        held.forEach(replica -> new Tables(storage.context().znodes()).head(replica.path())
                .ifPresent(head -> heads.put(replica.path(), head)));
        Catalog current = catalog.require();
        long nowMs = storage.context().links().clock().millis();
        Map<String, RefreshStatus> views = statuses.get()
                .stream()
                .collect(Collectors.toMap(status -> status.view().uuid().toString(), status -> status));
        heads.forEach((log, head) -> release(log, head, head.value()
                .views()
                .stream()
                .filter(cursor -> current.byUuid(UUID.fromString(cursor.view()))
                        .filter(view -> !view.isDetached())
                        .isPresent())
                .map(cursor -> Optional.ofNullable(views.get(cursor.view()))
                        .filter(status -> !cursor.bounds().isEmpty() && !needs(status, log, nowMs))
                        .isPresent() ? cursor.brokenBy(ViewCursor.Cause.RELEASE)
                                : cursor)
                .toList()));
    }

    /** Whether the view is in a round, or can be expected to begin one from its bound in this log. */
    static boolean needs(RefreshStatus status, TablePath log, long nowMs) {
        RefreshClause clause = status.view().refresh().orElseThrow();
        long longestMs = (clause.period().maxSeconds() + clause.spread().maxSeconds()) * 1000 + PATIENCE.toMillis();
        return switch (status.phase()) {
            case RUNNING, ELSEWHERE, SCHEDULING -> true;
            case SCHEDULED, DISABLED, WAITING, MISSING ->
                status.round().bounds().containsKey(log.path())
                        && nowMs - Math.max(status.successEndMs(), status.round().asOfMs()) <= longestMs;
        };
    }

    private void release(TablePath log, Versioned<LogHead> head, List<ViewCursor> kept) {
        if (!kept.equals(head.value().views())) {
            try {
                storage.context().fence().writeOnce(LogHead.replace(log, head, head.value().withViews(kept)));
            } catch (ZnodeConflictException _) {
                // The head has changed, and the next step decides anew.
            }
        }
    }
}
