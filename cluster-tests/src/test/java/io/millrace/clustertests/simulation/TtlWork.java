package io.millrace.clustertests.simulation;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.memory.LayoutRecipe;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.MergeFailpoints;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A TTL in a world: merges and rewrites leave expired rows out, expired parts are dropped, and statements change the rule meanwhile. Only
 * expired rows may go, and none by a rule whose change was acknowledged. One thread.
 */
final class TtlWork {
    private static final String DROP_REASON = "TTL";
    private static final long MS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Ids serve as time. Each version spares another third of the old rows. */
    private record Rule(int version, long nowId) {
        boolean isExpired(long id) {
            return id < nowId && id % 3 != version % 3;
        }
    }

    private final World world;
    private final Dice dice;
    private final boolean isOn;
    /** A merge names its result just before it applies its rule. */
    private final Map<Fibers.Fiber, PartId> lastNamed = new HashMap<>();
    private final Map<PartId, List<Long>> keptIds = new HashMap<>();
    /** The rows that a rule in force has removed in a merge, by the path of their table. */
    private final Map<String, Set<Message>> expired = new HashMap<>();
    private int version;
    private int acknowledgedVersion;
    private long nowId;

    TtlWork(World world) {
        this.world = world;
        this.dice = world.dice("ttl");
        this.isOn = world.plan().has(FaultKind.TTL);
    }

    void start() {
        if (isOn) {
            world.auditor().tables().forEach(model -> model.expireBy(this));
            tick();
        }
    }

    private void tick() {
        if (world.isChaos()) {
            nowId = world.oracle().nextId();
            Tables.Target target = Tables.TARGETS.get(dice.next31() % Tables.TARGETS.size());
            send(process -> expire(process, target));
            world.fibers().after(dice.spread(20, world.plan().chaos().toMillis() / 3) * MS, this::tick);
        }
    }

    private void send(Consumer<NodeProcess> work) {
        SimulatedNode node = world.nodes().get(dice.next31() % world.nodes().size());
        node.ifUp(process -> process.spawn("ttl", () -> {
            try {
                work.accept(process);
            } catch (RetriableException | UnknownOutcomeException | SupersededException | UserException e) {
                world.trace(process.process(), "TTL failed: " + e.getMessage());
            } catch (CorruptionException e) {
                node.disk().readDamage(e);
            }
        }));
    }

    private void expire(NodeProcess process, Tables.Target target) {
        TableMerges merges = process.merges().find(target.id()).orElseThrow();
        TableModel model = world.auditor().table(target.path().path());
        Rule rule = new Rule(version, nowId);
        merges.drop(part -> model.ever(part.partId()).rows().stream().allMatch(row -> rule.isExpired(row.id())),
                () -> confirm(rule), DROP_REASON, TIMEOUT);
        for (PartRecord part : process.table(target).storage().partSet()) {
            if (world.isChaos()
                    && model.ever(part.partId()).rows().stream().anyMatch(row -> rule.isExpired(row.id()))) {
                merges.rewrite(part.partId(),
                        new Recipe(new LayoutRecipe(target.layout(), MergeSettings.DEFAULT), rule),
                        Allowance.unlimited());
            }
        }
    }

    private void confirm(Rule rule) {
        if (rule.version() != version) {
            throw new UserException(ErrorCode.ABORTED, "the TTL was changed");
        }
    }

    /** ALTER TABLE … MODIFY TTL. */
    private void change(NodeProcess process) {
        int next = ++version;
        for (Tables.Target target : Tables.TARGETS) {
            TableMerges merges = process.merges().find(target.id()).orElseThrow();
            merges.sync(TIMEOUT); // stands for the write to the DDL log
            merges.revokeConfirmations(TIMEOUT);
        }
        acknowledgedVersion = Math.max(acknowledgedVersion, next);
    }

    /** Changes the rule just when a merge or drop rests on it. */
    void reached(String failpoint) {
        if (isOn && world.isChaos()
                && List.of(MergeFailpoints.AFTER_WRITE, MergeFailpoints.AFTER_CHECK, MergeFailpoints.AFTER_CHOICE)
                        .contains(failpoint)
                && dice.oneIn(8)) {
            send(this::change);
            world.fibers().delay(dice.spread(1, 300) * MS);
        }
    }

    PartId named(PartId part) {
        if (isOn) {
            lastNamed.put(world.fibers().current(), part);
        }
        return part;
    }

    /** The recipe for a merge that starts now. */
    MergeRecipe recipe(MergeRecipe plain) {
        return isOn ? new Recipe(plain, new Rule(version, nowId)) : plain;
    }

    private final class Recipe implements MergeRecipe {
        private final MergeRecipe plain;
        private final Rule ttl;

        Recipe(MergeRecipe plain, Rule ttl) {
            this.plain = plain;
            this.ttl = ttl;
        }

        @Override
        public TableLayout layout() {
            return plain.layout();
        }

        @Override
        public SortedRows read(VisiblePart part) {
            return plain.read(part);
        }

        @Override
        public MergeSettings settings() {
            return plain.settings();
        }

        @Override
        public void confirm() {
            TtlWork.this.confirm(ttl);
        }

        @Override
        public MergeRule rule() {
            return rows -> {
                List<Long> kept = new ArrayList<>();
                keptIds.put(lastNamed.get(world.fibers().current()), kept);
                return () -> nextKept(rows, kept);
            };
        }

        private @Nullable KeyedBlock nextKept(SortedRows rows, List<Long> kept) {
            for (KeyedBlock block = rows.next(); block != null; block = rows.next()) {
                LongColumn ids = (LongColumn) block.block().column("id");
                int[] picked = IntStream.range(0, block.rowCount())
                        .filter(row -> !ttl.isExpired(ids.valueAt(row)))
                        .toArray();
                if (picked.length > 0) {
                    Arrays.stream(picked).forEach(row -> kept.add(ids.valueAt(row)));
                    return block.gather(picked, picked.length);
                }
            }
            return null;
        }
    }

    /**
     * Judges a logged merge, and returns the rows that its result must have. A repair may bring back rows that an older rule removed. A
     * repair of its result may lack them again, because another replica's ancestors can be from after that rule.
     */
    List<Message> rowsOf(TableModel model, PartId result, List<TableModel.Part> sources) {
        if (!keptIds.containsKey(result)) {
            return sources.getFirst().rows(); // repaired from Kafka, without a merge
        }
        List<Long> ids = new ArrayList<>(keptIds.get(result));
        List<Message> kept = sources.stream()
                .flatMap(part -> part.inserts().stream())
                .flatMap(insert -> model.ever(insert).rows().stream())
                .filter(row -> ids.remove(Long.valueOf(row.id())))
                .toList();
        List<Message> removed = sources.stream()
                .flatMap(part -> part.rows().stream())
                .filter(row -> !kept.contains(row))
                .toList();
        Set<Message> expiredBefore = expired.computeIfAbsent(model.path(), _ -> new HashSet<>());
        boolean mayBeRepair = sources.size() == 1;
        requireExpired(model, removed.stream().filter(row -> !(mayBeRepair && expiredBefore.contains(row))));
        expiredBefore.addAll(removed);
        return kept;
    }

    /** Judges a logged drop. */
    void dropped(TableModel model, LogEntry.PartsDropped entry) {
        if (!entry.reason().equals(MergeWork.DROP_REASON)) {
            requireExpired(model, entry.parts().stream().flatMap(part -> model.ever(part).rows().stream()));
        }
    }

    private void requireExpired(TableModel model, Stream<Message> removed) {
        List<Message> rows = removed.toList();
        if (IntStream.rangeClosed(acknowledgedVersion, version)
                .noneMatch(each -> rows.stream().allMatch(row -> new Rule(each, nowId).isExpired(row.id())))) {
            throw new Violation(Violation.Kind.LOST_WRITE, model.path() + ": no TTL in force allows removing " + rows);
        }
        if (!rows.isEmpty()) {
            world.fired(FaultKind.TTL);
        }
    }
}
