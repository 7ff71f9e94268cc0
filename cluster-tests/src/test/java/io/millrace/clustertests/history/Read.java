package io.millrace.clustertests.history;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A query that has succeeded, or a look at an output topic. A query that fails promises nothing, and is not recorded.
 *
 * @param node  the node that has answered, and {@code shard} its shard
 * @param rows  by table. The tables of one read are those of one query
 */
public record Read(Scope scope, boolean isStrict, String node, String shard, long startNs, long endNs,
        Map<String, List<Row>> rows, List<String> notices) {

    private static final String INCOMPLETE = "The answer may be incomplete";
    /** A node says this for as long as it has not heard that a POPULATE has ended. */
    private static final String UNFILLED = "The answer is incomplete";

    public enum Scope {
        /** The node's own MergeTree table. */
        OWN_SHARD,
        /** A Distributed table, or the table function {@code cluster}. */
        ALL_SHARDS,
        /** The committed messages of an output topic. They may be late by any time until the history ends. */
        TOPIC
    }

    public Read {
        rows = Collections.unmodifiableMap(new TreeMap<>(rows));
        notices = List.copyOf(notices);
    }

    public static Read ofTopic(String name, long startNs, long endNs, List<Row> messages) {
        return new Read(Scope.TOPIC, false, "a consumer", "", startNs, endNs, Map.of(name, messages), List.of());
    }

    /** Whether the answer has told its client that it may lack rows. A strict query must fail instead. */
    public boolean admitsMissingRows() {
        return admitsStaleness() || admitsUnfilledTable();
    }

    /** Whether any of its tables may lack rows. */
    boolean admitsStaleness() {
        return !isStrict && notices.stream().anyMatch(notice -> notice.startsWith(INCOMPLETE));
    }

    /** Whether those of its tables may lack rows that a POPULATE writes to. */
    boolean admitsUnfilledTable() {
        return !isStrict && notices.stream().anyMatch(notice -> notice.startsWith(UNFILLED));
    }

    /** Whether the answer has told its client that a stale replica may still have rows that another shard has now. */
    boolean admitsMovedRows() {
        return admitsStaleness()
                && notices.stream().anyMatch(notice -> notice.contains("just moved to another shard"));
    }

    @Override
    public String toString() {
        return (isStrict ? "the strict read of " : "the read of ") + scope + " by " + node + " from "
                + Call.text(startNs) + " to " + Call.text(endNs);
    }
}
