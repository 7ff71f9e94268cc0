package io.millrace.server.catalog;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** The commands of ALTER TABLE that change a clause of the table. Pure. */
final class ClauseAlteration {
    private ClauseAlteration() {}

    static TableEntry withTtl(TableEntry table, List<DdlStatement.TtlElement> ttl) {
        TtlClauses.check(ttl, table.kind(), table.name());
        DdlStatement.Storage old = table.storage();
        return TableEdits.withStorage(table, new DdlStatement.Storage(old.engine(), old.partitionBy(), old.primaryKey(),
                old.orderBy(), old.sampleBy(), ttl, old.settings()));
    }

    static TableEntry removeTtl(TableEntry table) {
        if (table.storage().ttl().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " has no TTL to remove");
        }
        return withTtl(table, List.of());
    }

    static TableEntry modifyQuery(TableEntry table, Query query) {
        if (!(table.create() instanceof DdlStatement.CreateMaterializedView m)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "MODIFY QUERY is for materialized views; " + table.name() + " is " + table.engineName());
        }
        if (ViewSources.of(query).isEmpty()) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                    "The new query of " + table.name() + " reads from no table");
        }
        return new TableEntry(
                new DdlStatement.CreateMaterializedView(m.ifNotExists(), m.name(), m.uuid(), m.cluster(), m.target(),
                        m.definition(), m.storage(), m.populate(), query, m.comment()),
                table.kind(), table.columns(),
                table.nextColumnId(), table.schemaVersion() + 1, table.isDetached());
    }
}
