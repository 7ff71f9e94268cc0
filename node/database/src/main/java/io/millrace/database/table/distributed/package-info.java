/** Tables that stand for other tables, and what the shards have of a table: its paths, sharding keys and placement. */
@NullMarked
package io.millrace.database.table.distributed;

import org.jspecify.annotations.NullMarked;
