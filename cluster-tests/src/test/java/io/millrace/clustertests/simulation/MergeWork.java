package io.millrace.clustertests.simulation;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.MergeFailpoints;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Background merges, OPTIMIZE and drops in a world, and the loss of an executor's disk. One thread. */
final class MergeWork {
    static final String DROP_REASON = "statement";
    private static final long MS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final MergeSettings OFF = new MergeSettings(100, 0, 0, 0, 0);
    private static final MergeSettings EAGER = new MergeSettings(100, 1 << 30, 1, 0, 0);

    private final World world;
    private final Plan plan;
    private final Dice dice;
    private final MergeLimits limits;
    private final MergeSettings settings;
    private final boolean isShared;

    MergeWork(World world) {
        this.world = world;
        this.plan = world.plan();
        this.dice = world.dice("merges");
        // Short waits make replicas race. With little memory, OPTIMIZE and repairs need several rounds.
        this.limits = new MergeLimits(dice.between(1, 2), dice.oneIn(2) ? 600 << 10 : 64 << 20,
                Duration.ofMillis(dice.spread(1, 3_000)),
                Duration.ofMillis(dice.spread(1, 3_000)), Duration.ofMillis(dice.spread(1, 5_000)));
        this.settings = new MergeSettings(dice.between(2, 6), 1 << 30, dice.spread(1, 3_000), dice.between(2, 12), 0);
        this.isShared = world.dice("shared merges").oneIn(2);
    }

    Merges startOn(NodeProcess process, ReplicaContext context) {
        Merges merges = new Merges(context, limits, new MemoryBudget(1 << 30));
        if (plan.hasMerges()) {
            Tables.TARGETS.forEach(target -> merges.register(process.table(target),
                    () -> world.ttlWork().recipe(new ChangingRecipe(world, target.layout(), settings()))));
        }
        return merges;
    }

    MergeLimits limits() {
        return limits;
    }

    /** In half of the worlds, executors offer every merge to the others. */
    long leastSharedBytes() {
        return isShared ? 0 : Long.MAX_VALUE;
    }

    private MergeSettings settings() {
        if (world.isChaos()) {
            return plan.has(FaultKind.MERGE) ? settings : OFF;
        }
        return mergesToTheEnd() ? EAGER : OFF;
    }

    /** The policy goes by the age of parts, which a wrong clock can hide for years. It keeps cold and hot parts apart. */
    private boolean mergesToTheEnd() {
        return plan.has(FaultKind.MERGE) && !plan.has(FaultKind.CLOCK_JUMP) && !plan.has(FaultKind.COLD);
    }

    void start() {
        world.auditor().tables().forEach(table -> table.mutations().watch(world.nodes()));
        if (plan.hasMerges()) {
            repeat(FaultKind.OPTIMIZE, 8, this::optimize);
            repeat(FaultKind.DROP_PARTS, 6, this::drop);
            repeat(FaultKind.MERGES_STOPPED, 2, this::stopForAWhile);
            repeat(FaultKind.MUTATION, 8, this::mutate);
        }
    }

    /** Sends a statement to random nodes about so many times. The statement tells whether it did anything. */
    private void repeat(FaultKind kind, int times, Predicate<TableMerges> statement) {
        if (!plan.has(kind)) {
            return;
        }
        long meanMs = plan.chaos().toMillis() / times;
        world.fibers().after(dice.spread(meanMs / 10, meanMs * 3) * MS, () -> {
            if (world.isChaos()) {
                send(kind, statement);
                repeat(kind, times, statement);
            }
        });
    }

    private void send(FaultKind kind, Predicate<TableMerges> statement) {
        SimulatedNode node = world.nodes().get(dice.next31() % world.nodes().size());
        Tables.Target target = Tables.TARGETS.get(dice.next31() % Tables.TARGETS.size());
        node.ifUp(process -> process.spawn(kind.name(), () -> {
            try {
                if (statement.test(process.merges().find(target.id()).orElseThrow())) {
                    world.fired(kind);
                }
            } catch (RetriableException | UnknownOutcomeException | SupersededException | UserException e) {
                world.trace(process.process(), kind + " failed: " + e.getMessage());
            } catch (CorruptionException e) {
                node.disk().readDamage(e);
            }
        }));
    }

    private boolean optimize(TableMerges table) {
        return table.optimize(new OptimizeRequest(Optional.empty(), dice.oneIn(2), MergeRule.KEEP_ALL, TIMEOUT, false),
                Allowance.unlimited());
    }

    private boolean drop(TableMerges table) {
        int every = dice.between(1, 4);
        return !table.drop(part -> part.partId().low() % every == 0, DROP_REASON, TIMEOUT).isEmpty();
    }

    private boolean mutate(TableMerges table) {
        String program = dice.oneIn(8) ? "" : new RowChange(dice.oneIn(2), dice.between(1, 9), dice.oneIn(5)).program();
        long id = table.mutations()
                .submit(new MutationCommand(List.of(program), dice.oneIn(5) ? List.of("p1") : List.of(), 0, false,
                        program), TIMEOUT);
        if (plan.has(FaultKind.MUTATION_KILLED) && dice.oneIn(3)) {
            world.fibers().delay(dice.spread(1, 1_000) * MS);
            if (table.mutations().kill(id, TIMEOUT)) {
                world.fired(FaultKind.MUTATION_KILLED);
            }
        }
        return true;
    }

    private boolean stopForAWhile(TableMerges table) {
        table.stop();
        world.fibers().delay(dice.spread(10, 4_000) * MS);
        table.start();
        return true;
    }

    void reached(SimulatedNode node, SimulatedProcess process, String failpoint) {
        if (!world.isChaos()) {
            return;
        }
        // Races are rare by chance, so a rival starts just when a merge or drop is about to commit.
        if ((failpoint.equals(MergeFailpoints.AFTER_CHECK) || failpoint.equals(MergeFailpoints.AFTER_CHOICE))
                && dice.oneIn(6)) {
            if (plan.has(FaultKind.DROP_PARTS) && dice.oneIn(2)) {
                send(FaultKind.DROP_PARTS, this::drop);
            } else if (plan.has(FaultKind.OPTIMIZE)) {
                send(FaultKind.OPTIMIZE, this::optimize);
            }
            world.fibers().delay(dice.spread(1, 300) * MS);
        }
        if (failpoint.equals(MergeFailpoints.AFTER_COMMIT)) {
            world.fired(FaultKind.MERGE);
            if (plan.has(FaultKind.DISK_WIPED) && dice.oneIn(2) && mayWipe(node, process)) {
                world.fired(FaultKind.DISK_WIPED);
                node.wipe();
                node.restartAfter(dice.spread(1, 8_000) * MS);
                world.fibers().never();
            }
        }
    }

    /** Whether another node has all rows, and the node has no insert under way that would be on its disk only. */
    private boolean mayWipe(SimulatedNode node, SimulatedProcess process) {
        if (!node.isUp() || node.running().process() != process || world.counts().hasFired(Plan.DAMAGE)) {
            return false;
        }
        for (Tables.Target target : plan.fixedTables()) {
            TableModel model = world.auditor().table(target.path().path());
            TableReplica lost = node.running().table(target);
            Set<PartId> all = model.parts()
                    .values()
                    .stream()
                    .flatMap(part -> part.inserts().stream())
                    .collect(Collectors.toSet());
            boolean hasCopy = world.nodes()
                    .stream()
                    .anyMatch(other -> other != node && other.isUp() && other.reader().shown(target).equals(all)
                            && model.publishedBy(other.name()) >= lost.view().appliedIndex());
            if (!hasCopy || lost.storage().prepared().stream().anyMatch(part -> part.fact().level() == 0)) {
                return false;
            }
        }
        return true;
    }

    /** What must still happen in the calm. */
    List<String> unfinished() {
        List<String> open = new ArrayList<>();
        world.nodes().forEach(node -> node.ifUp(process -> {
            process.merges().history().running().forEach(merge -> open.add(node + " merges " + merge.resultName()));
            process.merges().history().recent().forEach(merge -> merge.failure().ifPresent(this::requireForeseen));
            plan.fixedTables()
                    .forEach(target -> process.table(target)
                            .storage()
                            .index()
                            .mutations()
                            .unfinished()
                            .forEach(mutation -> open.add(node + " waits for " + mutation)));
        }));
        for (TableModel model : world.auditor().tables()) {
            long partitionCount = model.parts()
                    .values()
                    .stream()
                    .map(part -> part.fact().tablePartition())
                    .distinct()
                    .count();
            if (mergesToTheEnd() && model.parts().size() > partitionCount) {
                open.add(model.path() + " still has " + model.parts().size() + " parts");
            }
        }
        return open;
    }

    /** A node survives a bug in a background merge, so the simulation has to look for it. */
    private void requireForeseen(RuntimeException failure) {
        if (failure.getClass().getName().startsWith("java.")) {
            world.report(new Violation(Violation.Kind.BUG, "a merge failed: " + failure, failure));
        }
    }
}
