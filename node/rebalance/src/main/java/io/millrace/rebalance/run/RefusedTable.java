package io.millrace.rebalance.run;

import io.millrace.coordination.codec.JsonCodec;
import java.util.List;

/**
 * A table that should move, and does not.
 *
 * @param statements what the user should run first, if SQL helps
 */
public record RefusedTable(String table, String reason, List<String> statements) {
    static final JsonCodec<RefusedTable> CODEC = JsonCodec.bare(RefusedTable.class);

    public RefusedTable {
        statements = List.copyOf(statements);
    }

    RefusedTable(String table, String reason) {
        this(table, reason, List.of());
    }
}
