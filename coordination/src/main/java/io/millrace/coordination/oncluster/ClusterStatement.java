package io.millrace.coordination.oncluster;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A statement for several shards.
 *
 * @param token            random
 * @param ddlIndex         how far the initiator had applied the DDL log
 * @param isForEachReplica the changes concern files of one node, so the live replicas of a shard make them in turn
 * @param lane             follow-up work with the same lane runs serially; empty for none
 * @param attributes       what else is needed to run it
 */
public record ClusterStatement(String token, String initiator, String statement, long ddlIndex, List<String> shards,
        @Stored("eachReplica") boolean isForEachReplica, String lane, Map<String, String> attributes) {

    static final JsonCodec<ClusterStatement> CODEC = JsonCodec.of("order", 1, ClusterStatement.class);

    public ClusterStatement {
        shards = List.copyOf(shards);
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** Without the statement and its settings, which may hold a password. */
    @Override
    public String toString() {
        return "Order[token=" + token + ", initiator=" + initiator + "]";
    }

    /** Returns the statement's SQL from the text of its znode. */
    public static String sqlIn(String text, String where) {
        return CODEC.parse(text, where).statement();
    }
}
