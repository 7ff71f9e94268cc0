package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlSnapshots;
import io.millrace.coordination.ddl.DdlTruncation;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.Transit;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.TypeName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Nodes over one tree in memory, all on the test's thread: whenever one waits, time passes at once and what {@link #meanwhile}
 * has is run.
 */
final class Cluster implements Ticker {
    /** Of the log, when it is truncated by a node that starts from now on. */
    int keptStatements = 1000;

    final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(() -> Instant.EPOCH);
    final List<Runnable> meanwhile = new ArrayList<>();
    /** Told the node's name before each call to ZooKeeper. */
    Consumer<String> beforeCall = node -> {};
    private final ManualTicker time = new ManualTicker();

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public void sleep(Duration pause) throws InterruptedException {
        time.sleep(pause);
        List.copyOf(meanwhile).forEach(Runnable::run);
    }

    long seconds() {
        return Duration.ofNanos(time.nanoTime()).toSeconds();
    }

    /** A node that is listed. */
    Node node(String name) {
        return new Node(name, name + "-1", new Disk());
    }

    /** Another process under the name of a node that is still there, but has lost its session. */
    Node twin(Node of, String instance) {
        of.znodes.expire();
        return new Node(of.name, instance, new Disk());
    }

    /** The same node after a crash and a start, with what it had stored. */
    Node restarted(Node before, String instance) {
        before.crash();
        return new Node(before.name, instance, before.disk);
    }

    /** The same node with a new data directory. */
    Node emptied(Node before, String instance) {
        before.crash();
        return new Node(before.name, instance, new Disk());
    }

    /** What a crash leaves. */
    static final class Disk implements CatalogStore {
        final String installation = UUID.randomUUID().toString();
        private byte @Nullable [] stored;
        private List<TableEntry> unfinishedDrops = List.of();
        boolean isFull;

        void wipe() {
            stored = null;
        }

        @Override
        public Optional<Catalog> load() {
            return Optional.ofNullable(stored).map(CatalogCodec::decode);
        }

        @Override
        public void save(Catalog catalog) {
            if (isFull) {
                throw new RetriableException("no space left");
            }
            stored = CatalogCodec.encode(catalog);
        }

        @Override
        public List<TableEntry> loadUnfinishedDrops() {
            return unfinishedDrops;
        }

        @Override
        public void saveUnfinishedDrops(List<TableEntry> tables) {
            unfinishedDrops = tables;
        }
    }

    /** Tables that only remember what they were told. */
    static final class FakeTables implements TableHost {
        final List<Effect> effects = new ArrayList<>();
        @Nullable
        RuntimeException nextFailure;

        @Override
        public void check(Catalog before, CatalogStep step) {}

        @Override
        public TypeName typeOf(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
            throw new IllegalStateException("no column here is without a type");
        }

        @Override
        public void follow(CatalogStep step) {
            RuntimeException failure = nextFailure;
            nextFailure = null;
            if (failure != null) {
                throw failure;
            }
            effects.addAll(step.effects());
        }

        @Override
        public void followConfiguration() {
            throw new IllegalStateException("no configuration is read here");
        }
    }

    final class Node {
        final String name;
        final Disk disk;
        final MemoryZnodes znodes = zooKeeper.connect(new Transit() {
            @Override
            public void request(ZnodeCall call) {
                beforeCall.accept(name);
            }
        });
        final FakeTables tables = new FakeTables();
        final List<Throwable> faults = new ArrayList<>();
        final WriterFence fence;
        final DdlLog log;
        final CatalogHolder holder;
        final DdlApplier applier;
        final DdlPosition position;
        final DdlService service;
        final DdlTruncation truncation;
        final StagingLog staging;
        /** Runs at the end of the log, where a real node enters its shard. */
        Runnable whileEntering = () -> {};

        private Node(String name, String instance, Disk disk) {
            this.name = name;
            this.disk = disk;
            fence = WriterFence.open(znodes, Cluster.this, name, disk.installation, instance,
                    Duration.ofSeconds(5));
            znodes.ensurePath("/nodes");
            znodes.multi(List.of(new ZnodeOp.Create("/nodes/" + name,
                    NodeInfo.of(name, disk.installation, instance, "test", 0, Map.of(), Map.of()).encode(),
                    CreateMode.EPHEMERAL)));
            Members members = new Members(znodes, new Ephemerals(znodes, Duration.ofSeconds(1)));
            log = new DdlLog(znodes, fence);
            DdlProgress progress = new DdlProgress(znodes, fence);
            holder = new CatalogHolder(FirstCatalog.load(disk, log, new DdlSnapshots(znodes, fence), progress));
            position = new DdlPosition(holder.catalog().ddlIndex());
            applier = new DdlApplier(name, log, progress, holder, disk, tables, position,
                    new DdlApplier.Hooks(Runnable::run, _ -> {}, this::atEnd, () -> Long.MAX_VALUE),
                    Threads.PLATFORM,
                    (where, failure) -> faults.add(failure), Failpoints.NONE);
            truncation = new DdlTruncation(znodes, fence, keptStatements);
            service = new DdlService(name, log, members, new ClusterLevel(znodes), holder, tables, applier,
                    Cluster.this, InstantSource.system(), UUID::randomUUID,
                    (where, failure) -> faults.add(failure), Failpoints.NONE);
            staging = new StagingLog(service, log, fence, members, holder);
        }

        private void atEnd() {
            whileEntering.run();
            staging.discardAbandoned();
        }

        /** Applies the log to its end. */
        Node caughtUp() {
            while (applier.step() > 0) {
                // until there is no more
            }
            return this;
        }

        /** Does the chore once. */
        int truncate() {
            return truncation.run(() -> CatalogSnapshot.of(catalog()));
        }

        /** Applies the log whenever somebody waits. */
        Node following() {
            meanwhile.add(applier::round);
            return this;
        }

        void run(String statement) {
            service.execute(Catalogs.parse(statement), "default", Duration.ofSeconds(60), query -> List.of());
        }

        Catalog catalog() {
            return holder.catalog();
        }

        void crash() {
            znodes.expire();
            znodes.close();
        }
    }
}
