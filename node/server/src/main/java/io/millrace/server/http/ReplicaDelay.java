package io.millrace.server.http;

/**
 * How far a table's replica on this node is behind.
 *
 * @param absoluteDelaySeconds since the oldest part that is missing was known of
 * @param relativeDelaySeconds behind the replica that is furthest ahead
 * @param problem why the table counts as behind; empty when it does not
 */
public record ReplicaDelay(String database, String table, long absoluteDelaySeconds, long relativeDelaySeconds,
        String problem) {}
