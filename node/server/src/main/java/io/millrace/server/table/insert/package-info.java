/** How a block gets from an INSERT or a consumer, through materialized views, into its tables. */
@NullMarked
package io.millrace.server.table.insert;

import org.jspecify.annotations.NullMarked;
