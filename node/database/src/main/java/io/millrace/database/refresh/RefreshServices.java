package io.millrace.database.refresh;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.storage.replica.ReplicaContext;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * What the refreshes of one node share.
 *
 * @param places one permit for each refresh that may run at a time
 */
record RefreshServices(LiveTables tables, TableServices services, CurrentCatalog catalog, QueryResources resources,
        Semaphore places, Counter successes, Counter failures, Supplier<Optional<IncrementalRounds>> rounds) {
    private static final int MAX_RUNNING = 8;

    static RefreshServices of(LiveTables tables, TableServices services, CurrentCatalog catalog,
            QueryResources resources, Meters meters, Supplier<Optional<IncrementalRounds>> rounds) {
        return new RefreshServices(tables, services, catalog, resources, new Semaphore(MAX_RUNNING),
                meters.counter("ClickHouseProfileEvents_RefreshableViewRefreshSuccess",
                        "Refreshes of views that this node has committed."),
                meters.counter("ClickHouseProfileEvents_RefreshableViewRefreshFailed",
                        "Attempts to refresh a view that failed on this node."),
                rounds);
    }

    ReplicaContext node() {
        return storage().context();
    }

    /** All nodes follow the stored times, so one clock that is ahead must not get into them. */
    long nowMs() {
        return node().links().clock().millis();
    }

    StorageServices storage() {
        return services.storage();
    }
}
