package io.millrace.storage.replica;

import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.TestLoops;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.MemoryBudget;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a node of a {@link MemoryCluster}: its store, session, fence, replicas and calls. It has no table yet. */
public abstract class MemoryNode {
    public final String name;
    public final MemoryDisk disk;
    public final Medium medium;
    public final PartStore store;
    public final MemoryZnodes znodes;
    public final ReplicaContext context;
    public final NodeInfo info;
    public final Replicas replicas;
    public final NodeCalls ownCalls;
    /** By failpoint. */
    final Map<String, Runnable> hooks = new ConcurrentHashMap<>();
    /** What would have stopped it. */
    final List<Throwable> faults = new CopyOnWriteArrayList<>();

    private final MemoryCluster<?> cluster;
    private @Nullable Merges allMerges;
    private @Nullable ColdDisks coldDisks;
    private volatile boolean hasCrashed;
    private volatile @Nullable MemoryDisk afterCrash;

    /** @param timeout of its transactions */
    record Setup(String installationId, String instanceId, Map<String, String> macros, Ticker ticker, Threads threads,
            InstantSource clock, Supplier<PartId> partIds, Duration timeout) {}

    /** With real threads and real time. */
    @SuppressWarnings("this-escape") // the fault handler uses no field of a subclass
    protected MemoryNode(MemoryCluster<?> cluster, String name, MemoryDisk disk) {
        this(cluster, name, disk, new Setup("installation-" + name, UUID.randomUUID().toString(), Map.of(),
                Ticker.SYSTEM, Threads.PLATFORM, InstantSource.system(), TableStorage.randomPartIds(),
                MemoryCluster.TIMEOUT));
    }

    MemoryNode(MemoryCluster<?> cluster, String name, MemoryDisk disk, Setup setup) {
        this.cluster = cluster;
        this.name = name;
        this.disk = disk;
        Failpoints failpoints = point -> {
            cluster.failpoints.reach(point);
            hooks.getOrDefault(point, () -> {}).run();
        };
        medium = disk.open();
        store = PartStore.open(medium, failpoints, setup.clock());
        znodes = cluster.zooKeeper.connect();
        WriterFence fence = WriterFence.open(znodes, setup.ticker(), name, setup.installationId(), setup.instanceId(),
                setup.timeout());
        Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofMillis(20));
        ephemerals.start(TestLoops.on(setup.threads()));
        context = new ReplicaContext(store, znodes, fence, new Committer(znodes, fence, setup.timeout(), failpoints),
                ephemerals, new Members(znodes, ephemerals), cluster.new Wire(), setup.ticker(), setup.threads(),
                setup.clock(), setup.partIds(), failpoints, this::fault);
        info = NodeInfo.of(name, setup.installationId(), setup.instanceId(), "test", setup.clock().millis(),
                Map.of("transfer", name + ":1"), setup.macros());
        context.members().register(info);
        replicas = new Replicas(context);
        ownCalls = cluster.calls.start(name, setup.threads());
    }

    void fault(String where, Throwable failure) {
        if (!hasCrashed) {
            faults.add(failure);
            cluster.faults.add(failure);
        }
    }

    /** The first letter of its name. */
    public String shard() {
        return name.substring(0, 1);
    }

    /** Before it opens a table. The cluster gets the id "cluster", which is in the keys of its objects. */
    protected void useColdDisks(List<ColdDisk> disks) {
        coldDisks = new ColdDisks(disks);
        store.coldParts().use(coldDisks);
        var _ = context.members().clusterId("cluster");
    }

    protected Merges startMerges(MergeLimits limits) {
        allMerges = new Merges(context, limits, new MemoryBudget(1 << 30));
        return allMerges;
    }

    /** Once. */
    void at(String failpoint, Runnable action) {
        hooks.put(failpoint, () -> {
            if (hooks.remove(failpoint) != null) {
                action.run();
            }
        });
    }

    /**
     * The disk, ZooKeeper and the calls of other nodes see nothing of the node from the failpoint on.
     *
     * @param failure ends the thread that meets the failpoint
     */
    protected void crashAt(String failpoint, Supplier<RuntimeException> failure) {
        at(failpoint, () -> {
            hasCrashed = true;
            znodes.close();
            cluster.calls.cutOff(name);
            RuntimeException thrown = failure.get();
            afterCrash = disk.takenOver(new Random(failpoint.hashCode()));
            throw thrown;
        });
    }

    /** Waits for the crash, closes the node, and returns the disk for its next run. */
    protected MemoryDisk closeAfterCrash() {
        MemoryCluster.await(() -> afterCrash != null);
        cluster.live.remove(name);
        close();
        return Objects.requireNonNull(afterCrash);
    }

    void close() {
        ownCalls.close();
        Optional.ofNullable(allMerges).ifPresent(Merges::close);
        replicas.close();
        context.ephemerals().close();
        znodes.close();
        store.close();
        Optional.ofNullable(coldDisks).ifPresent(ColdDisks::close);
    }
}
