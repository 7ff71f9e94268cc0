/**
 * The tables of database {@code system}: what the node knows of itself, as rows made when they are asked for. Names and types of
 * columns are ClickHouse's where ClickHouse has them. Each table has a {@link io.millrace.database.system.Disclosure}, which says who
 * may see what of it.
 */
@NullMarked
package io.millrace.database.system;

import org.jspecify.annotations.NullMarked;
