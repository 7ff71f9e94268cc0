package io.millrace.database.system;

import io.millrace.coordination.zookeeper.ZooKeeperInspector;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.storage.mergescheduler.MergeHistory;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.sweep.Sweeps;
import io.millrace.storage.table.VisiblePart;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * What the system tables about parts and ZooKeeper read.
 *
 * @param contexts the server's, in which partition keys are computed
 */
public record StorageFacts(PartStore store, MergeHistory merges, Sweeps sweeps, ZooKeeperInspector zooKeeper,
        Supplier<QueryContext> contexts) {
    ColdDisk coldDisk(String name) {
        return store.coldParts().disk(name);
    }

    /** The URL of a cold disk, ending with a slash; empty if this node lacks the disk. */
    String locationOf(String coldDisk, NodeFacts node) {
        return node.tiers().policies().coldDisks().contains(coldDisk) ? coldDisk(coldDisk).objects().location() + "/"
                : "";
    }

    /** The file of a part, or the URL of its object. */
    String pathOf(VisiblePart part, NodeFacts node) {
        return part.fact()
                .cold()
                .map(place -> locationOf(place.disk(), node) + place.key(part.fact().partId()))
                .orElseGet(() -> part.stored().file().map(Path::toString).orElse(""));
    }

    LooseFiles files() {
        return store.looseFiles().orElseThrow();
    }
}
