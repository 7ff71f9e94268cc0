/**
 * The tables that run on this node. {@link io.millrace.database.table.LiveTables} has one open engine for each attached entry of the
 * catalog. {@link io.millrace.database.table.TableLifecycle} keeps it so, and starts the consumers of Kafka tables that have views.
 * Engines are in {@code engine}, the path of a block in {@code insert}.
 */
@NullMarked
package io.millrace.database.table;

import org.jspecify.annotations.NullMarked;
