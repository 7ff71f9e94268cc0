package io.millrace.rebalance.job;

import io.millrace.coordination.codec.Fields;
import java.util.List;

/**
 * A table that should move, and does not.
 *
 * @param statements what the user should run first, if SQL helps
 */
public record RefusedTable(String table, String reason, List<String> statements) {
    public RefusedTable {
        statements = List.copyOf(statements);
    }

    RefusedTable(String table, String reason) {
        this(table, reason, List.of());
    }

    Fields fields() {
        return new Fields().with("table", table).with("reason", reason).withStrings("statements", statements);
    }

    static RefusedTable of(Fields fields) {
        return new RefusedTable(fields.string("table"), fields.string("reason"), fields.strings("statements"));
    }
}
