package io.millrace.database.table.remote;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.TableDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Tells one query whether a table's name has gone to another table, by a statement that this node had not applied when the query began.
 * REBUILD, EXCHANGE and CREATE OR REPLACE do that. The former table then lacks the newest rows, however well its replica follows its log.
 * Thread-safe.
 */
public final class CurrentNames {
    private final LoggedCatalog logged;
    private final Catalog applied;
    private volatile @Nullable Catalog confirmed;

    CurrentNames(LoggedCatalog logged, Catalog applied) {
        this.logged = logged;
        this.applied = applied;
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
        QualifiedName name = new QualifiedName(table.database(), table.name());
        return applied.attached(name).filter(known -> known.uuid().equals(table.uuid())).isPresent()
                && latest.attached(name).filter(successor -> !successor.uuid().equals(table.uuid())).isPresent();
    }
}
