package io.millrace.clustertests.simulation;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.partrepair.LostPartRepair;
import io.millrace.storage.partrepair.NotReplayableException;
import io.millrace.storage.partrepair.RepairFailpoints;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaFailpoints;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Loses the disk with the last copy of parts, gives blocks again as Kafka would, and judges what is declared lost. One thread. */
final class RecoveryWork {
    private static final long MS = 1_000_000;
    private static final Duration MERGE_TIME = Duration.ofSeconds(5);
    /** Faults at the steps go on into the calm, where most recoveries run. So their number is limited. */
    private static final int STEP_FAULTS = 3;

    private final World world;
    private final Dice dice;
    private final Duration maxWait;
    private final Set<SimulatedNode> notFetching = new HashSet<>();
    private int stepFaultCount;
    private long stalledUntilNs;
    private @Nullable SimulatedNode wiped;
    /** The inserts that the wiped node has yet to show, by table. */
    private final Map<Tables.Target, Set<PartId>> owed = new LinkedHashMap<>();

    RecoveryWork(World world) {
        this.world = world;
        this.dice = world.dice("recovery");
        this.maxWait = Duration.ofMillis(dice.spread(100, 5_000));
    }

    LostPartRepair startOn(NodeProcess process, ReplicaContext context) {
        return new LostPartRepair(context, process.replicas(), process.merges(),
                (table, ranges, _, taker) -> replay(table, ranges, taker), maxWait, Meters.NONE);
    }

    private boolean replay(UUID table, List<SourceRange> ranges, Predicate<InsertRows> taker) {
        world.fibers().delay(dice.spread(1, 100) * MS);
        if (world.kafka().isBrokerAway()) {
            throw new RetriableException("no broker answers");
        }
        if (!isInKafka(ranges)) {
            throw new NotReplayableException("the messages are gone");
        }
        Tables.Target target = Tables.TARGETS.stream()
                .filter(each -> each.id().equals(table))
                .findFirst()
                .orElseThrow(() -> new RetriableException("the tables of jobs lose no copy"));
        List<Message> rows = ranges.stream().flatMap(range -> world.oracle().rowsOf(range).stream()).toList();
        List<Message> ofAnotherView = rows.stream()
                .map(row -> new Message(row.id(), "", row.partition(), row.offset() + 1))
                .toList();
        return Stream.of(ofAnotherView, rows)
                .anyMatch(each -> taker.test(Rows.forTarget(target, Rows.block(each), ranges)));
    }

    private boolean isInKafka(List<SourceRange> ranges) {
        return !ranges.isEmpty() && ranges.stream()
                .allMatch(range -> world.kafka().begin(range.topicId(), range.topicPartition()) <= range.firstOffset());
    }

    void start() {
        world.auditor().tables().forEach(model -> model.onLoss((part, whole) -> judgeLoss(model, part, whole)));
        Plan plan = world.plan();
        // With a short log, a part may rightly wait for an operator.
        if (plan.has(FaultKind.LAST_COPY_LOST) && plan.hasMerges() && !plan.has(FaultKind.SHORT_LOG)) {
            int chaosMs = (int) plan.chaos().toMillis();
            int wipeMs = dice.between(chaosMs / 2, chaosMs - 1);
            SimulatedNode victim = world.nodes().get(dice.next31() % world.nodes().size());
            // Each node stops fetching at its own time, so they are left with different sources.
            world.nodes()
                    .stream()
                    .filter(node -> node != victim)
                    .forEach(node -> world.fibers()
                            .after(dice.between(0, wipeMs - 1) * MS, () -> notFetching.add(node)));
            world.fibers()
                    .after(wipeMs * MS, dice.oneIn(4) ? () -> wipe(victim)
                            : () -> victim.ifUp(process -> mergeAndWipe(victim, process)));
            world.fibers().after(wipeMs * MS + MERGE_TIME.toNanos(), notFetching::clear);
        }
    }

    private void mergeAndWipe(SimulatedNode victim, NodeProcess process) {
        process.spawn("last merge", () -> {
            try {
                for (Tables.Target target : Tables.TARGETS) {
                    process.merges()
                            .find(target.id())
                            .orElseThrow()
                            .optimize(new OptimizeRequest(Optional.empty(), false, MergeRule.KEEP_ALL, MERGE_TIME,
                                    false),
                                    Allowance.unlimited());
                }
            } catch (RetriableException | UnknownOutcomeException | SupersededException | UserException e) {
                world.trace(process.process(), "the last merge failed: " + e.getMessage());
            } catch (CorruptionException e) {
                victim.disk().readDamage(e);
            }
            if (victim.running() == process) {
                world.fibers().after(0, () -> wipe(victim));
            }
        });
    }

    private void wipe(SimulatedNode victim) {
        notFetching.clear();
        boolean hasWitness = world.nodes()
                .stream()
                .anyMatch(node -> node != victim && node.isUp() && Tables.TARGETS.stream()
                        .map(node.running()::table)
                        .allMatch(table -> table.firstFill().isComplete() && table.view().appliedIndex() >= 0));
        if (!hasWitness || !victim.isUp() || world.counts().hasFired(Plan.DAMAGE)
                || world.counts().hasFired(Set.of(FaultKind.QUORUM_WIPED))) {
            return;
        }
        world.fired(FaultKind.LAST_COPY_LOST);
        Tables.TARGETS.forEach(target -> owed.put(target, victim.reader().shown(target)));
        wiped = victim;
        victim.wipe();
        world.quorumWork().wiped(victim);
        victim.restartAfter(dice.spread(1, 8_000) * MS);
        if (world.plan().has(FaultKind.KAFKA_BROKER_AWAY)) {
            world.kafka().brokerAway(dice.spread(1_000, 20_000) * MS);
        }
    }

    void reached(SimulatedNode node, SimulatedProcess process, String failpoint) {
        while (failpoint.equals(ReplicaFailpoints.BEFORE_FETCH) && notFetching.contains(node)) {
            world.fibers().delay(200 * MS);
        }
        if (failpoint.equals(RepairFailpoints.BEFORE_LOSS)) {
            world.auditor().tables().forEach(model -> model.wiped(insert -> !isOnSomeDisk(model, insert)));
        }
        if (wiped == null || !failpoint.startsWith("recover.") || stepFaultCount == STEP_FAULTS || !dice.oneIn(12)) {
            return;
        }
        stepFaultCount++;
        world.trace(process, "reaches " + failpoint);
        if (dice.oneIn(2)) {
            node.killAndRestart(process, dice.spread(1, 5_000) * MS);
            world.fibers().never();
        }
        long stallNs = dice.spread(500, 5_000) * MS;
        stalledUntilNs = Math.max(stalledUntilNs, world.fibers().nowNs() + stallNs);
        world.fibers().delay(stallNs); // so that another replica overtakes
    }

    /** A stalled repair may still replace its part, although a fetch has brought that meanwhile. */
    List<String> unfinished() {
        return world.fibers().nowNs() < stalledUntilNs ? List.of("a repair is stalled") : List.of();
    }

    /** A replica that calls its first fill complete shows all rows from before. */
    void look() {
        SimulatedNode node = wiped;
        if (node == null || !node.isUp()) {
            return;
        }
        for (Tables.Target target : Tables.TARGETS) {
            if (owed.containsKey(target) && node.running().table(target).firstFill().isComplete()) {
                TableModel model = world.auditor().table(target.path().path());
                if (!owed.remove(target)
                        .stream()
                        .allMatch(insert -> model.isDropped(insert) || node.reader().shown(target).contains(insert))) {
                    throw new Violation(Violation.Kind.LOST_WRITE, node + " answers from a part of " + model.path());
                }
            }
        }
    }

    /** @param whole the part of the set that had the lost rows */
    private void judgeLoss(TableModel model, TableModel.Part lost, TableModel.Part whole) {
        String what = model.path() + ": " + lost.fact().name() + " is declared lost";
        if (wiped == null) {
            throw new Violation(Violation.Kind.LOST_WRITE, what + ", but no last copy was");
        }

        // Sources of a part that lost or changed rows are taken from Kafka only if all of them can be checked together.
        boolean hasKeptAllRows = whole.rows()
                .equals(whole.inserts().stream().flatMap(insert -> model.ever(insert).rows().stream()).toList())
                && (whole.fact().level() == 0 || !world.plan().has(FaultKind.MUTATION));
        for (PartId insert : lost.inserts()) {
            if (isOnSomeDisk(model, insert)) {
                throw new Violation(Violation.Kind.LOST_WRITE, what + ", but a disk has the rows of " + insert);
            }
            long block = model.ever(insert).fact().minBlock();
            if (model.path().equals(Tables.WHOLE.path().path()) && model.hashes()
                    .values()
                    .stream()
                    .anyMatch(token -> Objects.equals(model.indexOf(token), block))) {
                throw new Violation(Violation.Kind.DISHONEST_DEDUPLICATION, what + ", but its block hash stays");
            }
            if (hasKeptAllRows && isInKafka(model.ever(insert).fact().sourceRanges())) {
                throw new Violation(Violation.Kind.LOST_WRITE, what + ", but Kafka has the rows of " + insert);
            }
        }
    }

    private boolean isOnSomeDisk(TableModel model, PartId insert) {
        Tables.Target target = Tables.TARGETS.get(Tables.PATHS.indexOf(model.path()));
        return world.nodes().stream().anyMatch(node -> node.reader().shown(target).contains(insert));
    }
}
