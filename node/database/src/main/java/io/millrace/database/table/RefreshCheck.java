package io.millrace.database.table;

import io.millrace.catalog.deadletter.ViewErrorMode;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.settings.RefreshSettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;

/** The rules for the REFRESH clause of a view that is created or changed. */
final class RefreshCheck {
    private RefreshCheck() {}

    static void run(TableEntry view, Catalog after, Optional<TableEntry> before) {
        RefreshClause clause = view.refresh().orElseThrow();
        boolean isOnAll = RefreshSettings.of(clause).isOnAllReplicas();
        if (before.flatMap(TableEntry::refresh)
                .filter(old -> RefreshSettings.of(old).isOnAllReplicas() != isOnAll)
                .isPresent()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Changing all_replicas of " + view.name() + " is not supported");
        }
        if (view.query().flatMap(ViewErrorMode::of).isPresent()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "An error mode is not supported for a refreshable view");
        }
        if (view.query().orElseThrow() instanceof Query.Select select) { // as each refresh will
            var _ = SettingValues.DEFAULTS.withStored(select.settings());
        }
        if (clause.isIncremental() && view.innerTable().flatMap(after::entry).filter(ShardPaths::isOneLog).isEmpty()) {
            // The feature gives the view a hidden table for all shards.
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    "This node runs without the feature for INCREMENTAL views");
        }
        if (clause.isIncremental() && isOnAll) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "One node runs an INCREMENTAL view for all, so it takes no all_replicas = 1");
        }
        if (clause.isAppend()) {
            return;
        }
        TableEntry target = after.require(view.target().orElseThrow());
        if (target.kind() == TableKind.ICEBERG) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "The rows of Iceberg table " + target.name() + " cannot be replaced. Write REFRESH … APPEND");
        }
        if (isOnAll && target.kind() != TableKind.MEMORY) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "all_replicas = 1 needs APPEND: the nodes would replace each other's rows in " + target.name());
        }
        after.tables()
                .filter(other -> !other.uuid().equals(view.uuid()) && !other.isDetached()
                        && other.target().equals(view.target()))
                .filter(other -> other.refresh().filter(refresh -> !refresh.isAppend()).isPresent())
                .findFirst()
                .ifPresent(other -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS, "The rows of " + target.name()
                            + " are already replaced by the refreshable view " + other.name());
                });
    }
}
