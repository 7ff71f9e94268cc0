package io.millrace.clustertests.simulation;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.mergescheduler.MergeFailpoints;
import io.millrace.storage.quorum.Quorum;
import io.millrace.storage.quorum.QuorumInsert;
import io.millrace.storage.quorum.SequentialRead;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Quorum inserts in a world. After every event, each part with acknowledged rows must be whole on as many disks as the quorum. Once in a
 * run, all but one of so many disks are wiped. One thread.
 */
final class QuorumWork {
    private static final long MS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The inserted parts that one disk has of one table. It keeps them while its node is down. */
    private static final class Holding {
        private final SimulatedProcess process;
        private final TableReplica replica;
        private final TableQuorum quorum;
        private long changeCount = -1;
        private Set<PartId> inserts = Set.of();

        Holding(SimulatedProcess process, TableReplica replica) {
            this.process = process;
            this.replica = replica;
            this.quorum = new TableQuorum(replica.path().path(), replica, true);
        }
    }

    private final World world;
    private final Dice dice;
    private final boolean isOn;
    private final int size;
    /** By table path and node. */
    private final Map<String, Map<String, Holding>> holdings = new TreeMap<>();
    private final Set<PartId> acknowledged = new HashSet<>();
    private long judgedTransactions;
    private boolean isWiped;

    QuorumWork(World world) {
        this.world = world;
        this.dice = world.dice("quorum");
        this.isOn = world.plan().has(FaultKind.QUORUM);
        this.size = dice.oneIn(3) ? dice.between(2, world.plan().nodes()) : 2;
        Tables.PATHS.forEach(path -> holdings.put(path, new TreeMap<>()));
    }

    void opened(NodeProcess process, TableReplica replica) {
        if (isOn) {
            holdings.get(replica.path().path()).put(process.node(), new Holding(process.process(), replica));
        }
    }

    /** Some tries of an INSERT have no quorum, so that its next try may find a duplicate that nobody protected. */
    Quorum ofInsert() {
        return isOn && !dice.oneIn(5) ? new Quorum(size, !dice.oneIn(3)) : Quorum.OFF;
    }

    Quorum ofKafka() {
        return isOn ? new Quorum(size, true) : Quorum.OFF;
    }

    QuorumInsert insert(NodeProcess process, PreparedParts parts, Quorum quorum) {
        return new QuorumInsert(parts,
                () -> holdings.values().stream().map(byNode -> byNode.get(process.node()).quorum).toList(),
                () -> quorum);
    }

    /** What the client of a committed INSERT is told. */
    Oracle.Outcome answer(NodeProcess process, QuorumInsert pending, Quorum quorum, Oracle.Insert insert) {
        if (!quorum.isOn()) {
            return Oracle.Outcome.OK;
        }
        // With a short window the rows may be there twice; then it is not known which of the two is promised.
        List<PartId> parts = new ArrayList<>();
        for (TableModel model : world.auditor().tables()) {
            if (insert.tokens().stream().filter(token -> model.indexOf(token) != null).count() == 1) {
                parts.addAll(insertsWith(model, insert.rows()::contains));
            }
        }
        try {
            pending.awaitCopies(TIMEOUT);
        } catch (RetriableException | UserException e) {
            return Oracle.Outcome.UNKNOWN;
        }
        acknowledge(process, parts);
        return Oracle.Outcome.OK;
    }

    /** The offsets that a consumer then copies to Kafka promise all earlier messages too. */
    void awaitCopies(NodeProcess process, QuorumInsert pending, List<SourceRange> committed) {
        pending.awaitCopies(TIMEOUT);
        if (isOn) {
            List<PartId> parts = new ArrayList<>();
            for (TableModel model : world.auditor().tables()) {
                committed.forEach(range -> parts.addAll(insertsWith(model, row -> row.topicId().equals(range.topicId())
                        && row.partition() == range.topicPartition() && row.offset() < range.endOffsetExclusive())));
            }
            acknowledge(process, parts);
        }
    }

    private static List<PartId> insertsWith(TableModel model, Predicate<Message> row) {
        return model.parts()
                .values()
                .stream()
                .flatMap(part -> part.inserts().stream())
                .filter(insert -> model.ever(insert).rows().stream().anyMatch(row))
                .toList();
    }

    private void acknowledge(NodeProcess process, List<PartId> parts) {
        if (!acknowledged.addAll(parts)) {
            return;
        }
        world.fired(FaultKind.QUORUM);
        judgedTransactions = -1;
        world.judge(this::look);
        if (world.isChaos() && dice.oneIn(3)) {
            world.nodes()
                    .get(dice.next31() % world.nodes().size())
                    .ifUp(reader -> reader.spawn("sequential", () -> read(reader)));
        }
        planWipe(process.node());
    }

    private void read(NodeProcess process) {
        Tables.Target target = Tables.TARGETS.get(dice.next31() % Tables.TARGETS.size());
        TableModel model = world.auditor().table(target.path().path());
        Set<PartId> wanted = new HashSet<>(acknowledged);
        try (PartSnapshot snapshot = SequentialRead.snapshot(model.path(), process.table(target))) {
            wanted.removeAll(insertsIn(snapshot, model));
            wanted.removeIf(insert -> model.ever(insert) == null || model.isDropped(insert));
            if (!wanted.isEmpty()) {
                world.report(new Violation(Violation.Kind.LOST_WRITE,
                        process.process() + ": a sequential read lacks " + wanted));
            }
        } catch (UserException e) {
            world.trace(process.process(), "a sequential read is refused: " + e.getMessage());
        }
    }

    private static Set<PartId> insertsIn(PartSnapshot snapshot, TableModel model) {
        return snapshot.parts()
                .stream()
                .map(part -> model.ever(part.partId()))
                .filter(Objects::nonNull)
                .flatMap(part -> part.inserts().stream())
                .collect(Collectors.toSet());
    }

    void look() {
        if (!isOn) {
            return;
        }
        for (TableModel model : world.auditor().tables()) {
            boolean isChanged = judgedTransactions != world.auditor().transactionCount();
            for (Holding holding : holdings.get(model.path()).values()) {
                long changeCount = holding.replica.storage().index().changeCount();
                if (changeCount != holding.changeCount && !holding.process.isDead()
                        && holding.replica.view().phase() != ReplicaPhase.CLOSED) {
                    try (PartSnapshot snapshot = holding.replica.storage().snapshot()) {
                        holding.inserts = insertsIn(snapshot, model);
                    }
                    holding.changeCount = changeCount;
                    isChanged = true;
                }
            }
            if (isChanged) {
                requireCopies(model);
            }
        }
        judgedTransactions = world.auditor().transactionCount();
    }

    private void requireCopies(TableModel model) {
        for (TableModel.Part part : model.parts().values()) {
            if (isPromised(part) && holders(model, part).size() < (isWiped ? 1 : size)) {
                throw new Violation(Violation.Kind.NOT_DURABLE, model.path() + ": part " + part.fact().name()
                        + " has rows with a quorum of " + size + ", but is whole only on " + holders(model, part));
            }
        }
    }

    private boolean isPromised(TableModel.Part part) {
        return part.inserts().stream().anyMatch(acknowledged::contains);
    }

    private List<String> holders(TableModel model, TableModel.Part part) {
        return holdings.get(model.path())
                .entrySet()
                .stream()
                .filter(each -> each.getValue().inserts.containsAll(part.inserts()))
                .map(Map.Entry::getKey)
                .toList();
    }

    void reached(SimulatedNode node, String failpoint) {
        if (failpoint.equals(MergeFailpoints.AFTER_COMMIT)) {
            planWipe(node.name());
        }
    }

    private void planWipe(String first) {
        if (world.plan().has(FaultKind.QUORUM_WIPED) && dice.oneIn(4)) {
            world.fibers().after(0, () -> wipe(first));
        }
    }

    private void wipe(String first) {
        List<SimulatedNode> order = new ArrayList<>(world.nodes());
        Collections.rotate(order, dice.next31() % order.size());
        order.sort(Comparator.comparing(node -> !node.name().equals(first)));
        List<SimulatedNode> victims = order.subList(0, size - 1);
        if (isWiped || !world.isChaos() || !victims.stream().allMatch(SimulatedNode::isUp)
                || !Tables.TARGETS.stream().allMatch(target -> sparesTheUnpromised(target, victims))) {
            return;
        }

        world.fired(FaultKind.QUORUM_WIPED);
        for (SimulatedNode victim : victims) {
            victim.wipe();
            wiped(victim);
            victim.restartAfter(dice.spread(1, 8_000) * MS);
        }
    }

    /** From now on one copy of acknowledged rows is enough. */
    void wiped(SimulatedNode victim) {
        isWiped = true;
        holdings.values().forEach(byNode -> byNode.remove(victim.name()));
    }

    /** The verdict expects every committed row, and a replica to clone from. Where the acknowledged rows are is not asked. */
    private boolean sparesTheUnpromised(Tables.Target target, List<SimulatedNode> victims) {
        TableModel model = world.auditor().table(target.path().path());
        List<String> names = victims.stream().map(SimulatedNode::name).toList();
        long published = names.stream().mapToLong(model::publishedBy).max().orElseThrow();
        boolean keepsState = !world.plan().has(FaultKind.SHORT_LOG) || world.nodes()
                .stream()
                .anyMatch(other -> !victims.contains(other) && model.publishedBy(other.name()) >= published);
        return keepsState
                && model.parts()
                        .values()
                        .stream()
                        .allMatch(part -> isPromised(part) || !names.containsAll(holders(model, part)))
                && victims.stream()
                        .flatMap(victim -> victim.running().table(target).storage().prepared().stream())
                        .allMatch(part -> model.ever(part.partId()) != null);
    }
}
