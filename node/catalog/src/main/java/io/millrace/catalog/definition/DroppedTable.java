package io.millrace.catalog.definition;

/**
 * A table that UNDROP can bring back. It is closed on every node, and keeps its parts and its log until a logged statement frees it.
 *
 * @param keptUntilMs from then on any node may log that statement
 */
public record DroppedTable(TableEntry table, long keptUntilMs) {}
