package io.millrace.ingest.seek;

import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.group.Roster;
import io.millrace.ingest.source.LogProbe;
import io.millrace.ingest.source.OutsideView;
import io.millrace.ingest.source.TopicIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** What the brokers say of a group and its topics, to somebody who is not a member. */
public sealed interface GroupDescription {
    /**
     * @param cluster   the id of the Kafka cluster; empty if the brokers report none
     * @param topics    those that exist, by name
     * @param committed the group's offsets, by topic and partition
     * @param members   those that may read the topics: static ones by their names, others by their client ids
     */
    record Seen(String cluster, Map<String, Topic> topics, Map<String, Map<Integer, Long>> committed,
            List<String> members) implements GroupDescription {
        public Seen {
            topics = Map.copyOf(topics);
            committed = Map.copyOf(committed);
            members = List.copyOf(members);
        }
    }

    /** @param isSilent whether no broker answers at all; otherwise they refused, or some are unreachable */
    record Unknown(String cause, boolean isSilent) implements GroupDescription {}

    /** @param logs by partition */
    record Topic(String id, Map<Integer, LogBounds> logs) {
        public Topic {
            logs = Map.copyOf(logs);
        }
    }

    /**
     * Blocks for the timeouts of the three, and stops at the first failure.
     *
     * @param listed names and patterns
     */
    static GroupDescription ask(List<String> listed, TopicIds ids, LogProbe probe, OutsideView group) {
        String cluster;
        try {
            cluster = ids.lookupCluster();
        } catch (KafkaException e) {
            return new Unknown(String.valueOf(e.getMessage()), e instanceof TimeoutException);
        }
        try {
            List<TopicPartition> partitions = probe.partitions(listed);
            Map<String, Map<Integer, LogBounds>> logs = new TreeMap<>();
            Map<String, Map<Integer, Long>> committed = new HashMap<>();
            if (!partitions.isEmpty()) {
                probe.bounds(partitions)
                        .forEach((each, log) -> logs.computeIfAbsent(each.topic(), _ -> new HashMap<>())
                                .put(each.partition(), log));
                group.committed(Set.copyOf(partitions))
                        .forEach((each, offset) -> committed.computeIfAbsent(each.topic(), _ -> new HashMap<>())
                                .put(each.partition(), offset));
            }
            Map<String, Topic> topics = new HashMap<>();
            logs.forEach((name, ofTopic) -> ids.lookup(name).ifPresent(id -> topics.put(name, new Topic(id, ofTopic))));
            return new Seen(cluster, topics, committed, membersOf(group.roster(), topics.keySet()));
        } catch (KafkaException e) {
            return new Unknown(String.valueOf(e.getMessage()), false);
        }
    }

    /** During a rebalance the coordinator does not report what a member reads. */
    private static List<String> membersOf(Roster roster, Set<String> topics) {
        return roster.members()
                .stream()
                .filter(member -> !roster.isStable()
                        || member.partitions().stream().anyMatch(each -> topics.contains(each.topic())))
                .map(member -> member.instanceId().isEmpty() ? member.clientId() : member.instanceId())
                .sorted()
                .toList();
    }
}
