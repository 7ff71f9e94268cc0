package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.TableChange;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.Transit;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartitionIds;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.transfer.CopyQuestion;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.RefusedException.Reason;
import io.millrace.storage.transfer.TableState;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** One node's replica with everything in memory and every thread stepped by the test. */
final class ReplicaRig {
    static final UUID TABLE = new UUID(7, 7);
    static final TablePath PATH = TablePath.of(TABLE, "01");
    private static final Schema SCHEMA = new Schema(List.of(new Field("a", NumberType.UINT64)));
    private static final TableLayout LAYOUT = new TableLayout(0, List.of(new TableColumn(1, "a", NumberType.UINT64)),
            List.of("a"));
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    final String name;
    final ManualTicker ticker = new ManualTicker();
    final StandingThreads threads = new StandingThreads();
    final MemoryDisk disk;
    final PartStore store;
    final MemoryZnodes znodes;
    final WriterFence fence;
    final Ephemerals ephemerals;
    final ReplicaContext context;
    final Replicas replicas;
    final TableReplica table;
    /** What would have stopped the node. */
    final List<Throwable> faults = new ArrayList<>();
    private final BlockInserter inserter;
    private Predicate<ZnodeCall> broken = call -> false;
    private @Nullable ReplicaRig peer;
    private final Map<String, SlowLink> links = new HashMap<>();
    /** Appended of a part before the connection breaks; all if negative. */
    private int cutAfterBytes = -1;
    /** What peers say that the hash of their state is; the truth if empty. */
    private String falseStateHash = "";
    private Consumer<PartId> whileFetching = part -> {
    };
    private long parts;
    private int tokens;

    /** What goes over the network: to the one peer, unless there is a link to the address. */
    private final class Wire implements PartTransfers {
        @Override
        public PartHeader fetchPart(PeerAddress address, PartId part, IncomingFile file, HeaderCheck check)
                throws IOException, RefusedException {
            if (links.containsKey(address.host())) {
                return links.get(address.host()).fetchPart(part, file, check);
            }
            ReplicaRig from = Objects.requireNonNull(peer);
            var served = from.replicas.source()
                    .part(part)
                    .orElseThrow(() -> new RefusedException(Reason.NOT_HERE, "no part " + part));
            try (served; var opened = served.open()) {
                PartHeader header = new PartHeader(served.sizeBytes(), served.fileChecksum());
                check.accept(header);
                byte[] bytes = new byte[(int) served.sizeBytes()];
                int read = opened.read(0, bytes, 0, bytes.length);
                int wanted = cutAfterBytes < 0 ? read : Math.min(read, cutAfterBytes);
                int at = (int) file.sizeBytes();
                if (wanted > at) {
                    file.append(bytes, at, wanted - at);
                    file.force();
                }
                whileFetching.accept(part);
                if (cutAfterBytes >= 0) {
                    throw new IOException("cut");
                }
                return header;
            }
        }

        @Override
        public TableState fetchState(PeerAddress address, UUID wanted) throws RefusedException {
            TableState state = Objects.requireNonNull(peer).replicas.source()
                    .state(wanted)
                    .orElseThrow(() -> new RefusedException(Reason.NOT_HERE, "no state of " + wanted));
            return falseStateHash.isEmpty() ? state
                    : new TableState(state.appliedIndex(), falseStateHash, state.parts());
        }

        @Override
        public boolean holds(PeerAddress address, CopyQuestion question) {
            return Objects.requireNonNull(peer).replicas.source().holds(question);
        }
    }

    ReplicaRig(MemoryZooKeeper zooKeeper, String name) {
        this(zooKeeper, name, new MemoryDisk());
    }

    ReplicaRig(MemoryZooKeeper zooKeeper, String name, MemoryDisk disk) {
        this(zooKeeper, name, disk, PATH);
    }

    /** With a table at another path, as another shard's. */
    ReplicaRig(MemoryZooKeeper zooKeeper, String name, MemoryDisk disk, TablePath path) {
        this.name = name;
        this.disk = disk;
        InstantSource clock = InstantSource.fixed(Instant.EPOCH);
        store = PartStore.open(disk.open(), Failpoints.NONE, clock);
        znodes = zooKeeper.connect(new Transit() {
            @Override
            public void request(ZnodeCall call) {
                breakIf(call);
            }
        });
        fence = WriterFence.open(znodes, ticker, name, "installation-" + name,
                name + "-" + System.identityHashCode(this),
                TIMEOUT);
        ephemerals = new Ephemerals(znodes, Duration.ofSeconds(1));
        Members members = new Members(znodes, ephemerals);
        context = new ReplicaContext(store, znodes, fence, new Committer(znodes, fence, TIMEOUT, Failpoints.NONE),
                ephemerals, members, new Wire(), ticker, threads, clock,
                () -> new PartId(name.hashCode(), ++parts), Failpoints.NONE,
                (where, failure) -> faults.add(failure));
        replicas = new Replicas(context);
        members.register(NodeInfo.of(name, "installation-" + name, fence.instanceId(), "test", 0,
                Map.of("transfer", name + ":1"), Map.of()));
        inserter = new BlockInserter(context, Duration.ZERO);
        table = replicas.open(new ReplicaSpec(TABLE, path, name, LAYOUT, "a UInt64"));
    }

    /** One that is registered, and as far as the log. */
    static ReplicaRig following(MemoryZooKeeper zooKeeper, String name) {
        ReplicaRig rig = new ReplicaRig(zooKeeper, name);
        rig.follow();
        return rig;
    }

    /** The one part of the table's set. */
    PartId onlyPart() {
        assertThat(table.storage().partSet()).hasSize(1);
        return table.storage().partSet().getFirst().partId();
    }

    /** Another table of the same columns. */
    TableReplica open(UUID tableId) {
        return open(tableId, TablePath.of(tableId, "01"));
    }

    TableReplica open(UUID tableId, TablePath path) {
        return replicas.open(new ReplicaSpec(tableId, path, name, LAYOUT, "a UInt64"));
    }

    PreparedParts prepare(List<TableReplica> tables, BlockHash hash) {
        return inserter.prepare(name + "-" + ++tokens,
                tables.stream().map(each -> new InsertTarget(each, rows(0, 10), "", 0, Optional.of(hash))).toList());
    }

    /** Detaches the table and attaches it again, in the same process. */
    TableReplica reopen() {
        table.close(false);
        replicas.close(TABLE);
        return replicas.open(new ReplicaSpec(TABLE, table.path(), name, LAYOUT, "a UInt64"));
    }

    private void breakIf(ZnodeCall call) {
        if (broken.test(call)) {
            broken = each -> false;
            znodes.disconnect();
            znodes.reconnect();
        }
    }

    /** The connection breaks once, when such a call is under way and before it is applied. */
    void breakAt(Predicate<ZnodeCall> which) {
        broken = which;
    }

    /** Shows each further call to ZooKeeper. It replaces what {@link #breakAt} has set. */
    void observeCalls(Consumer<ZnodeCall> observer) {
        broken = call -> {
            observer.accept(call);
            return false;
        };
    }

    void fetchFrom(ReplicaRig other) {
        peer = other;
    }

    /** A link of its own to one of several peers. It is fast until it is told otherwise. */
    SlowLink linkTo(ReplicaRig other) {
        return links.computeIfAbsent(other.name, _ -> new SlowLink(other, ticker));
    }

    /** Transfers bring so many bytes and break. */
    void cutTransfersAfter(int bytes) {
        cutAfterBytes = bytes;
    }

    void receiveStatesWithHash(String hash) {
        falseStateHash = hash;
    }

    void whileFetching(Consumer<PartId> action) {
        whileFetching = action;
    }

    /** Lets the replica look as often as it finds something to do. */
    void follow() {
        follow(table);
    }

    static void follow(TableReplica replica) {
        int rounds = 0;
        while (replica.doWork() > 0) {
            if (++rounds > 100) {
                throw new AssertionError("no end");
            }
        }
    }

    /** Lets the fetching thread take what is due. */
    void fetch() {
        threads.run("fetch-0", 0);
    }

    static InsertRows rows(long from, int count) {
        return rows(LongStream.range(from, from + count).toArray());
    }

    static InsertRows rows(long[] numbers) {
        int count = numbers.length;
        LongColumnBuilder values = new LongColumnBuilder(count);
        for (long number : numbers) {
            values.append(number);
        }
        Block block = new Block(SCHEMA, List.of(values.build()), count);
        return new InsertRows(block, RowPartitions.single(PartitionIds.ALL), SortKey.of(block, List.of("a")),
                List.of());
    }

    PreparedParts prepare(int count) {
        return inserter.prepare(name + "-" + ++tokens,
                List.of(new InsertTarget(table, rows(0, count), "", 0, Optional.empty())));
    }

    /** Commits rows; they are not applied here yet. */
    CommitOutcome insert(int count) {
        try (PreparedParts insert = prepare(count)) {
            return insert.commit(List.of());
        }
    }

    /** Commits rows to one of the tables, and applies them. */
    void insert(TableReplica into, InsertRows rows) {
        try (PreparedParts insert = inserter.prepare(name + "-" + ++tokens,
                List.of(new InsertTarget(into, rows, "", 0, Optional.empty())))) {
            var _ = insert.commit(List.of());
        }
        follow(into);
    }

    /** Logs that parts are dropped. */
    void drop(List<PartId> gone) {
        log(table, new LogEntry.PartsDropped("drop-" + name + ++tokens, name, gone, "test"));
    }

    void log(TableReplica replica, LogEntry entry) {
        var _ = context.committer()
                .append(new TableChange(replica.position(), entry, Map.of(), OptionalInt.empty(), List.of()));
    }

    /** How often this node did what is of no table. */
    int clusterChores;
    boolean hasAllDefinitions = true;

    LogMaintenance maintenance(int keptEntries) {
        return maintenance(keptEntries, "");
    }

    LogMaintenance maintenance(int keptEntries, String shard) {
        return new LogMaintenance(replicas, context, new Leases(znodes, ephemerals), shard,
                new MaintenanceLimits(Duration.ofSeconds(1), keptEntries, 1000), () -> hasAllDefinitions,
                () -> clusterChores++);
    }
}
