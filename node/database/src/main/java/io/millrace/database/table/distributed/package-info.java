/** Tables that stand for other tables, and the check that a statement does not silently miss a shard. */
@NullMarked
package io.millrace.database.table.distributed;

import org.jspecify.annotations.NullMarked;
