/**
 * The TTL of a table: its checks, its rules for merges, and when a part is due. Pure but for reading parts.
 * <p>
 * Times are seconds since 1970. A row is <i>expired</i> from the second that its TTL expression gives.
 */
@NullMarked
package io.millrace.server.table.ttl;

import org.jspecify.annotations.NullMarked;
