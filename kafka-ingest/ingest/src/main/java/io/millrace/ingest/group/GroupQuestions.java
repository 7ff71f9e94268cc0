package io.millrace.ingest.group;

import io.millrace.ingest.connection.KnownBrokers;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Asks a group's coordinator without being a member. Methods throw Kafka's exceptions. For any thread. */
public final class GroupQuestions {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final KnownBrokers brokers;
    private final GroupRequests requests;

    public GroupQuestions(KnownBrokers brokers, String group) {
        this.brokers = brokers;
        this.requests = new GroupRequests(brokers, group, TIMEOUT.dividedBy(2));
    }

    public Roster roster() {
        return brokers.retrying(TIMEOUT, _ -> requests.roster());
    }

    public Map<TopicPartition, Long> committed(Set<TopicPartition> partitions) {
        return brokers.retrying(TIMEOUT, once -> requests.committed(partitions, once))
                .entrySet()
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset()));
    }
}
