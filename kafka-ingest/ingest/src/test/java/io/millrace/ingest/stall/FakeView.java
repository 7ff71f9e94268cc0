package io.millrace.ingest.stall;

import io.millrace.ingest.group.Roster;
import io.millrace.ingest.source.ObservedPartition;
import io.millrace.ingest.source.OutsideView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Topics and a group made by hand. The member {@code here} is this node's. */
final class FakeView implements OutsideView {
    final Map<TopicPartition, Long> ends = new HashMap<>();
    final Map<TopicPartition, Long> offsets = new HashMap<>();
    final Map<TopicPartition, String> owners = new HashMap<>();
    boolean isStable = true;
    boolean isCoordinatorUp = true;
    int questions;

    @Override
    public Map<TopicPartition, ObservedPartition> partitions() {
        return ends.keySet()
                .stream()
                .collect(Collectors.toMap(each -> each,
                        each -> new ObservedPartition(Optional.of(new Node(2, "b", 9092)), ends.get(each))));
    }

    private void ask() {
        questions++;
        if (!isCoordinatorUp) {
            throw new TimeoutException("no answer");
        }
    }

    @Override
    public Map<TopicPartition, Long> committed(Set<TopicPartition> partitions) {
        ask();
        return Map.copyOf(offsets);
    }

    @Override
    public Roster roster() {
        ask();
        return new Roster(isStable, "range", owners.entrySet()
                .stream()
                .map(each -> new Roster.Member(each.getValue(), "client", isStable ? Set.of(each.getKey()) : Set.of()))
                .toList());
    }

    @Override
    public boolean isOurs(Roster.Member member) {
        return member.instanceId().equals("here");
    }

    @Override
    public void close() {}
}
