package io.millrace.server.catalog;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The TTL of a table as it is written.
 *
 * @param ofColumns by column name
 */
public record TtlClauses(List<DdlStatement.TtlElement> ofRows, Map<String, Expression> ofColumns) {

    public TtlClauses {
        ofRows = List.copyOf(ofRows);
        ofColumns = Map.copyOf(ofColumns);
    }

    public static TtlClauses of(TableEntry table) {
        Map<String, Expression> columns = new HashMap<>();
        for (CatalogColumn column : table.columns()) {
            Expression ttl = column.written().ttl();
            if (ttl != null) {
                columns.put(column.name(), ttl);
            }
        }
        return new TtlClauses(table.storage().ttl(), columns);
    }

    public boolean isEmpty() {
        return ofRows.isEmpty() && ofColumns.isEmpty();
    }

    /** The checks that need no types. */
    static void check(List<DdlStatement.TtlElement> rules, TableKind kind, QualifiedName table) {
        for (DdlStatement.TtlElement rule : rules) {
            requireParts(kind, table);
            if (rule.destination() != null) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "TTL … "
                        + (rule.destination() instanceof DdlStatement.TtlDestination.Move move ? "TO " + move.kind()
                                : "RECOMPRESS")
                        + " is not supported in table " + table + ": a node has one disk");
            }
        }
    }

    static void requireParts(TableKind kind, QualifiedName table) {
        if (!kind.has(TableKind.Feature.PARTS)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table " + table + " cannot have a TTL: it is not of the MergeTree family");
        }
    }
}
