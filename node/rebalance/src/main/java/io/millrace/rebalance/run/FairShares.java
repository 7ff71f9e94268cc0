package io.millrace.rebalance.run;

import io.millrace.coordination.shard.Placement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.IntStream;

/** Computes the transfers between shards that give each its share of slots or bytes and move nothing else. Pure. */
final class FairShares {
    /** 2^32 divided by the golden ratio. */
    private static final int GOLDEN = 0x9E3779B9;
    private static final int LEAST_STRIDE = 64;

    record Gift(String from, String to, long amount) {}

    private FairShares() {}

    /** By weight. The quotas add up to the total, and do not depend on who has what. */
    static Map<String, Long> quotas(long total, List<ShardRoom> shards) {
        long weights = shards.stream().mapToLong(ShardRoom::share).sum();
        Map<String, Long> quotas = new LinkedHashMap<>();
        long weightSoFar = 0;
        long givenSoFar = 0;
        for (ShardRoom shard : shards) {
            weightSoFar += shard.share();
            long upTo = total / weights * weightSoFar + total % weights * weightSoFar / weights;
            quotas.put(shard.name(), upTo - givenSoFar);
            givenSoFar = upTo;
        }
        return quotas;
    }

    /**
     * Fewer transfers than shards. Sources and targets are paired in order, so replanning after some transfers gives the remaining ones.
     *
     * @param held may name shards without a quota, which give everything
     */
    static List<Gift> gifts(SequencedMap<String, Long> held, Map<String, Long> quotas) {
        Deque<Map.Entry<String, Long>> takers = new ArrayDeque<>();
        quotas.forEach((shard, quota) -> {
            if (quota > held.getOrDefault(shard, 0L)) {
                takers.add(Map.entry(shard, quota - held.getOrDefault(shard, 0L)));
            }
        });
        List<Gift> gifts = new ArrayList<>();
        held.forEach((giver, amount) -> {
            long surplus = amount - quotas.getOrDefault(giver, 0L);
            while (surplus > 0) {
                Map.Entry<String, Long> taker = takers.remove();
                long given = Math.min(surplus, taker.getValue());
                gifts.add(new Gift(giver, taker.getKey(), given));
                surplus -= given;
                if (given < taker.getValue()) {
                    takers.push(Map.entry(taker.getKey(), taker.getValue() - given));
                }
            }
        });
        return gifts;
    }

    static List<Integer> slotsToGive(Placement placement, String shard, int count) {
        return inGivingOrder(placement.slotsOf(shard), placement.slotCount()).stream().limit(count).sorted().toList();
    }

    /**
     * The first ones lie evenly over the slot numbers, since keys are often small numbers or multiples of one. They are taken by their
     * remainder modulo a stride, which keeps the placement's znode short, and the remainders in the order of Fibonacci hashing.
     */
    static List<Integer> inGivingOrder(Collection<Integer> slots, int slotCount) {
        int stride = IntStream.rangeClosed(Math.min(LEAST_STRIDE, slotCount), slotCount)
                .filter(divisor -> slotCount % divisor == 0)
                .findFirst()
                .orElseThrow();
        return slots.stream()
                .sorted(Comparator.<Integer> comparingInt(slot -> slot % stride * GOLDEN)
                        .thenComparingInt(slot -> slot))
                .toList();
    }
}
