package io.millrace.rebalance.run;

import io.millrace.coordination.shard.Placement;
import io.millrace.rebalance.run.FairShares.Gift;
import io.millrace.rebalance.run.RebalancePlan.ShardChange;
import io.millrace.rebalance.run.RebalanceStep.Kind;
import io.millrace.rebalance.run.SurveyedTable.BySlots;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes a plan (step 2). Pure. */
final class RebalancePlanner {
    /** Parts are not moved while every shard is within 1/TOLERATED_PART of its share. */
    private static final int TOLERATED_PART = 10;
    /** A target keeps a twentieth of its disk free, or this if that is less. */
    private static final long LARGEST_RESERVE_BYTES = 1L << 30;
    /** A stop or a crash loses the move under way, so a large one is split. But each smaller move makes the source rewrite its parts. */
    private static final int MOST_PIECES = 8;
    private static final long LEAST_PIECE_BYTES = 4L << 30;
    /** A split move takes at least 1/16 of its source, so that a source with many targets is not rewritten for many tiny moves. */
    private static final int LEAST_PIECE_PART = 16;

    private final List<ShardRoom> shards;
    private final List<RebalanceStep> steps = new ArrayList<>();
    private final List<RefusedTable> refusals = new ArrayList<>();
    private final List<String> waits = new ArrayList<>();
    /** On the local disks, by the steps so far. What leaves a shard is not counted as room, since it is deleted later. */
    private final Map<String, Long> gainedBytes = new HashMap<>();

    private RebalancePlanner(List<ShardRoom> shards) {
        this.shards = shards;
    }

    /** @param shards in the order of their numbers; at least one is not leaving */
    static RebalancePlan plan(List<ShardRoom> shards, List<SurveyedTable> tables) {
        RebalancePlanner planner = new RebalancePlanner(shards);
        tables.forEach(planner::add);
        return new RebalancePlan(planner.steps, planner.refusals, planner.waits,
                shards.stream().map(shard -> planner.changeOf(shard, tables)).toList());
    }

    private void add(SurveyedTable table) {
        List<RebalanceStep> wanted = switch (table.moving()) {
            case BySlots keyed -> bySlots(table, keyed);
            case SurveyedTable.OnlySlots only -> slotSteps(table, only.placement()).stream()
                    .filter(step -> !only.keepsRows() || !isStaying(step.from()))
                    .toList();
            case SurveyedTable.ByParts _ -> byParts(table);
            case SurveyedTable.WhenLeaving _ -> offLeavingShards(table);
            case SurveyedTable.BySending _,SurveyedTable.Unknown _ -> List.of();
        };
        if (table.moving() instanceof SurveyedTable.Unknown(String why, boolean isLasting)) {
            if (!isLasting) {
                waits.add(why);
            } else if (shards.stream().anyMatch(ShardRoom::isLeaving)) {
                refusals.add(new RefusedTable(table.name(), why));
            }
        }
        if (wanted.isEmpty()) {
            shards.stream()
                    .filter(shard -> shard.isLeaving() && table.on(shard.name()).rowCount() > 0)
                    .forEach(shard -> explainRest(table, shard.name()));
            return;
        }
        Optional<RefusedTable> refusal = table.obstacle()
                .or(() -> table.moving() instanceof BySlots keyed && keyed.hasStrays()
                        ? keyed.strayObstacle()
                        : Optional.empty())
                .or(() -> lackOfRoom(table, wanted));
        if (refusal.isPresent()) {
            refusals.add(refusal.get());
            return;
        }
        List<RebalanceStep> pieces = wanted.stream().flatMap(step -> cut(table, step)).toList();
        // A source that gives all its rows at once needs no room to write the rest anew.
        List<RebalanceStep> taken = lackOfRoom(table, pieces).isEmpty() ? pieces : wanted;
        steps.addAll(taken);
        taken.forEach(step -> gainedBytes.merge(step.to(), localBytes(table, step), Long::sum));
    }

    /** In the order in which slots are given, so that a plan after any partial move gives the same ones. */
    private static Stream<RebalanceStep> cut(SurveyedTable table, RebalanceStep whole) {
        if (whole.slots().isEmpty() || !(table.moving() instanceof BySlots keyed)) {
            return Stream.of(whole);
        }
        List<Integer> slots = FairShares.inGivingOrder(whole.slots(), keyed.placement().slotCount());
        long leastBytes = Math.max(LEAST_PIECE_BYTES, table.on(whole.from()).sizeBytes() / LEAST_PIECE_PART);
        int count = Math.clamp(whole.sizeBytes() / leastBytes, 1, Math.min(MOST_PIECES, slots.size()));
        return count == 1 ? Stream.of(whole)
                : IntStream.range(0, count)
                        .mapToObj(i -> slots.subList(i * slots.size() / count, (i + 1) * slots.size() / count))
                        .map(piece -> step(whole.kind(), table, whole.from(), whole.to(), piece,
                                bytesOf(table, keyed, whole.from(), piece)));
    }

    /** A leaving shard has rows that no step moves. */
    private void explainRest(SurveyedTable table, String shard) {
        long rows = table.on(shard).rowCount();
        if (table.moving() instanceof SurveyedTable.BySending) {
            waits.add("shard " + shard + " has " + rows + " messages for " + table.name() + " that are not sent yet");
        } else if (table.on(shard).isMutating()) {
            waits.add("shard " + shard + " is still deleting the moved rows of " + table.name()
                    + "; see system.mutations there");
        } else {
            refusals.add(table.obstacle()
                    .orElseGet(() -> new RefusedTable(table.name(),
                            "Shard " + shard + " has " + rows + " rows of slots that are not its own."
                                    + " Insert them through the Distributed table, and delete them there")));
        }
    }

    private List<RebalanceStep> bySlots(SurveyedTable table, BySlots keyed) {
        List<RebalanceStep> wanted = new ArrayList<>(slotSteps(table, keyed.placement()));
        if (!keyed.placement().isEnforced()) {
            Placement end = keyed.placement();
            for (RebalanceStep step : wanted) {
                end = end.withSlots(step.slots(), step.to());
            }
            for (ShardRoom shard : shards) {
                wanted.addAll(strays(table, keyed, end, shard.name()));
            }
            wanted.add(step(Kind.ENFORCE, table, "", "", List.of(), 0));
        }
        if (!keyed.isStored() && !wanted.isEmpty()) {
            wanted.addFirst(step(Kind.PLACE, table, "", "", List.of(), 0));
        }
        return wanted;
    }

    /** Depends on nothing but the layout and the shards. */
    private List<RebalanceStep> slotSteps(SurveyedTable table, Placement start) {
        SequencedMap<String, Long> held = start.slots()
                .stream()
                .collect(Collectors.groupingBy(shard -> shard, TreeMap::new, Collectors.counting()));
        List<RebalanceStep> wanted = new ArrayList<>();
        Placement placement = start;
        for (Gift gift : FairShares.gifts(held, FairShares.quotas(start.slotCount(), shards))) {
            List<Integer> slots = FairShares.slotsToGive(placement, gift.from(), (int) gift.amount());
            placement = placement.withSlots(slots, gift.to());
            // A shard whose nodes were all dropped has taken its rows along.
            boolean isThere = shards.stream().anyMatch(shard -> shard.name().equals(gift.from()));
            wanted.add(table.moving() instanceof BySlots keyed && isThere
                    ? step(Kind.SLOTS, table, gift.from(), gift.to(), slots, bytesOf(table, keyed, gift.from(), slots))
                    : step(Kind.REASSIGN, table, gift.from(), gift.to(), slots, 0));
        }
        return wanted;
    }

    /** Strays move only once the slots are on their final shards, so no row moves twice. */
    private static List<RebalanceStep> strays(SurveyedTable table, BySlots keyed, Placement end, String shard) {
        Map<String, List<Integer>> byOwner = keyed.rowsBySlot()
                .getOrDefault(shard, Map.of())
                .keySet()
                .stream()
                .filter(slot -> !keyed.placement().shardOf(slot).equals(shard) && !end.shardOf(slot).equals(shard))
                .sorted()
                .collect(Collectors.groupingBy(end::shardOf, TreeMap::new, Collectors.toList()));
        return byOwner.entrySet()
                .stream()
                .map(owner -> step(Kind.STRAYS, table, shard, owner.getKey(), owner.getValue(),
                        bytesOf(table, keyed, shard, owner.getValue())))
                .toList();
    }

    private static long bytesOf(SurveyedTable table, BySlots keyed, String shard, List<Integer> slots) {
        double bytes = (double) table.on(shard).sizeBytes();
        if (keyed.placement().isEnforced()) {
            return (long) (bytes * slots.size() / Collections.frequency(keyed.placement().slots(), shard));
        }
        Map<Integer, Long> rows = keyed.rowsBySlot().getOrDefault(shard, Map.of());
        long all = rows.values().stream().mapToLong(count -> count).sum();
        long moved = slots.stream().mapToLong(slot -> rows.getOrDefault(slot, 0L)).sum();
        return all == 0 ? 0 : (long) (bytes * (double) moved / (double) all);
    }

    private List<RebalanceStep> byParts(SurveyedTable table) {
        SequencedMap<String, Long> held = new LinkedHashMap<>();
        shards.forEach(shard -> held.put(shard.name(), table.on(shard.name()).sizeBytes()));
        Map<String, Long> quotas = FairShares.quotas(held.values().stream().mapToLong(bytes -> bytes).sum(), shards);
        boolean isEven = shards.stream().allMatch(shard -> {
            long quota = quotas.getOrDefault(shard.name(), 0L);
            return Math.abs(table.on(shard.name()).sizeBytes() - quota) <= quota / TOLERATED_PART;
        });
        List<Gift> gifts = isEven ? List.of() : FairShares.gifts(held, quotas);
        List<RebalanceStep> wanted = new ArrayList<>();
        long leftOutBytes = 0;
        for (int i = 0; i < gifts.size(); i++) {
            Gift gift = gifts.get(i);
            boolean isLast = i + 1 == gifts.size() || !gifts.get(i + 1).from().equals(gift.from());
            if (isLast && !isStaying(gift.from())) {
                wanted.add(
                        step(Kind.ALL_PARTS, table, gift.from(), gift.to(), List.of(), gift.amount() + leftOutBytes));
            } else if (table.obstacle().isPresent()
                    || gift.amount() * 3 >= table.on(gift.from()).smallestPartBytes() * 2) {
                wanted.add(step(Kind.PARTS, table, gift.from(), gift.to(), List.of(), gift.amount()));
            } else {
                leftOutBytes += gift.amount(); // the smallest part would overshoot, and come back with the next plan
            }
            leftOutBytes = isLast ? 0 : leftOutBytes;
        }
        return wanted;
    }

    private List<RebalanceStep> offLeavingShards(SurveyedTable table) {
        String target = shards.stream().filter(shard -> !shard.isLeaving()).findFirst().orElseThrow().name();
        return shards.stream()
                .filter(shard -> shard.isLeaving() && table.on(shard.name()).rowCount() > 0)
                .map(shard -> step(Kind.ALL_PARTS, table, shard.name(), target, List.of(),
                        table.on(shard.name()).sizeBytes()))
                .toList();
    }

    private boolean isStaying(String name) {
        return shards.stream().anyMatch(shard -> !shard.isLeaving() && shard.name().equals(name));
    }

    private Optional<RefusedTable> lackOfRoom(SurveyedTable table, List<RebalanceStep> wanted) {
        for (ShardRoom shard : shards) {
            long neededBytes = roomNeeded(table, wanted, shard);
            long freeBytes = Math.max(0, shard.freeBytes() - gainedBytes.getOrDefault(shard.name(), 0L));
            if (neededBytes > freeBytes) {
                return Optional.of(new RefusedTable(table.name(), "Shard " + shard.name() + " has no room: it needs "
                        + neededBytes + " bytes, and its fullest node would have " + freeBytes
                        + " free. Free space there, enlarge its disks, or add a shard"));
            }
        }
        return Optional.empty();
    }

    /** What a step leaves on the local disks of its target. Whole parts are not chosen yet, so the local ones may go first. */
    private static long localBytes(SurveyedTable table, RebalanceStep step) {
        TableShare source = table.on(step.from());
        return source.coldBytes() == 0 ? step.sizeBytes()
                : movedOf(source.sizeBytes() - source.coldBytes(), source, step);
    }

    /** The copy of a cold part passes through the target's disk, as a merge does. */
    private static long passingBytes(SurveyedTable table, RebalanceStep step) {
        TableShare source = table.on(step.from());
        return movedOf(Math.min(source.coldBytes(), 2 * source.largestPartBytes()), source, step);
    }

    /** How much of some bytes of its source a step takes at most. */
    private static long movedOf(long sizeBytes, TableShare source, RebalanceStep step) {
        return step.slots().isEmpty() ? Math.min(sizeBytes, step.sizeBytes())
                : (long) ((double) sizeBytes * (double) step.sizeBytes() / (double) Math.max(1, source.sizeBytes()));
    }

    /** A target needs a margin for its merges. A source of slots writes its parts anew before it deletes them, a few at a time. */
    private static long roomNeeded(SurveyedTable table, List<RebalanceStep> wanted, ShardRoom shard) {
        List<RebalanceStep> incoming = wanted.stream().filter(step -> step.to().equals(shard.name())).toList();
        long inBytes = incoming.stream().mapToLong(step -> localBytes(table, step)).sum()
                + incoming.stream().mapToLong(step -> passingBytes(table, step)).max().orElse(0);
        long marginBytes = inBytes == 0 ? 0 : inBytes / 10 + Math.min(shard.totalBytes() / 20, LARGEST_RESERVE_BYTES);
        TableShare own = table.on(shard.name());
        long rewriteBytes = wanted.stream()
                .filter(step -> step.from().equals(shard.name()) && !step.slots().isEmpty())
                .findFirst()
                .map(first -> Math.min(own.sizeBytes() - first.sizeBytes(), 2 * own.largestPartBytes()))
                .orElse(0L);
        return inBytes + marginBytes + rewriteBytes;
    }

    private ShardChange changeOf(ShardRoom shard, List<SurveyedTable> tables) {
        String name = shard.name();
        long beforeBytes = tables.stream().mapToLong(table -> table.on(name).sizeBytes()).sum();
        long moreBytes = steps.stream()
                .mapToLong(step -> step.to().equals(name) ? step.sizeBytes()
                        : step.from().equals(name) ? -step.sizeBytes() : 0)
                .sum();
        return new ShardChange(name, shard.weight(), shard.isLeaving(),
                tables.stream().anyMatch(table -> table.needs(name)),
                beforeBytes, beforeBytes + moreBytes, shard.freeBytes());
    }

    private static RebalanceStep step(Kind kind, SurveyedTable table, String from, String to, List<Integer> slots,
            long sizeBytes) {
        return new RebalanceStep(kind, table.uuid(), table.name(), from, to, slots, sizeBytes);
    }
}
