package io.millrace.jmh.stage;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.TestLoops;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.TableLifecycle;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.ttl.Retention;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.ClientGuard;
import io.millrace.storage.transfer.TransferClient;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.text.FormatSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.UUID;

/**
 * A node's store, replicas and tables, as the node itself wires them, without its network interfaces and with a ZooKeeper in memory.
 * Closing it deletes its directory.
 */
final class ScratchNode implements AutoCloseable {
    static final String CLUSTER = "jmh";
    private static final String NAME = "node1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Teardown teardown = new Teardown();
    private final PartStore store;
    private final Replicas replicas;
    private final LiveTables tables;

    ScratchNode() throws IOException {
        Scratch scratch = teardown.add(Scratch.of(null));
        store = teardown.add(PartStore.open(scratch.directory(), StoreOptions.DEFAULT));
        Znodes znodes = teardown.add(new MemoryZooKeeper(InstantSource.system()).connect());
        Ephemerals ephemerals = teardown.add(new Ephemerals(znodes, Duration.ofSeconds(1)));
        ephemerals.start(TestLoops.on(Threads.PLATFORM));
        WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, NAME, "installation", "instance", TIMEOUT);
        ReplicaContext context = new ReplicaContext(store, znodes, fence,
                new Committer(znodes, fence, TIMEOUT, Failpoints.NONE), ephemerals, new Members(znodes, ephemerals),
                new TransferClient(CLUSTER, TIMEOUT, TIMEOUT, ClientGuard.NONE), Ticker.SYSTEM, Threads.PLATFORM,
                InstantSource.system(),
                TableStorage.randomPartIds(), Failpoints.NONE,
                (where, failure) -> System.err.println(where + ": " + failure));
        replicas = teardown.add(new Replicas(context));
        MergeLimits limits = MergeLimits.ofMachine();
        Merges merges = new Merges(context, limits, MemoryBudget.ofHeap());
        merges.close(); // a microbenchmark measures one thread, on parts that do not change
        tables = new LiveTables(new TableServices(
                new ServerDefaults(() -> QueryContext.builder(Principal.NODE).build(), ZoneOffset.UTC,
                        FormatSettings.defaults(ZoneOffset.UTC), Path.of("user_files")),
                new StorageServices(replicas, new BlockInserter(context, TIMEOUT),
                        MergeServices.of(merges, limits, Meters.NONE),
                        new Retention(context, merges,
                                new CurrentCatalog(new DdlLog(znodes, fence), fence, () -> Catalog.EMPTY)),
                        new Macros(Map.of("replica", NAME)), NodeCalls.alone(context.fence().node()),
                        Topologies.of(context.znodes(), context.ticker(), context.fence(), "01"), () -> true),
                new KafkaServices(() -> KafkaSection.EMPTY, KafkaTableSettings.SessionDefaults.CLICKHOUSE, 0,
                        new Ledgers(znodes, Ticker.SYSTEM, TIMEOUT, () -> UUID.randomUUID().toString()), Meters.NONE)));
        teardown.add(new TableLifecycle(tables));
    }

    PartStore store() {
        return store;
    }

    Replicas replicas() {
        return replicas;
    }

    LiveTables tables() {
        return tables;
    }

    @Override
    public void close() {
        teardown.close();
    }
}
