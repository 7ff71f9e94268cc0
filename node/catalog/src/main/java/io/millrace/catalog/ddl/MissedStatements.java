package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.LogReplay;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.IndexedStatement;
import java.util.List;

/** The first start of a release on the catalog of an older one; see {@link LogReplay}. */
final class MissedStatements {
    private static final int BATCH = 1000;

    private MissedStatements() {}

    /**
     * The stored catalog, with what the older release had passed over.
     *
     * @throws io.millrace.coordination.failure.RetriableException the log cannot be read now
     */
    static Catalog load(CatalogStore store, DdlLog log) {
        Catalog stored = store.load().orElse(Catalog.EMPTY);
        if (stored.formatLevel() >= Catalog.COMPLETE) {
            return stored;
        }
        LogReplay replay = new LogReplay();
        long next = DdlLog.START;
        while (next < stored.ddlIndex()) {
            List<IndexedStatement> statements = log.read(next, BATCH);
            for (IndexedStatement each : statements) {
                if (each.index() <= stored.ddlIndex()) {
                    replay.add(each.index(), each.statement().statement());
                }
                next = each.index();
            }
            if (statements.isEmpty()) {
                break; // another log than the one that was applied: nothing to learn from it
            }
        }
        Catalog result = replay.result(stored).at(stored.ddlIndex());
        store.save(result);
        return result;
    }
}
