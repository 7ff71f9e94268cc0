package io.millrace.database.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.resource.CpuShare;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.resource.QueryThreads;
import io.millrace.database.resource.TemporaryDisk;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.TableLifecycle;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.database.table.ttl.Retention;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.TableState;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.StringInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** One run of a node over a ZooKeeper and a disk in memory. The test steps its view {@code v}, which writes to {@code t}. */
final class RefreshNode implements AutoCloseable {
    /** A hook: another node asks which parts this one has. */
    static final String ASKED = "asked";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Each runs once. */
    final Map<String, Runnable> hooks = new ConcurrentHashMap<>();
    final MemoryZnodes znodes;
    final MemoryDisk disk;
    final RefreshServices shared;
    final RefreshTask task;
    volatile Catalog catalog;
    private final List<AutoCloseable> pieces;

    /** @param peers by name; this node enters itself */
    RefreshNode(String name, MemoryZooKeeper zooKeeper, MemoryDisk disk, InstantSource clock, Catalog initial,
            Map<String, RefreshNode> peers) {
        this.disk = disk;
        catalog = initial;
        znodes = zooKeeper.connect();
        PartStore store = PartStore.open(disk.open(), Failpoints.NONE, clock);
        Ephemerals ephemerals = new Ephemerals(znodes, TIMEOUT);
        WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, name, name, UUID.randomUUID().toString(), TIMEOUT);
        Members members = new Members(znodes, ephemerals);
        ReplicaContext context = new ReplicaContext(store, znodes, fence,
                new Committer(znodes, fence, TIMEOUT, Failpoints.NONE), ephemerals, members, new Wire(peers),
                Ticker.SYSTEM, Threads.PLATFORM, clock,
                TableStorage.randomPartIds(), this::reach, (where, failure) -> {
                    throw new AssertionError(where, failure);
                });
        Replicas replicas = new Replicas(context);
        MergeLimits limits = MergeLimits.of(1, 64 << 20);
        Merges merges = new Merges(context, limits, MemoryBudget.ofHeap());
        CurrentCatalog current = new CurrentCatalog(new DdlLog(znodes, fence), fence, () -> catalog);
        LiveTables tables = new LiveTables(new TableServices(
                new ServerDefaults(TableFixture.CONTEXTS, TableFixture.ZONE, null, Path.of("user_files")),
                new StorageServices(replicas, new BlockInserter(context, TIMEOUT),
                        MergeServices.of(merges, limits, Meters.NONE), new Retention(context, merges, current),
                        new Macros(Map.of("shard", "01", "replica", name)), NodeCalls.alone(context.fence().node()),
                        Topologies.of(context.znodes(), context.ticker(), context.fence(), "01"), () -> true),
                new KafkaServices(() -> KafkaSection.EMPTY, null, 100, null, Meters.NONE)));
        TableLifecycle lifecycle = new TableLifecycle(tables);
        pieces = List.of(lifecycle, merges, replicas, ephemerals, znodes, store);
        shared = RefreshServices.of(tables, tables.services(), current,
                new QueryResources(MemoryBudget.ofHeap(), new QueryThreads(CpuShare.ofMachine(Meters.NONE)),
                        new TemporaryDisk(Path.of("unused"), 0, 0)),
                Meters.NONE, Optional::empty);
        task = new RefreshTask(shared, Catalogs.table(catalog, "v"), catalog);
        peers.put(name, this);
        members.register(
                NodeInfo.of(name, name, fence.instanceId(), "test", 0, Map.of("transfer", name + ":1"), Map.of()));
        lifecycle.start(catalog);
    }

    private void reach(String step) {
        Optional.ofNullable(hooks.remove(step)).ifPresent(Runnable::run);
    }

    private record Wire(Map<String, RefreshNode> peers) implements PartTransfers {
        @Override
        public PartHeader fetchPart(PeerAddress peer, PartId part, IncomingFile file, HeaderCheck check)
                throws IOException, RefusedException {
            try (var served = peers.get(peer.host()).shared.storage()
                    .replicas()
                    .source()
                    .part(part)
                    .orElseThrow(Wire::notHere); var opened = served.open()) {
                PartHeader header = new PartHeader(served.sizeBytes(), served.fileChecksum());
                check.accept(header);
                byte[] bytes = new byte[(int) (served.sizeBytes() - file.sizeBytes())];
                file.append(bytes, 0, opened.read(file.sizeBytes(), bytes, 0, bytes.length));
                file.force();
                return header;
            }
        }

        @Override
        public TableState fetchState(PeerAddress peer, UUID table) throws RefusedException {
            peers.get(peer.host()).reach(ASKED);
            return peers.get(peer.host()).shared.storage().replicas().source().state(table).orElseThrow(Wire::notHere);
        }

        private static RefusedException notHere() {
            return new RefusedException(RefusedException.Reason.NOT_HERE, "not here");
        }
    }

    /** Steps until there is nothing to do at once. */
    void work() {
        for (int steps = 0; task.step().isZero(); steps++) {
            assertThat(steps).isLessThan(10);
        }
    }

    void system(String words) {
        new RefreshCommands(shared, () -> List.of(task)).run(
                (Statement.SystemCommand) SqlParser.parse("SYSTEM " + words + " default.v").statement(),
                TableFixture.CONTEXTS.get());
    }

    /** Once this node has all committed parts. */
    long rows() {
        Query query = ((Statement.SelectStatement) SqlParser.parse("SELECT toString(count()) FROM default.t")
                .statement()).query();
        try (SelectResult result = SelectExecutor.execute(query, TableFixture.CONTEXTS.get(),
                new CaughtUpTables(shared.tables(), shared.storage()))) {
            return Long.parseLong(StringInput.of(result.next().column(0)).string(0));
        }
    }

    /** Waits until the disk has just this many parts. */
    void awaitParts(int count) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        while (disk.parts().size() != count) {
            assertThat(Retry.every(Duration.ofMillis(2)).pause(deadline)).as("%s parts, not %s", count, disk.parts())
                    .isTrue();
        }
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable piece : pieces) {
            piece.close();
        }
    }
}
