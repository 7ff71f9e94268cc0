package io.millrace.server.table.engine;

import io.millrace.server.catalog.TableEntry;
import io.millrace.sql.table.TableSource;

/** An attached table on this node. Replaced when its entry changes; what it runs is shared by the old and the new one. */
public sealed interface LiveTable permits MergeTreeTable, MemoryTable, KafkaTable, ViewTable, PlainTable {
    TableEntry entry();

    /** The table as queries see it. */
    TableSource source();
}
