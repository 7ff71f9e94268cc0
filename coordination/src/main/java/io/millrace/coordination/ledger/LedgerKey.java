package io.millrace.coordination.ledger;

import io.millrace.coordination.znode.ZnodeName;
import java.util.List;
import java.util.stream.Stream;

/**
 * Names a ledger: a consumer group and a topic partition, of one Kafka cluster.
 *
 * @param cluster empty for the Kafka cluster that had the names first (see {@link LedgerNames}); else the cluster's id
 */
public record LedgerKey(String cluster, String group, String topic, int topicPartition) {
    /** The parent of all groups, of whatever cluster had their names first. */
    static final String ROOT = "/kafka";
    /** The parent of all clusters that came second. */
    static final String CLUSTERS = "/kafka-clusters";

    public LedgerKey {
        if (group.isEmpty() || topic.isEmpty() || topicPartition < 0) {
            throw new IllegalArgumentException("cluster='" + cluster + "' group='" + group + "' topic='" + topic
                    + "' topicPartition=" + topicPartition);
        }
    }

    /** Of the Kafka cluster that had the names first. */
    public LedgerKey(String group, String topic, int topicPartition) {
        this("", group, topic, topicPartition);
    }

    /** The opposite of {@link #path}. */
    public static LedgerKey ofPath(String path) {
        List<String> names = Stream.of(path.substring(1).split("/", -1)).map(ZnodeName::unescape).toList().reversed();
        return new LedgerKey(names.size() > 4 ? names.get(3) : "", names.get(2), names.get(1),
                Integer.parseInt(names.getFirst()));
    }

    /** In the path of another Kafka cluster. */
    public LedgerKey in(String otherCluster) {
        return new LedgerKey(otherCluster, group, topic, topicPartition);
    }

    /** The key without a cluster: that of the shared path, which only the names determine. */
    public LedgerKey shared() {
        return in("");
    }

    /** The ledger's znode. */
    public String path() {
        return parentPath() + "/" + topicPartition;
    }

    /** The znode of the topic in its group. */
    String parentPath() {
        return groupPath(cluster, group) + "/" + ZnodeName.escape(topic);
    }

    static String groupPath(String cluster, String group) {
        return (cluster.isEmpty() ? ROOT : CLUSTERS + "/" + ZnodeName.escape(cluster)) + "/" + ZnodeName.escape(group);
    }

    static String topicPath(String group, String topic) {
        return ROOT + below(group, topic);
    }

    static String below(String group, String topic) {
        return "/" + ZnodeName.escape(group) + "/" + ZnodeName.escape(topic);
    }

    @Override
    public String toString() {
        return group + "/" + topic + "-" + topicPartition + (cluster.isEmpty() ? "" : " of Kafka cluster " + cluster);
    }
}
