package io.millrace.clustertests.simulation;

import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.jobs.runner.JobFailpoints;
import io.millrace.sql.settings.SettingValues;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * In a world with jobs: two shards of two replicas that speak SQL, a stream of messages and one of inserts, operators, and readers. Its
 * model is the number of steps that each key has had. One thread.
 */
final class JobWork {
    static final String TOPIC = "steps";
    static final String GROUP = "jobs";
    private static final long MS = 1_000_000;
    private static final int KEYS = 6;
    private static final String WHOLE = " SETTINGS fallback_to_stale_replicas_for_distributed_queries = 0";

    private final World world;
    private final Fibers fibers;
    private final Dice dice;
    private final SqlClients clients;
    private final SettingValues settings;
    private final int partitionCount;
    private final List<JobTarget> targets = new ArrayList<>(List.of(JobTarget.INSERTED));
    private final Map<JobTarget, Integer> worths = new LinkedHashMap<>();
    private final long[] producedSteps = new long[KEYS];
    private final long[] insertedSteps = new long[KEYS];
    /** By table and node: the rows that a query of that node's own table has shown. */
    private final Map<String, Set<List<Long>>> shown = new HashMap<>();
    /** By key, the steps whose INSERT was acknowledged. */
    private long[] acknowledgedSteps = new long[KEYS];
    private long readCount;
    private final List<Fibers.Fiber> users = new ArrayList<>();
    private @Nullable SimulatedProcess outside;
    /** By shard, the node whose batch waits until another has committed one. */
    private final Map<String, SimulatedNode> overtaken = new HashMap<>();
    private boolean isSetUp;
    private boolean isJudged;
    private String difference = "";

    JobWork(World world) {
        this.world = world;
        this.fibers = world.fibers();
        this.dice = world.dice("jobs");
        this.clients = new SqlClients(world);
        this.settings = SettingValues
                .of(Map.of("max_threads", "1", "max_insert_block_size", Long.toString(dice.spread(8, 300))));
        this.partitionCount = dice.between(1, 3);
        for (int i = dice.between(2, 4); i > 0; i--) {
            JobTarget.Kind[] kinds = JobTarget.Kind.values();
            JobTarget.Kind kind = targets.size() == 1 ? JobTarget.Kind.PLAIN : kinds[dice.between(0, kinds.length - 1)];
            targets.add(JobTarget.of("t" + targets.size(), kind, plain(targets), dice));
        }
    }

    private static List<JobTarget> plain(Collection<JobTarget> all) {
        return all.stream().filter(target -> target.kind() == JobTarget.Kind.PLAIN).toList();
    }

    boolean isOn() {
        return world.plan().hasJobs();
    }

    SettingValues settings() {
        return settings;
    }

    long rowCount() {
        return worths.keySet().stream().mapToLong(target -> LongStream.of(stepsOf(target)).sum()).sum();
    }

    private long[] stepsOf(JobTarget target) {
        return target.isInserted() ? insertedSteps : producedSteps;
    }

    void start() {
        if (isOn()) {
            world.kafka().createTopic(TOPIC, partitionCount);
            outside = world.newProcess("user");
            users.add(fibers.start(outside, "producer", this::produce));
            users.add(fibers.start(outside, "setup", this::setUp));
        }
    }

    private void setUp() {
        Set<SimulatedNode> entered = new HashSet<>();
        while (entered.size() < world.nodes().size()) {
            fibers.delay(50 * MS);
            world.nodes().stream().filter(SimulatedNode::isUp).forEach(entered::add);
        }
        clients.sendUntilDone("CREATE TABLE IF NOT EXISTS " + JobTarget.QUEUE + " UUID '" + world.uuid(dice)
                + "' (key UInt32, step UInt32) ENGINE = Kafka('broker:1', '" + TOPIC + "', '" + GROUP
                + "', 'CSV') SETTINGS kafka_flush_interval_ms = " + dice.spread(100, 1_500));
        targets.forEach(target -> target.tables(() -> world.uuid(dice)).forEach(clients::sendUntilDone));
        isSetUp = true;
        users.add(fibers.start(outside, "inserter", this::insert));
        users.add(fibers.start(outside, "reader", this::read));
        int operatorCount = dice.between(1, 2);
        for (int i = 0; i < operatorCount; i++) {
            int number = i;
            JobOperator operator = new JobOperator(world, clients, dice.split("operator " + i), worths);
            users.add(fibers.start(outside, "operator-" + i,
                    () -> operator.run(targets.stream()
                            .filter(target -> targets.indexOf(target) % operatorCount == number)
                            .toList())));
        }
    }

    boolean isSettingUp() {
        return isOn() && !isSetUp;
    }

    private void produce() {
        while (world.isChaos()) {
            for (int i = dice.between(1, 4); i > 0; i--) {
                int key = dice.between(0, KEYS - 1);
                var _ = world.kafka()
                        .append(new TopicPartition(TOPIC, key % partitionCount), key + "," + producedSteps[key]++);
            }
            fibers.delay(dice.spread(20, 800) * MS);
        }
    }

    /** A block is sent until it is acknowledged, and sometimes once more. */
    private void insert() {
        while (world.isChaos()) {
            String insert = dice.ints(dice.between(1, 4), 0, KEYS)
                    .mapToObj(key -> "(" + key + ", " + insertedSteps[key] + ", " + ++insertedSteps[key] + ")")
                    .collect(Collectors.joining(", ",
                            "INSERT INTO " + JobTarget.INSERTED.whole() + " (key, step, total) VALUES ", ""));
            clients.sendUntilDone(insert);
            acknowledgedSteps = insertedSteps.clone();
            fibers.delay(dice.spread(20, 1_500) * MS);
            if (dice.oneIn(5)) {
                world.fired(FaultKind.CLIENT_RETRIES);
                var _ = clients.send(clients.anyNode(), insert);
            }
        }
    }

    private void read() {
        while (world.isChaos()) {
            fibers.delay(dice.spread(5, 200) * MS);
            List<JobTarget> readable = plain(worths.keySet());
            if (!readable.isEmpty()) {
                read(readable.get(dice.between(0, readable.size() - 1)), clients.anyNode(), dice.oneIn(2));
            }
        }
    }

    /**
     * No answer has a row twice, or lacks one that both replicas of a shard have shown. Every other query of all shards refuses replicas
     * that are behind. Its answer must have every committed row, whether or not the node has applied the cutover of the table's POPULATE.
     */
    private void read(JobTarget target, SimulatedNode node, boolean isOfAllShards) {
        String table = isOfAllShards ? target.whole() : target.name();
        Set<List<Long>> own = shownBy(target, node);
        // REPROCESS may put the other rows into another shard.
        Set<List<Long>> owed = isOfAllShards ? settled(target) : new HashSet<>(target.isOrdered() ? own : Set.of());
        boolean isWhole = isOfAllShards && readCount++ % 2 == 0;
        if (isWhole) {
            owed.addAll(committed(target));
        }
        // Until a node has applied the cutover, its rows may be of a cancelled job, which takes them back.
        boolean isFilled = target.source().isEmpty() || (node.isUp() && node.running().sql().hasFilled(target.view()));
        clients.send(node, "SELECT key, step FROM " + table + (isWhole ? WHOLE : "")).ifPresent(rows -> {
            Set<List<Long>> distinct = new HashSet<>(rows);
            owed.removeAll(distinct);
            if (distinct.size() < rows.size()) {
                world.report(
                        new Violation(Violation.Kind.DUPLICATE, node + " shows rows of " + table + " twice: " + rows));
            } else if (!owed.isEmpty()) {
                world.report(
                        new Violation(Violation.Kind.LOST_WRITE, node + " lacks " + owed + " in " + table));
            } else if (!isOfAllShards && isFilled) {
                own.addAll(distinct);
            }
        });
    }

    private Set<List<Long>> shownBy(JobTarget target, SimulatedNode node) {
        return shown.computeIfAbsent(target.name() + " " + node, _ -> new HashSet<>());
    }

    /** The rows of acknowledged inserts, and those that any node has shown. */
    private Set<List<Long>> committed(JobTarget target) {
        Set<List<Long>> rows = new HashSet<>();
        world.nodes().forEach(node -> rows.addAll(shownBy(target, node)));
        for (int key = 0; target.isInserted() && key < KEYS; key++) {
            for (long step = 0; step < acknowledgedSteps[key]; step++) {
                rows.add(List.of((long) key, step));
            }
        }
        return rows;
    }

    private Set<List<Long>> settled(JobTarget target) {
        return IntStream.range(0, 2)
                .boxed()
                .flatMap(shard -> shownBy(target, world.nodes().get(shard)).stream()
                        .filter(shownBy(target, world.nodes().get(shard + 2))::contains))
                .collect(Collectors.toCollection(HashSet::new));
    }

    void reached(SimulatedNode node, SimulatedProcess process, String failpoint) {
        if (isOn() && world.isChaos() && failpoint.equals(DdlFailpoints.AFTER_EFFECTS)) {
            // It may just have swapped a table, and that is when a replica lacks rows.
            readAtOnce(node);
        }
        if (isOn() && world.isChaos() && failpoint.equals(ReplicaFailpoints.AFTER_FETCH)
                && fibers.current().name().startsWith("fetch-large")) {
            // The parts of an overwrite arrive one by one, with queries and faults in between.
            fibers.delay(dice.spread(1, 1_500) * MS);
            readAtOnce(node);
        }
        overtake(node, process, failpoint);
        strike(node, process, failpoint);
    }

    private void readAtOnce(SimulatedNode node) {
        for (JobTarget target : plain(worths.keySet())) {
            fibers.start(outside, "quick reader", () -> read(target, node, false));
        }
    }

    /** A node loses its lease just before it commits a batch, and tries that commit between two batches of its successor. */
    private void overtake(SimulatedNode node, SimulatedProcess process, String failpoint) {
        if (!failpoint.startsWith("job.3") || !world.isChaos() || world.plan().faults().isEmpty()) {
            return;
        }
        String shard = node.shard();
        if (failpoint.equals(JobFailpoints.AFTER_BATCH)) {
            if (!overtaken.getOrDefault(shard, node).equals(node)) {
                overtaken.remove(shard);
                fibers.delay(500 * MS);
            }
        } else if (!overtaken.containsKey(shard) && dice.oneIn(15)) {
            world.trace(process, "is overtaken at " + failpoint);
            world.fired(FaultKind.ZK_EXPIRED);
            overtaken.put(shard, node);
            node.ifUp(running -> running.link().expire());
            for (int i = 0; i < 100 && node.equals(overtaken.get(shard)); i++) {
                fibers.delay(50 * MS);
            }
            overtaken.remove(shard, node);
        }
    }

    /** Kills, pauses or disconnects a node at a step of a job. */
    private void strike(SimulatedNode node, SimulatedProcess process, String failpoint) {
        if (!failpoint.startsWith("job.") || !world.isChaos() || world.plan().faults().isEmpty()
                || !dice.oneIn(failpoint.startsWith("job.3") ? 15 : 8)) {
            return;
        }
        world.trace(process, "reaches " + failpoint);
        FaultKind kind = FaultCounts.AT_JOB_STEPS.get(dice.between(0, FaultCounts.AT_JOB_STEPS.size() - 1));
        world.fired(kind);
        world.counts().reached(failpoint + " with " + kind);
        switch (kind) {
            case KILL_AT_FAILPOINT -> {
                node.killAndRestart(process, dice.spread(1, 5_000) * MS);
                fibers.never();
            }
            case PAUSE_AT_FAILPOINT -> node.pause(dice.between(100, 10_000) * MS);
            default -> node.zooKeeperAway(dice.spread(20, 8_000) * MS);
        }
        fibers.delay(1);
    }

    /** What must still happen in the calm. Starts the comparison with the model once the users are done. */
    List<String> unfinished() {
        if (!isOn()) {
            return List.of();
        }
        List<String> open = new ArrayList<>();
        users.stream()
                .filter(Fibers.Fiber::isAlive)
                .forEach(user -> open.add(user.name() + " is not done; " + difference
                        + " its last failure: " + clients.lastFailureOf(user.name())));
        JobOperator.jobs(world).stream().filter(JobOperator.Stored::isOpen).forEach(job -> open.add(job + " is open"));
        world.nodes().forEach(node -> node.ifUp(process -> {
            Catalog catalog = process.sql().catalog();
            if (!catalog.jobs().isEmpty() || catalog.tables().anyMatch(TableEntry::isFilling)) {
                open.add(node + " has hidden tables or filling views");
            }
        }));
        if (open.isEmpty() && !isJudged) {
            isJudged = true;
            world.nodes().forEach(node -> node.ifUp(process -> process.sql().freeDroppedTables()));
            users.add(fibers.start(outside, "judge", this::judge));
            open.add("the tables are compared");
        }
        return open;
    }

    /** Each pair of a replica of either shard must come to equal the model. Too little may be a matter of time, and too much never is. */
    private void judge() {
        for (JobTarget target : targets) {
            Map<Long, Long> model = new TreeMap<>();
            long[] steps = stepsOf(target);
            IntStream.range(0, KEYS)
                    .filter(key -> steps[key] > 0)
                    .forEach(key -> model.put((long) key, target.total(steps[key], worths.get(target))));
            for (int first = 0; first < world.nodes().size(); first += 2) {
                for (int tries = 0; !isEqual(target, world.nodes().subList(first, first + 2), model); tries++) {
                    if (tries == 60) {
                        world.report(new Violation(Violation.Kind.LOST_WRITE, difference));
                    }
                    fibers.delay(500 * MS);
                }
            }
        }
    }

    private boolean isEqual(JobTarget target, List<SimulatedNode> nodes, Map<Long, Long> model) {
        Map<Long, Long> totals = new TreeMap<>();
        nodes.forEach(node -> clients.send(node, target.totals(target.name()))
                .ifPresent(rows -> rows.forEach(row -> totals.merge(row.getFirst(), row.getLast(), Long::sum))));
        difference = nodes + " have " + totals + " in " + target + ", and the model has " + model;
        if (totals.entrySet().stream().anyMatch(each -> each.getValue() > model.getOrDefault(each.getKey(), 0L))) {
            world.report(new Violation(Violation.Kind.DUPLICATE, difference));
        }
        return totals.equals(model);
    }
}
