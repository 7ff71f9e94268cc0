package io.millrace.coordination.oncluster;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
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
 * @param lane             rests of one lane run one after the other; empty for none
 * @param attributes       what else is needed to run it
 */
public record ClusterStatement(String token, String initiator, String statement, long ddlIndex, List<String> shards,
        boolean isForEachReplica, String lane, Map<String, String> attributes) {

    private static final ValueFormat FORMAT = new ValueFormat("order", 1);

    public ClusterStatement {
        shards = List.copyOf(shards);
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** Without the statement and its settings, which may hold a password. */
    @Override
    public String toString() {
        return "Order[token=" + token + ", initiator=" + initiator + "]";
    }

    String encode() {
        return FORMAT.encode(new Fields().with("token", token)
                .with("initiator", initiator)
                .with("statement", statement)
                .with("ddlIndex", ddlIndex)
                .withStrings("shards", shards)
                .with("eachReplica", isForEachReplica)
                .with("lane", lane)
                .withMap("attributes", attributes));
    }

    static ClusterStatement decode(String text, String where) {
        Fields f = FORMAT.decode(text, where);
        return new ClusterStatement(f.string("token"), f.string("initiator"), f.string("statement"), f.longValue("ddlIndex"),
                f.strings("shards"), f.booleanValue("eachReplica"), f.string("lane"), f.map("attributes"));
    }
}
