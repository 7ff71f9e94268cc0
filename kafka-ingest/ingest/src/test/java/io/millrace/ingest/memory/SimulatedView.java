package io.millrace.ingest.memory;

import io.millrace.ingest.group.Roster;
import io.millrace.ingest.source.ObservedPartition;
import io.millrace.ingest.source.OutsideView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** What one process sees of the brokers without its consumers. For any thread. */
record SimulatedView(SimulatedKafka kafka, SimulatedRecordSources process, String group,
        List<String> topics) implements OutsideView {
    private static final Optional<Node> LEADER = Optional.of(new Node(1, "simulated", 9092));

    @Override
    public Map<TopicPartition, ObservedPartition> partitions() {
        synchronized (kafka) {
            return topics.stream()
                    .flatMap(topic -> kafka.partitions(topic).stream())
                    .collect(Collectors.toMap(partition -> partition,
                            partition -> new ObservedPartition(LEADER,
                                    process.reachesBroker() ? kafka.end(partition) : ObservedPartition.NO_END)));
        }
    }

    @Override
    public Map<TopicPartition, Long> committed(Set<TopicPartition> partitions) {
        process.requireCoordinator(kafka.timing().requestTimeout());
        return kafka.committed(group)
                .entrySet()
                .stream()
                .filter(each -> partitions.contains(each.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset()));
    }

    @Override
    public Roster roster() {
        process.requireCoordinator(kafka.timing().requestTimeout());
        synchronized (kafka) {
            boolean isStable = !kafka.isRebalancing(group) && !kafka.members(group).isEmpty();
            Map<TopicPartition, String> owners = isStable ? kafka.owners(group) : Map.of();
            return new Roster(isStable, "cooperative-sticky",
                    kafka.members(group)
                            .stream()
                            .map(name -> new Roster.Member(name, name,
                                    owners.keySet()
                                            .stream()
                                            .filter(partition -> owners.get(partition).equals(name))
                                            .collect(Collectors.toSet())))
                            .toList());
        }
    }

    @Override
    public boolean isOurs(Roster.Member member) {
        return process.hasMember(member.instanceId());
    }

    @Override
    public void close() {}
}
