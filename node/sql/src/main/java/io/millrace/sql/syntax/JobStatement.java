package io.millrace.sql.syntax;

import java.util.List;

/** A statement that starts or ends a job on all shards. Immutable. */
public sealed interface JobStatement extends Statement {
    /**
     * REBUILD TABLE.
     *
     * @param columns only their names and new types
     * @param storage the clauses that change; never TTL or settings
     */
    record Rebuild(QualifiedName table, List<DdlStatement.ColumnDefinition> columns,
            DdlStatement.Storage storage) implements JobStatement {
        public Rebuild {
            columns = List.copyOf(columns);
        }
    }

    /** REBUILD TABLE … COMMIT or ROLLBACK. */
    record EndRebuild(QualifiedName table, boolean isRollback) implements JobStatement {}

    record Reprocess(QualifiedName view, List<DdlStatement.PartitionChoice> partitions,
            boolean isCascade) implements JobStatement {
        public Reprocess {
            partitions = List.copyOf(partitions);
        }
    }

    /** @param id as in {@code system.jobs} */
    record Cancel(String id) implements JobStatement {}
}
