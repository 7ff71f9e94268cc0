package io.millrace.database.system;

import io.millrace.coordination.zookeeper.ZooKeeperInspector;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.background.MergeHistory;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.storage.store.PartStore;
import java.util.function.Supplier;

/**
 * What the system tables about parts and ZooKeeper read.
 *
 * @param contexts the server's, in which partition keys are computed
 */
public record StorageFacts(PartStore store, MergeHistory merges, ZooKeeperInspector zooKeeper,
        Supplier<QueryContext> contexts) {
    LooseFiles files() {
        return store.looseFiles().orElseThrow();
    }
}
