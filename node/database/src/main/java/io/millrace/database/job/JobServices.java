package io.millrace.database.job;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;

/** What the jobs of one node share. */
record JobServices(LiveTables tables, CurrentCatalog catalog, QueryResources resources, JobZnodes znodes) {
    StorageServices storage() {
        return tables.services().storage();
    }

    ReplicaContext node() {
        return storage().context();
    }

    Deadline deadline(Duration time) {
        return Deadline.after(storage().ticker(), time);
    }

    void reach(String failpoint) {
        node().failpoints().reach(failpoint);
    }
}
