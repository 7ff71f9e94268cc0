package io.millrace.ingest.pin;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Spreads topic partitions evenly over the members that may read them, and moves few. Pure; one for each round of a group. */
final class ShardBalance {
    /** @param generation of the round in which it got what it owns */
    record Member(String id, Set<String> topics, Set<TopicPartition> owned, int generation, MemberTerms terms) {}

    private final List<Member> members;
    private final Map<TopicPartition, String> homes;
    /** Members are named by their index from here on. */
    private final Map<TopicPartition, Integer> owners = new HashMap<>();
    private final Map<TopicPartition, Integer> readers = new LinkedHashMap<>();
    private final int[] loads;

    private ShardBalance(List<Member> members, Map<TopicPartition, String> homes) {
        this.members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
        this.homes = homes;
        this.loads = new int[members.size()];
        for (int i = 0; i < loads.length; i++) {
            for (TopicPartition owned : this.members.get(i).owned()) {
                owners.merge(owned, i,
                        (a, b) -> this.members.get(b).generation() > this.members.get(a).generation() ? b : a);
            }
        }
    }

    /**
     * By member id. What changes hands is left out until its owner has given it up, as the cooperative protocol wants it.
     *
     * @param partitions each of a topic that some member reads
     */
    static Map<String, List<TopicPartition>> assign(List<Member> members, List<TopicPartition> partitions,
            Map<TopicPartition, String> homes) {
        return new ShardBalance(members, homes).assign(partitions);
    }

    private Map<String, List<TopicPartition>> assign(List<TopicPartition> partitions) {
        List<TopicPartition> rest = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Integer owner = owners.get(partition);
            if (owner != null && mayRead(owner, partition)) {
                give(partition, owner);
            } else {
                rest.add(partition);
            }
        }
        rest.sort(Comparator.comparing(partition -> !homes.containsKey(partition))); // those with less choice first
        List<TopicPartition> parked = new ArrayList<>();
        rest.forEach(partition -> leastLoaded(partition).ifPresentOrElse(member -> give(partition, member),
                () -> parked.add(partition)));
        level();
        while (moveAlongChain()) {
            level();
        }
        parked.forEach(partition -> readers.put(partition, keeper(partition)));

        Map<String, List<TopicPartition>> assigned = new HashMap<>();
        members.forEach(member -> assigned.put(member.id(), new ArrayList<>()));
        readers.forEach((partition, member) -> {
            if (owners.getOrDefault(partition, member).equals(member)) {
                assigned.computeIfAbsent(members.get(member).id(), _ -> new ArrayList<>()).add(partition);
            }
        });
        return assigned;
    }

    /** Each move lowers the sum of the squares of the loads, so this ends. What was given last moves first: nobody reads it yet. */
    private void level() {
        List<TopicPartition> order = List.copyOf(readers.keySet()).reversed();
        for (boolean hasMoved = true; hasMoved;) {
            hasMoved = false;
            for (TopicPartition partition : order) {
                int to = leastLoaded(partition).orElseThrow();
                if (loads[readers.getOrDefault(partition, to)] > loads[to] + 1) {
                    give(partition, to);
                    hasMoved = true;
                }
            }
        }
    }

    /** A member may be able to relieve a busy one only after it has passed something on itself. Returns whether there was such a chain. */
    private boolean moveAlongChain() {
        Map<Integer, List<TopicPartition>> held = List.copyOf(readers.keySet())
                .reversed()
                .stream()
                .collect(Collectors.groupingBy(readers::get));
        // Members that a busier member has searched in vain need not be searched again.
        Set<Integer> reached = new HashSet<>();
        for (int busy : held.keySet().stream().sorted(Comparator.comparingInt(member -> -loads[member])).toList()) {
            Map<Integer, TopicPartition> gets = new HashMap<>();
            Deque<Integer> open = new ArrayDeque<>(reached.add(busy) ? List.of(busy) : List.of());
            while (!open.isEmpty()) {
                int member = open.poll();
                if (loads[member] + 1 < loads[busy]) {
                    for (int to = member; to != busy;) {
                        to = give(Objects.requireNonNull(gets.get(to)), to);
                    }
                    return true;
                }
                for (TopicPartition partition : held.getOrDefault(member, List.of())) {
                    for (int next = 0; next < loads.length; next++) {
                        if (mayRead(next, partition) && reached.add(next)) {
                            gets.put(next, partition);
                            open.add(next);
                        }
                    }
                }
            }
        }
        return false;
    }

    /** Returns the previous owner; -1 for none. */
    private int give(TopicPartition partition, int member) {
        Integer before = readers.put(partition, member);
        if (before != null) {
            loads[before]--;
        }
        loads[member]++;
        return before == null ? -1 : before;
    }

    private Optional<Integer> leastLoaded(TopicPartition partition) {
        int least = -1;
        for (int member = 0; member < loads.length; member++) {
            if ((least < 0 || loads[member] < loads[least]) && mayRead(member, partition)) {
                least = member;
            }
        }
        return least < 0 ? Optional.empty() : Optional.of(least);
    }

    /** The member at which the topic partition is parked; that adds no load. */
    private int keeper(TopicPartition partition) {
        List<Integer> subscribed = IntStream.range(0, loads.length)
                .filter(member -> members.get(member).topics().contains(partition.topic()))
                .boxed()
                .toList();
        return Optional.ofNullable(owners.get(partition))
                .filter(subscribed::contains)
                .orElse(subscribed.get(partition.partition() % subscribed.size()));
    }

    private boolean mayRead(int index, TopicPartition partition) {
        Member member = members.get(index);
        return member.topics().contains(partition.topic())
                && member.terms().allow(partition.partition(), Optional.ofNullable(homes.get(partition)));
    }
}
