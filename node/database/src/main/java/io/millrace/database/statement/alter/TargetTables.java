package io.millrace.database.statement.alter;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.TablePlacements;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mutation.SharedValues;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableOpener;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the table whose rows or parts a statement changes. Any thread.
 *
 * @param order present for the tasks of one ON CLUSTER statement; they belong to its thread
 */
public record TargetTables(LiveTables tables, StorageServices storage, CurrentCatalog catalog,
        Optional<SharedValues> order) {
    /** The timeout of each wait: for ZooKeeper, other replicas, running merges and missing parts. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(50);

    public TargetTables(LiveTables tables, StorageServices storage, CurrentCatalog catalog) {
        this(tables, storage, catalog, Optional.empty());
    }

    Merges merges() {
        return storage.merging().merges();
    }

    Ticker ticker() {
        return storage.ticker();
    }

    TargetTables inOrder(SharedValues values) {
        return new TargetTables(tables, storage, catalog, Optional.of(values));
    }

    /** The catalog as far as this node has applied the DDL log. */
    Catalog appliedCatalog() {
        return catalog.applied().get();
    }

    /** In a catalog that lags behind a RENAME, the name could mean another table. */
    Catalog currentCatalog(QualifiedName name, QueryContext context) {
        if (SystemTables.DATABASE.equals(name.database()) && !DeadLetterTables.includes(name)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Deleting rows of " + name + " is not supported");
        }
        if (order.isPresent()) {
            return appliedCatalog(); // later DDL waits for the ON CLUSTER statement
        }
        return Retry.every(POLL)
                .call(Deadline.after(ticker(), CATALOG_TIMEOUT), List.of(RetriableException.class), () -> {
                    context.checkRunning();
                    return catalog.require();
                }, (last, _) -> new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                        "Nothing was changed; the statement may be sent again. Cause: " + last.getMessage(), last));
    }

    /** The table itself, or the hidden table of a materialized view. */
    static TableEntry storing(TableEntry entry, Catalog catalog) {
        return entry.innerTable().map(catalog::require).orElse(entry);
    }

    /** The same, where a view with TO is an error. */
    static TableEntry ownRows(QualifiedName name, Catalog catalog) {
        TableEntry table = storing(catalog.require(name), catalog);
        table.target().ifPresent(target -> {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "Materialized view " + name + " writes to table " + target + ". Run the statement on that table");
        });
        return table;
    }

    /** @param find the entry of a name, which is asked only for a table that is no system table */
    MergeTreeSource mergeTree(QualifiedName name, Function<QualifiedName, TableEntry> find, String statement,
            QueryContext context) {
        if ((!SystemTables.DATABASE.equals(name.database()) || DeadLetterTables.includes(name))
                && new TableOpener(tables, context.principal()).find(find.apply(name).name())
                        .orElse(null) instanceof MergeTreeSource table) {
            return table;
        }
        throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                statement + " is not supported for " + name + ": it is not a MergeTree table");
    }

    /** Empty unless it is an open MergeTree table. */
    Optional<MergeTreeSource> findSource(TableEntry table) {
        return tables.find(table.uuid()).map(rows -> rows instanceof MergeTreeSource source ? source : null);
    }

    MergeTreeSource sourceOf(TableEntry table) {
        return findSource(table).orElseThrow(() -> withoutParts(table));
    }

    TablePlacements placements() {
        return new TablePlacements(storage, appliedCatalog());
    }

    TableMerges mergesOf(TableEntry table) {
        return merges().find(table.uuid()).orElseThrow(() -> withoutParts(table));
    }

    private UserException withoutParts(TableEntry table) {
        return tables.reason(table)
                .map(reason -> new UserException(ErrorCode.UNKNOWN_TABLE, reason))
                .orElseGet(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "Table " + table.name() + " has no parts: its engine is " + table.engineName()));
    }

    void awaitReplicas(TableEntry table, boolean withParts, long sync) {
        if (sync >= 2) {
            mergesOf(table).drops().awaitReplicas(withParts, TIMEOUT);
        }
    }

    static long alterSync(QueryContext context) {
        SettingValues settings = context.settings();
        return settings.get(settings.isSet(QuerySettings.ALTER_SYNC) ? QuerySettings.ALTER_SYNC
                : QuerySettings.REPLICATION_ALTER_PARTITIONS_SYNC);
    }
}
