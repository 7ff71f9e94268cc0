package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlSnapshot;
import io.millrace.coordination.ddl.DdlSnapshots;
import io.millrace.coordination.failure.CorruptionException;
import java.util.Optional;

/**
 * The catalog that a node starts with, from which it follows the log: what it has stored, or else the snapshot that stands for the
 * beginning of the log. Called after the node has raised its fence; so the log is not truncated past the snapshot that it finds.
 */
public final class FirstCatalog {
    private FirstCatalog() {}

    /**
     * Stored when it returns, unless nothing was ever applied.
     *
     * @throws io.millrace.coordination.failure.RetriableException ZooKeeper does not answer now
     * @throws CorruptionException                                 what is stored is older than the log, and cannot be made up for
     */
    public static Catalog load(CatalogStore store, DdlLog log, DdlSnapshots snapshots, DdlProgress progress) {
        Optional<Catalog> stored = store.load();
        if (stored.isPresent()) {
            log.requireKept(stored.get().ddlIndex());
            if (stored.get().formatLevel() >= Catalog.COMPLETE) {
                return stored.get();
            }
        } else if (progress.isPublished()) {
            // The data directory was emptied but for its id, so its reported progress is no longer true.
            progress.publish(DdlLog.START);
        }
        Optional<DdlSnapshot> snapshot = snapshots.read();
        if (snapshot.isEmpty()) {
            return MissedStatements.load(store, log);
        }
        Catalog first = stored.map(catalog -> ofReturned(catalog, progress))
                .orElseGet(() -> CatalogSnapshot.catalog(snapshot.get()));
        store.save(first);
        return first;
    }

    /**
     * A snapshot exists only after all nodes had caught up on skipped statements. So a node of that time that was downgraded to the first
     * release has missed nothing: it stops before statements that it does not understand.
     */
    private static Catalog ofReturned(Catalog stored, DdlProgress progress) {
        if (!progress.isPublished()) {
            throw new CorruptionException("the catalog was written by the first release, which may have missed"
                    + " statements, and the DDL log has been truncated: start this node with an empty"
                    + " data directory, so that it copies everything from the other nodes");
        }
        return stored.asComplete();
    }
}
