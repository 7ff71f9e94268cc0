package io.millrace.folders.plan;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.type.DataType;
import java.util.Optional;
import java.util.OptionalLong;

/** What a plan must know of the cluster beside its catalog. Names are those that the tables have now. */
public interface RowFacts {

    record Size(long rowCount, long sizeBytes) {}

    /**
     * Returns the size of a table in all shards, counting one replica of each. The result is empty for a table that is not a MergeTree
     * table, even if it has rows.
     */
    Optional<Size> sizeOf(QualifiedName table);

    /** Counts the rows whose value would change with another type. The result is empty if the user may not read all rows. */
    OptionalLong countChanged(TableEntry table, CatalogColumn column, DataType type);

    /** Whether the last job that the cluster remembers of this view has failed, or was cancelled. */
    boolean hasFailedJob(QualifiedName view);
}
