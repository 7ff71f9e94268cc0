package io.millrace.storage.sweep;

import io.millrace.coordination.table.TablePath;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** What the sweep needs of the catalog. For any thread. Each call throws a RetriableException if this node lags behind the DDL log. */
public interface SweptTables {
    /** All tables that may have parts, by every statement that was logged before this call: also detached, dropped and staged ones. */
    Set<UUID> stored();

    /** The logs that ZooKeeper has of these tables, in all shards. A table that is not stored has none. */
    Map<UUID, List<TablePath>> logsOf(Set<UUID> tables);
}
