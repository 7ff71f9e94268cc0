package io.millrace.rebalance.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.millrace.coordination.shard.Placement;
import io.millrace.rebalance.run.RebalanceStep.Kind;
import io.millrace.rebalance.run.SurveyedTable.BySlots;
import io.millrace.rebalance.run.SurveyedTable.Moving;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RebalancePlannerTest {
    private static final long GIB = 1L << 30;
    private static final UUID TABLE = new UUID(0, 1);

    static ShardRoom shard(String name, int weight, boolean isLeaving) {
        return new ShardRoom(name, weight, isLeaving, 1000 * GIB, 1000 * GIB);
    }

    private static List<ShardRoom> active(String... names) {
        return List.of(names).stream().map(name -> shard(name, 1, false)).toList();
    }

    private static Placement spread(List<ShardRoom> shards) {
        SequencedMap<String, Integer> weights = new LinkedHashMap<>();
        shards.forEach(shard -> weights.put(shard.name(), shard.weight()));
        return Placement.spread("k", weights);
    }

    private static SurveyedTable table(Moving moving, Map<String, Long> bytes) {
        Map<String, TableShare> shares = new HashMap<>();
        bytes.forEach((shard, size) -> shares.put(shard, new TableShare(size, size, size / 100, size / 10, false)));
        return new SurveyedTable(TABLE, "t", moving, shares, Optional.empty());
    }

    /** Each slot has 1,000 bytes. */
    static SurveyedTable placed(Placement placement) {
        Map<String, Long> bytes = new HashMap<>();
        placement.slots().forEach(shard -> bytes.merge(shard, 1000L, Long::sum));
        return table(new BySlots(placement, true, Map.of(), Optional.empty()), bytes);
    }

    private static RebalancePlan plan(List<ShardRoom> shards, SurveyedTable... tables) {
        return RebalancePlanner.plan(shards, List.of(tables));
    }

    private static Placement after(Placement start, List<RebalanceStep> steps) {
        Placement placement = start;
        for (RebalanceStep step : steps) {
            assertThat(placement.slotsOf(step.from()).containsAll(step.slots())).isTrue();
            placement = placement.withSlots(step.slots(), step.to());
        }
        return placement;
    }

    @Test
    void aThirdShardGetsAThirdEvenlyOverTheSlotNumbers() {
        Placement start = spread(active("1", "2"));
        RebalancePlan plan = plan(active("1", "2", "3"), placed(start));
        assertThat(plan.steps()).extracting(RebalanceStep::from, RebalanceStep::to)
                .containsExactly(tuple("1", "3"), tuple("2", "3"));
        assertThat(plan.shards())
                .allSatisfy(shard -> assertThat(shard.afterBytes()).isCloseTo(4_096_000L / 3, within(1000L)));
        Placement end = after(start, plan.steps());
        for (int from = 0; from < 4000; from += 30) {
            assertThat(end.slots().subList(from, from + 30).stream().filter("3"::equals).count()).isBetween(7L, 13L);
        }
        assertThat(end.encode().length()).isLessThan(600);
    }

    @Test
    void anyChangeOfShardsMovesOnlyWhatItMustAndEndsAlikeFromAnyStep() {
        for (long seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            List<ShardRoom> shards = new ArrayList<>(IntStream.range(0, 1 + random.nextInt(4))
                    .mapToObj(number -> shard("s" + number, 1 + random.nextInt(5), false))
                    .toList());
            Placement placement = random.nextBoolean() ? spread(shards) : Placement.allOn("k", "s0");
            for (int change = 0; change < 3; change++) {
                shards.replaceAll(it -> shard(it.name(), 1 + random.nextInt(5), random.nextInt(4) == 0));
                shards.add(random.nextInt(shards.size() + 1), shard("n" + change, 1 + random.nextInt(5), false));
                placement = checkedEnd(shards, placement, random, "seed " + seed);
                shards.removeIf(ShardRoom::isLeaving);
            }
        }
    }

    private static Placement checkedEnd(List<ShardRoom> shards, Placement start, Random random, String seed) {
        List<RebalanceStep> steps = plan(shards, placed(start)).steps();
        Placement end = after(start, steps);
        double weights = shards.stream().mapToInt(ShardRoom::share).sum();
        long gained = 0;
        for (ShardRoom shard : shards) {
            int count = end.slotsOf(shard.name()).size();
            assertThat((double) count).as(seed).isCloseTo(start.slotCount() * shard.share() / weights, within(0.999));
            gained += Math.max(0, count - start.slotsOf(shard.name()).size());
        }
        assertThat(steps.stream().mapToLong(step -> step.slots().size()).sum()).as(seed).isEqualTo(gained);
        assertThat(steps).as(seed).hasSizeLessThan(shards.size());
        assertThat(plan(shards, placed(end)).steps()).as(seed).isEmpty();
        Placement halfway = after(start, steps.subList(0, random.nextInt(steps.size() + 1)));
        assertThat(after(halfway, plan(shards, placed(halfway)).steps())).as(seed).isEqualTo(end);
        return end;
    }

    /** Each slot has the same share of these bytes. */
    private static SurveyedTable large(Placement placement, long sizeBytes) {
        Map<String, Long> bytes = new HashMap<>();
        placement.slots().forEach(shard -> bytes.merge(shard, sizeBytes / placement.slotCount(), Long::sum));
        return table(new BySlots(placement, true, Map.of(), Optional.empty()), bytes);
    }

    @Test
    void aLargeMoveIsCutIntoAFewAndEndsAlikeAfterAnyOfThem() {
        Placement start = Placement.allOn("k", "1");
        List<ShardRoom> two = active("1", "2");
        assertThat(plan(two, large(start, 15 * GIB)).steps()).hasSize(1);
        assertThat(plan(two, large(start, 32 * GIB)).steps()).extracting(RebalanceStep::sizeBytes)
                .containsExactly(4 * GIB, 4 * GIB, 4 * GIB, 4 * GIB);
        assertThat(plan(two, large(start, 800 * GIB)).steps()).hasSize(8);

        List<ShardRoom> four = active("1", "2", "3", "4");
        List<RebalanceStep> steps = plan(four, large(start, 800 * GIB)).steps();
        assertThat(steps).hasSize(12);
        Placement end = after(start, plan(four, placed(start)).steps());
        for (int done = 0; done <= steps.size(); done++) {
            Placement stopped = after(start, steps.subList(0, done));
            assertThat(after(stopped, plan(four, large(stopped, 800 * GIB)).steps())).isEqualTo(end);
        }
    }

    @Test
    void aFullShardThatLeavesGivesAllAtOnce() {
        SurveyedTable table = large(Placement.allOn("k", "1"), 800 * GIB);
        assertThat(plan(List.of(shard("1", 1, true), shard("2", 1, false)), table).steps()).hasSize(8);
        assertThat(plan(List.of(new ShardRoom("1", 1, true, GIB, 801 * GIB), shard("2", 1, false)), table).steps())
                .hasSize(1);
    }

    @Test
    void straysEndOnTheShardsOfTheirSlotsAndMoveOnce() {
        for (long seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            Placement placement = spread(active("1", "2", "3")).withEnforced(false);
            Map<String, Map<Integer, Long>> rows = new HashMap<>();
            for (String shard : List.of("1", "2", "3", "4")) {
                rows.put(shard, new HashMap<>());
                random.ints(20, 0, 50).forEach(slot -> rows.get(shard).put(slot, 1L));
            }
            List<RebalanceStep> steps = plan(
                    List.of(shard("1", 1, false), shard("2", 1, true), shard("3", 1, false), shard("4", 2, false)),
                    table(new BySlots(placement, true, rows, Optional.empty()),
                            Map.of("1", 20L, "2", 20L, "3", 20L, "4", 20L)))
                    .steps();
            assertThat(steps.getLast().kind()).isEqualTo(Kind.ENFORCE);
            Map<Integer, String> arrived = new HashMap<>();
            for (RebalanceStep step : steps.subList(0, steps.size() - 1)) {
                for (int slot : step.slots()) {
                    assertThat(placement.shardOf(slot)).isEqualTo(step.kind() == Kind.SLOTS ? step.from() : step.to());
                    if (rows.get(step.from()).remove(slot) != null) {
                        assertThat(arrived.put(slot, step.to())).as("seed " + seed).isIn(null, step.to());
                        rows.get(step.to()).put(slot, 1L);
                    }
                }
                placement = placement.withSlots(step.slots(), step.to());
            }
            assertThat(new BySlots(placement, true, rows, Optional.empty()).hasStrays()).as("seed " + seed).isFalse();
        }
    }

    @Test
    void straysWithoutAnOrderAreRefusedButAPlacementWithoutStraysIsEnforced() {
        Placement placement = spread(active("1", "2")).withEnforced(false);
        Optional<RefusedTable> noOrder = Optional.of(new RefusedTable("t", "no order"));
        RebalancePlan refused = plan(active("1", "2"),
                table(new BySlots(placement, true, Map.of("1", Map.of(1, 5L)), noOrder), Map.of("1", 5L)));
        assertThat(refused.steps()).isEmpty();
        assertThat(refused.refusals()).containsExactly(noOrder.get());
        assertThat(plan(active("1", "2"),
                table(new BySlots(placement, false, Map.of("1", Map.of(2, 5L)), noOrder), Map.of("1", 5L))).steps())
                .extracting(RebalanceStep::kind)
                .containsExactly(Kind.PLACE, Kind.ENFORCE);
    }

    @Test
    void partsMoveOnlyIfThatHelps() {
        Moving parts = new SurveyedTable.ByParts();
        assertThat(plan(active("1", "2"), table(parts, Map.of("1", 1080L, "2", 920L))).steps()).isEmpty();
        assertThat(plan(active("1", "2", "3"), table(parts, Map.of("1", 3000L, "2", 3000L))).steps())
                .extracting(RebalanceStep::kind, RebalanceStep::from, RebalanceStep::sizeBytes)
                .containsExactly(tuple(Kind.PARTS, "1", 1000L), tuple(Kind.PARTS, "2", 1000L));
        SurveyedTable onePart = new SurveyedTable(TABLE, "t", parts,
                Map.of("1", new TableShare(9, 900, 900, 900, false)), Optional.empty());
        assertThat(plan(active("1", "2"), onePart).steps()).isEmpty();
        assertThat(plan(List.of(shard("1", 1, true), shard("2", 1, false), shard("3", 1, false)), onePart).steps())
                .extracting(RebalanceStep::kind, RebalanceStep::sizeBytes)
                .containsExactly(tuple(Kind.ALL_PARTS, 900L));
    }

    @Test
    void aTableWithoutRoomIsRefusedAndTheNextStillMoves() {
        List<ShardRoom> shards = List.of(shard("1", 1, false), new ShardRoom("2", 1, false, 10 * GIB, 100 * GIB));
        Moving parts = new SurveyedTable.ByParts();
        RebalancePlan plan = plan(shards, table(parts, Map.of("1", 10 * GIB)), table(parts, Map.of("1", 8 * GIB)),
                table(parts, Map.of("1", 2 * GIB)));
        assertThat(plan.steps()).extracting(RebalanceStep::sizeBytes).containsExactly(5 * GIB, GIB);
        assertThat(plan.refusals()).singleElement()
                .extracting(RefusedTable::reason)
                .asString()
                .startsWith("Shard 2 has no room");

        List<ShardRoom> fullSource = List.of(new ShardRoom("1", 1, false, 1000, GIB), shard("2", 1, false));
        assertThat(plan(fullSource, placed(Placement.allOn("k", "1"))).refusals()).singleElement()
                .extracting(RefusedTable::reason)
                .asString()
                .startsWith("Shard 1 has no room");
    }

    @Test
    void coldPartsNeedRoomOnlyToPassThrough() {
        TableShare share = new TableShare(9, 5000 * GIB, 1, 4 * GIB, false, 4990 * GIB);
        for (Moving moving : List.of(new SurveyedTable.ByParts(), placed(Placement.allOn("k", "1")).moving())) {
            SurveyedTable table = new SurveyedTable(TABLE, "t", moving, Map.of("1", share), Optional.empty());
            RebalancePlan plan = plan(List.of(shard("1", 1, true), new ShardRoom("2", 1, false, 21 * GIB, 100 * GIB)),
                    table);
            assertThat(plan.refusals()).isEmpty();
            assertThat(plan.shards().getLast().afterBytes()).isEqualTo(5000 * GIB);
            assertThat(plan(List.of(shard("1", 1, true), new ShardRoom("2", 1, false, 20 * GIB, 100 * GIB)), table)
                    .refusals()).hasSize(1);
        }
    }

    @Test
    void aLeavingShardIsRemovableOnlyWithoutRowsSlotsAndUnknownTables() {
        List<ShardRoom> shards = List.of(shard("1", 1, false), shard("2", 1, true));
        assertThat(plan(shards, placed(Placement.allOn("k", "1"))).removable()).containsExactly("2");
        RebalancePlan unsent = plan(shards, table(new SurveyedTable.BySending(), Map.of("2", 7L)));
        assertThat(unsent.waits()).containsExactly("shard 2 has 7 messages for t that are not sent yet");
        RebalancePlan passing = plan(shards,
                table(new SurveyedTable.OnlySlots(Placement.allOn("k", "2"), true), Map.of()));
        assertThat(passing.steps()).extracting(RebalanceStep::kind).containsExactly(Kind.REASSIGN);
        RebalancePlan detached = plan(shards, table(new SurveyedTable.Unknown("detached", true), Map.of()));
        assertThat(detached.refusals()).hasSize(1);
        assertThat(List.of(unsent, passing, detached)).allSatisfy(plan -> assertThat(plan.removable()).isEmpty());
    }
}
