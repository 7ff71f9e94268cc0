/**
 * The gauges of a running node: its process, tables, fetches and consumers. They are computed when the meters of
 * {@link io.millrace.database.meter} are read; nothing here runs in the background.
 */
@NullMarked
package io.millrace.database.gauge;

import org.jspecify.annotations.NullMarked;
