package io.millrace.clustertests.simulation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What a seed makes of a world: its size, its times, and which faults it knows. Each run has some of the faults only, since faults
 * that happen all the time hide each other (Groce et al., Swarm Testing, 2012).
 *
 * @param oneInCalls how rare faults of single calls are
 * @param faultEvery about how often something happens to a node
 */
record Plan(long seed, int nodes, int partitions, int consumersPerNode, Duration chaos, int messages, int clients,
        int insertsPerClient, Duration flushInterval, int maxBlockRows, int oneInCalls, Duration faultEvery,
        Duration sessionTimeout, Duration pollInterval, int keptEntries, int hashWindow, boolean restartsInCalm,
        Set<FaultKind> faults, Size size) {

    /** Files are damaged, which somebody must find. */
    static final Set<FaultKind> DAMAGE = Set.of(FaultKind.DISK_FLIP, FaultKind.DISK_TRUNCATE,
            FaultKind.DISK_DELETE);

    Plan {
        faults = Set.copyOf(faults);
    }

    /** The kind of a world, and how much happens in it. Ten small worlds cost as much as an ordinary one, and find most of the same bugs. */
    enum Size {
        ORDINARY, SMALL,
        /** Four nodes that run SQL and jobs. */
        JOBS,
        /** Nodes that run SQL, and users who send statements of all kinds. */
        STATEMENTS,
        /** Three nodes in two shards that run incremental views. */
        VIEWS;

        /** As an option of the command that runs such a world again. */
        String option() {
            return this == ORDINARY ? "" : " --" + name().toLowerCase(Locale.ROOT);
        }
    }

    static Plan of(long seed, Size size) {
        Dice dice = new Dice(seed).split("plan");
        EnumSet<FaultKind> faults = EnumSet.noneOf(FaultKind.class);
        int share = dice.between(1, 10); // of twelve
        Dice later = dice.split("later kinds");
        for (FaultKind kind : FaultKind.values()) {
            // A kind that came later must not change what the seeds meant before.
            if ((kind.compareTo(FaultKind.CLOCK_JUMP) >= 0 ? later : dice).between(1, 12) <= share) {
                faults.add(kind);
            }
        }
        if (size == Size.JOBS) {
            return withJobs(seed, faults, dice);
        }
        if (size == Size.STATEMENTS) {
            return withStatements(seed, faults, dice);
        }
        if (size == Size.VIEWS) {
            return withViews(seed, faults, dice);
        }
        Themes.choose(faults, new Dice(seed).split("theme"));
        if (dice.oneIn(30)) {
            faults.clear(); // now and then a healthy day
        }
        return size == Size.SMALL ? small(seed, faults, dice) : ordinary(seed, faults, dice);
    }

    private static Plan ordinary(long seed, Set<FaultKind> faults, Dice dice) {
        boolean isLong = dice.oneIn(12);
        int nodes = dice.between(2, 4);
        return new Plan(seed, nodes, dice.between(1, 4), dice.oneIn(4) ? 2 : 1,
                Duration.ofMillis(isLong ? dice.between(20_000, 60_000) : dice.between(3_000, 14_000)),
                isLong ? dice.between(50, 400) : dice.between(5, 120),
                dice.between(0, 3), dice.between(1, 6),
                Duration.ofMillis(dice.spread(100, 3_000)), dice.between(2, 40),
                (int) dice.spread(15, 600), Duration.ofMillis(dice.spread(300, 6_000)),
                Duration.ofMillis(dice.between(2_000, 6_000)), Duration.ofMillis(dice.between(3_000, 9_000)),
                faults.contains(FaultKind.SHORT_LOG) ? dice.between(0, 4) : 1000,
                dice.oneIn(3) ? dice.between(3, 12) : 10_000, dice.oneIn(3), faults, Size.ORDINARY);
    }

    /** Fewer of all, in a shorter time, and faults closer together. */
    private static Plan small(long seed, Set<FaultKind> faults, Dice dice) {
        return new Plan(seed, dice.oneIn(4) ? 3 : 2, dice.between(1, 2), dice.oneIn(6) ? 2 : 1,
                Duration.ofMillis(dice.between(500, 3_500)), dice.between(2, 25),
                dice.between(0, 2), dice.between(1, 3),
                Duration.ofMillis(dice.spread(30, 800)), dice.between(1, 12),
                (int) dice.spread(8, 200), Duration.ofMillis(dice.spread(100, 1_500)),
                Duration.ofMillis(dice.between(500, 1_500)), Duration.ofMillis(dice.between(800, 2_000)),
                faults.contains(FaultKind.SHORT_LOG) ? dice.between(0, 3) : 1000,
                dice.oneIn(3) ? dice.between(2, 6) : 10_000, dice.oneIn(4), faults, Size.SMALL);
    }

    /** No copy is destroyed and no message is lost, so each job must come to its end. The other tables have next to no rows. */
    private static Plan withJobs(long seed, Set<FaultKind> faults, Dice dice) {
        keepAllData(faults);
        return new Plan(seed, 4, 1, 1, Duration.ofMillis(dice.between(8_000, 25_000)), 2, 0, 1, Duration.ofSeconds(1),
                10,
                (int) dice.spread(100, 3_000), Duration.ofMillis(dice.spread(1_000, 10_000)),
                Duration.ofMillis(dice.between(2_000, 6_000)), Duration.ofMillis(dice.between(6_000, 12_000)), 1000,
                10_000, false,
                faults, Size.JOBS);
    }

    /** It begins with two or three nodes. More may join. */
    private static Plan withStatements(long seed, Set<FaultKind> faults, Dice dice) {
        keepAllData(faults);
        return new Plan(seed, dice.oneIn(3) ? 3 : 2, 1, 1, Duration.ofMillis(dice.between(6_000, 16_000)), 0, 0, 1,
                Duration.ofSeconds(1), 10, (int) dice.spread(200, 5_000), Duration.ofMillis(dice.spread(1_000, 10_000)),
                Duration.ofMillis(dice.between(1_000, 3_000)), Duration.ofMillis(dice.between(4_000, 8_000)), 1000,
                10_000, false, faults, Size.STATEMENTS);
    }

    /** The second shard has one replica, so no copy may be destroyed. Nothing reads Kafka. */
    private static Plan withViews(long seed, Set<FaultKind> faults, Dice dice) {
        keepAllData(faults);
        faults.removeAll(EnumSet.range(FaultKind.KAFKA_REBALANCE, FaultKind.KAFKA_CALL_FAILS));
        return new Plan(seed, 3, 1, 1, Duration.ofMillis(dice.between(6_000, 16_000)), 0, 0, 1, Duration.ofSeconds(1),
                10, (int) dice.spread(200, 5_000), Duration.ofMillis(dice.spread(1_000, 8_000)),
                Duration.ofMillis(dice.between(1_000, 3_000)), Duration.ofMillis(dice.between(4_000, 8_000)), 1000,
                10_000, false, faults, Size.VIEWS);
    }

    private static void keepAllData(Set<FaultKind> faults) {
        faults.retainAll(EnumSet.range(FaultKind.KILL_ONE, FaultKind.KAFKA_CALL_FAILS));
        faults.removeAll(DAMAGE);
        faults.removeAll(
                Set.of(FaultKind.TWIN, FaultKind.KAFKA_RETENTION, FaultKind.KAFKA_RECREATED, FaultKind.KAFKA_HANG));
    }

    boolean hasJobs() {
        return size == Size.JOBS;
    }

    boolean hasStatements() {
        return size == Size.STATEMENTS;
    }

    boolean hasViews() {
        return size == Size.VIEWS;
    }

    /** Whether all tables are made by SQL. */
    boolean hasOnlySql() {
        return hasStatements() || hasViews();
    }

    boolean hasSql() {
        return hasJobs() || hasOnlySql();
    }

    /** The tables that each node opens without SQL, and that a consumer without views fills. A world of statements or views has none. */
    List<Tables.Target> fixedTables() {
        return hasOnlySql() ? List.of() : Tables.TARGETS;
    }

    boolean hasMerges() {
        return has(FaultKind.MERGE) || has(FaultKind.OPTIMIZE);
    }

    boolean has(FaultKind kind) {
        return faults.contains(kind);
    }
}
