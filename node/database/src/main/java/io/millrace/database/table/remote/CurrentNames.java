package io.millrace.database.table.remote;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.TableDefinition;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells one query whether a table's name has gone to another table, by a statement that this node had not applied when the query began.
 * REBUILD, EXCHANGE and CREATE OR REPLACE do that. The former table then lacks the newest rows, however well its replica follows its log.
 * Thread-safe.
 */
public final class CurrentNames {
    private final LoggedCatalog logged;
    private final Supplier<Catalog> catalog;
    /** As the node had applied it when the query began. */
    private final Catalog applied;
    private volatile @Nullable Catalog confirmed;

    CurrentNames(LoggedCatalog logged, Supplier<Catalog> catalog) {
        this.logged = logged;
        this.catalog = catalog;
        this.applied = catalog.get();
    }

    /**
     * The first call goes through ZooKeeper's leader. So the reads that follow it see all that was written before the query began, even if
     * this node's ZooKeeper server lags.
     *
     * @throws RetriableException the DDL log cannot be read now
     */
    public boolean isReplaced(TableDefinition table) {
        Catalog latest = confirmed;
        if (latest == null) {
            latest = logged.confirmed(applied).catalog();
            confirmed = latest;
        }
        return isReplaced(new QualifiedName(table.database(), table.name()), table.uuid(), applied, latest,
                catalog.get());
    }

    /**
     * Decides it from three catalogs.
     *
     * @param applied as the node had applied it when the query began
     * @param latest with all statements that were logged before the query began
     * @param now as the node has applied it by now
     */
    static boolean isReplaced(QualifiedName name, UUID table, Catalog applied, Catalog latest, Catalog now) {
        if (latest.attached(name).isEmpty() || namesIt(latest, name, table)) {
            return false;
        }
        if (applied.byUuid(table).isPresent()) {
            return namesIt(applied, name, table);
        }
        // The node has learnt of the table since the query began. It is replaced, unless it is even newer than the confirmed catalog.
        return now.ddlIndex() <= latest.ddlIndex() || !namesIt(now, name, table);
    }

    private static boolean namesIt(Catalog catalog, QualifiedName name, UUID table) {
        return catalog.attached(name).filter(known -> known.uuid().equals(table)).isPresent();
    }
}
