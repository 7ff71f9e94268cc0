package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

    /** Whether a clause deletes or changes rows, and does not only move or compress their parts. */
    public boolean changesRows() {
        return !ofColumns.isEmpty() || ofRows.stream().anyMatch(element -> element.destination() == null);
    }

    public boolean isEmpty() {
        return ofRows.isEmpty() && ofColumns.isEmpty();
    }

    /** The checks that need no types. */
    static void check(List<DdlStatement.TtlElement> rules, TableKind kind, QualifiedName table) {
        for (DdlStatement.TtlElement rule : rules) {
            requireParts(kind, table);
            if (rule.destination() instanceof DdlStatement.TtlDestination.Move move) {
                checkMove(move, rule.where() != null);
            } else if (rule.destination() instanceof DdlStatement.TtlDestination.Recompress(List<Expression> codecs)) {
                codecs.forEach(codec -> TableRules.checkCodec("the TTL of " + table, codec));
            }
        }
    }

    private static void checkMove(DdlStatement.TtlDestination.Move move, boolean hasWhere) {
        if (hasWhere || !Set.of("DISK", "VOLUME").contains(move.kind())) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: a TTL moves TO DISK or TO VOLUME, without WHERE");
        }

    }

    static void requireParts(TableKind kind, QualifiedName table) {
        if (!kind.has(TableKind.Feature.PARTS)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table " + table + " cannot have a TTL: it is not of the MergeTree family");
        }
    }
}
