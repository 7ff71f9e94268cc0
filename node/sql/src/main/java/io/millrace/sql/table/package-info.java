/**
 * What queries read from, and what they carry with them: the contract between the SQL engine and whoever keeps tables.
 *
 * <p>A {@link io.millrace.sql.table.TableResolver} finds tables by name, a {@link io.millrace.sql.table.TableSource} describes one and
 * scans it, a {@link io.millrace.sql.table.QueryContext} holds what one query may ask of its environment: settings, clock, zone,
 * cancellation, progress.
 */
@NullMarked
package io.millrace.sql.table;

import org.jspecify.annotations.NullMarked;
