package io.millrace.rebalance.run;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Watch;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.rebalance.run.Rebalance.Progress;
import io.millrace.rebalance.run.Rebalance.State;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in the rebalance: it plans, starts and stops one, for any thread. While one is running, the loop {@code rebalance}
 * contends for its lease.
 */
public final class Rebalancer implements AutoCloseable {
    private static final long DEFAULT_BYTES_PER_SECOND = 100 << 20;
    private static final String LEASE = "rebalance";
    /** The polling interval, because a watch notification can be lost. */
    private static final Duration IDLE_LOOK = Duration.ofSeconds(60);
    private static final Duration FIRST_LEASE_LOOK = Duration.ofMillis(200);
    /** The polling interval while another node is the runner. */
    private static final Duration LEASE_LOOK = Duration.ofSeconds(1);
    private static final Duration PLAN_TIMEOUT = Duration.ofHours(1);

    private final Supplier<Catalog> catalog;
    private final StorageServices storage;
    private final ReplicaContext context;
    private final RebalanceZnode znode;
    private final ClusterSite site;
    private final Loop loop;
    /** Null until the tables are open. */
    private volatile @Nullable Watch watch;

    /**
     * The user's request.
     *
     * @param removed shards that are to go, besides those that are leaving already
     * @param kept    leaving or removed shards that are to stay after all
     * @param tables  empty for all
     */
    public record Request(Set<String> removed, Set<String> kept, List<QualifiedName> tables) {
        public Request {
            removed = Set.copyOf(removed);
            kept = Set.copyOf(kept);
            tables = List.copyOf(tables);
        }

        private boolean isLeaving(Shard shard) {
            return removed.contains(shard.name())
                    || (shard.state() == ShardState.LEAVING && !kept.contains(shard.name()));
        }
    }

    public Rebalancer(TableServices services, Supplier<Catalog> catalog, Meters meters) {
        this.catalog = catalog;
        this.storage = services.storage();
        this.context = storage.context();
        this.znode = new RebalanceZnode(context.fence());
        this.site = new ClusterSite(services, catalog);
        this.loop = context.loops()
                .create(LoopSpec.of("rebalance", "running the rebalance", OnFailure.RETRY, IDLE_LOOK)
                        .light()
                        .startingAtOnce()
                        .endingWhen(storage.rescue()::isOn), this::step);
        meters.gauge("millrace_rebalance_running", "1 while the cluster is being rebalanced.", () -> shown(_ -> 1));
        meters.gauge("millrace_rebalance_left_bytes", "What the running rebalance has still to move; an estimate.",
                () -> shown(rebalance -> rebalance.progress().leftBytes()));
        meters.gauge("millrace_rebalance_waiting", "1 while the running rebalance cannot go on; its status says why.",
                () -> shown(rebalance -> rebalance.progress().waitingFor().isEmpty() ? 0 : 1));
    }

    private double shown(ToLongFunction<Rebalance> figure) {
        return (double) znode.lastSeen().filter(Rebalance::isRunning).stream().mapToLong(figure).sum();
    }

    /** Call it when the tables are open. */
    public void follow() {
        watch = znode.watch(loop::wake);
        loop.start();
    }

    /**
     * Changes nothing.
     *
     * @param checkCancelled runs several times a second, and throws to give up
     * @throws RetriableException a shard does not answer
     */
    public RebalancePlan plan(Request wanted, Runnable checkCancelled) {
        requireReady();
        Deadline deadline = Deadline.after(storage.ticker(), PLAN_TIMEOUT);
        return site.plan(tablesOf(wanted), shardsAfter(wanted), wanted::isLeaving, _ -> {
            checkCancelled.run();
            if (deadline.isPassed()) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                        "The shards did not count their rows within an hour");
            }
        });
    }

    /** Empty if there has never been one. */
    public Optional<Rebalance> status() {
        return znode.read();
    }

    /**
     * Step 1. If one is running, a request for nothing different joins it.
     *
     * @param bytesPerSecond 0 for no limit
     */
    public Rebalance start(Request wanted, OptionalLong bytesPerSecond) {
        requireReady();
        List<UUID> tables = tablesOf(wanted);
        List<Shard> shards = shardsAfter(wanted);
        List<Shard> changing = shards.stream()
                .filter(shard -> wanted.isLeaving(shard) != (shard.state() == ShardState.LEAVING))
                .toList();
        if (znode.read()
                .filter(Rebalance::isRunning)
                .filter(rebalance -> !changing.isEmpty() || (!tables.isEmpty() && !tables.equals(rebalance.tables())))
                .isPresent()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Another rebalance is running. Wait for it, or stop it first");
        }
        // Those that stay go first, so that some shard takes new rows at all times.
        changing.stream()
                .filter(shard -> !wanted.isLeaving(shard))
                .forEach(shard -> storage.topologies().setState(shard.name(), ShardState.ACTIVE));
        changing.stream()
                .filter(wanted::isLeaving)
                .forEach(shard -> storage.topologies().setState(shard.name(), ShardState.LEAVING));
        Rebalance fresh = new Rebalance(UUID.randomUUID().toString(), State.RUNNING, context.clock().millis(),
                bytesPerSecond.orElse(DEFAULT_BYTES_PER_SECOND), tables, Progress.NONE);
        Rebalance rebalance = znode.update(stored -> stored.filter(it -> it.isRunning() || it.id().equals(fresh.id()))
                .map(it -> it.atRate(bytesPerSecond.orElse(it.bytesPerSecond())))
                .or(() -> Optional.of(fresh))).orElseThrow();
        loop.wake();
        return rebalance;
    }

    /** The move under way is given up within seconds. Shards go on leaving. Harmless to repeat. */
    public Optional<Rebalance> stop() {
        return znode.update(
                stored -> stored.map(
                        rebalance -> rebalance.isRunning() ? rebalance.with(State.STOPPED, rebalance.progress().idle())
                                : rebalance));
    }

    /** The shards that are leaving, as this node last saw. */
    public List<String> leavingShards() {
        return storage.topologies()
                .current()
                .shards()
                .stream()
                .filter(shard -> shard.state() == ShardState.LEAVING)
                .map(Shard::name)
                .toList();
    }

    private void requireReady() {
        storage.rescue().requireOff();
        if (watch == null) {
            throw new RetriableException("node " + storage.nodeName() + " is still opening its tables");
        }
    }

    private List<UUID> tablesOf(Request wanted) {
        if (!wanted.tables().isEmpty() && !wanted.removed().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A shard is emptied of all tables, so name either tables or shards to remove");
        }
        List<TableEntry> named = wanted.tables().stream().map(catalog.get()::require).toList();
        named.stream().filter(table -> table.kind() != TableKind.MERGE_TREE).findFirst().ifPresent(table -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table " + table.name() + " has the engine " + table.engineName()
                            + ". Name the MergeTree table that has the rows");
        });
        return named.stream().map(TableEntry::uuid).toList();
    }

    private List<Shard> shardsAfter(Request wanted) {
        Topology topology = storage.topologies().fresh();
        List<String> names = topology.withEmptied().map(Shard::name).toList();
        for (String name : Stream.concat(wanted.removed().stream(), wanted.kept().stream()).toList()) {
            if (!names.contains(name)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "There is no shard '" + name + "'; the shards are " + String.join(", ", topology.names()));
            }
            if (wanted.removed().contains(name) && wanted.kept().contains(name)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Shard " + name + " cannot be both removed and kept");
            }
        }
        List<Shard> shards = topology.withEmptied()
                .filter(shard -> topology.find(shard.name()).isPresent() || wanted.kept().contains(shard.name()))
                .toList();
        if (shards.stream().allMatch(wanted::isLeaving)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "At least one shard must stay");
        }
        return shards;
    }

    private void step(Loop self) throws InterruptedException {
        Optional<Rebalance> rebalance = znode.read().filter(Rebalance::isRunning);
        if (rebalance.isEmpty()) {
            self.releaseLease();
        } else if (!isRunner()) {
            self.pauseFor(rebalance.get().progress().runner().isEmpty() ? FIRST_LEASE_LOOK : LEASE_LOOK);
        } else {
            try {
                RebalanceRun run = new RebalanceRun(rebalance.get(), znode, site, storage.ticker(), storage.nodeName(),
                        this::isRunner);
                context.threads().runHeavy("rebalance", run::run);
            } finally {
                self.releaseLease(); // after a failure, another node can take over
            }
            self.pauseFor(Duration.ZERO);
        }
    }

    private boolean isRunner() {
        return !loop.isStopping() && loop
                .holdsLease(
                        () -> new Leases(context.znodes(), context.ephemerals()).contend(LEASE, storage.nodeName()));
    }

    @Override
    public void close() {
        Optional.ofNullable(watch).ifPresent(Watch::close);
        loop.interrupt();
        loop.close();
    }
}
