package io.millrace.sql.table;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Optional;

/**
 * A call of {@code cluster}, {@code clusterAllReplicas}, {@code remote} or {@code remoteSecure}.
 *
 * @param addresses the first argument of the last two
 * @param source    what each node reads, as it would stand after FROM
 * @param table     the same, unless it is a table function
 */
public record ClusterCall(Reach reach, String addresses, String source, Optional<QualifiedName> table,
        Optional<Expression> shardingKey) {
    /** Which nodes are read. */
    public enum Reach {
        SHARDS, ALL_NODES, ADDRESSES, SECURE_ADDRESSES
    }
}
