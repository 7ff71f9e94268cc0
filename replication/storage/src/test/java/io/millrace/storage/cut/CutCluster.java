package io.millrace.storage.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.cut.MessageRecipe.Message;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.memory.MemoryCalls;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.storage.transfer.TableState;
import io.millrace.storage.transfer.TransferSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Two tables on the shards a and b, all in memory, fed by one topic. {@link #ALL} gets every message and {@link #SOME} every fifth; even
 * offsets go to a. Each topic partition is consumed by one thread at a time.
 */
final class CutCluster implements AutoCloseable {
    static final UUID ALL = new UUID(1, 1);
    static final UUID SOME = new UUID(2, 2);
    static final List<String> SHARDS = List.of("a", "b");
    static final Duration PATIENCE = Duration.ofSeconds(30);
    static final MessageRecipe RECIPE = new MessageRecipe();

    final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    final MemoryCalls calls = new MemoryCalls();
    final Ledgers ledgers = new Ledgers(zooKeeper.connect(), Ticker.SYSTEM, PATIENCE,
            () -> UUID.randomUUID().toString());
    /** Is told the failpoints of all nodes, on their threads. */
    volatile Failpoints failpoints = Failpoints.NONE;
    volatile boolean canFetch = true;
    /** How many tries of each commit are refused as too large. */
    volatile int refusalCount;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final List<Throwable> faults = new CopyOnWriteArrayList<>();

    /** @param names each begins with the letter of its shard; the node with the number 1 writes */
    CutCluster(String... names) {
        Stream.of(names).forEach(name -> nodes.put(name, new Node(name)));
        sync();
    }

    final class Node {
        final MemoryZnodes znodes = zooKeeper.connect();
        final ReplicaContext context;
        final Replicas replicas;
        final NodeCuts cuts;
        final Map<UUID, TableMerges> merges = new HashMap<>();
        private final Merges allMerges;
        private final NodeCalls ownCalls;
        private final NodeInfo info;

        private Node(String name) {
            WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, name, name, name, PATIENCE);
            Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofMillis(20), Threads.PLATFORM);
            ephemerals.start();
            context = new ReplicaContext(
                    PartStore.open(new MemoryDisk().open(), Failpoints.NONE, InstantSource.system()), znodes, fence,
                    new Committer(znodes, fence, PATIENCE, Failpoints.NONE), ephemerals,
                    new Members(znodes, ephemerals), new Wire(),
                    Ticker.SYSTEM, Threads.PLATFORM, InstantSource.system(), TableStorage.randomPartIds(),
                    point -> failpoints.reach(point),
                    (_, failure) -> faults.add(failure));
            info = NodeInfo.of(name, name, fence.instanceId(), "test", 0, Map.of("transfer", name + ":1"), Map.of());
            context.members().register(info);
            replicas = new Replicas(context);
            allMerges = new Merges(context, MergeLimits.of(1, 1 << 28), new MemoryBudget(1 << 30));
            for (UUID table : List.of(ALL, SOME)) {
                ReplicaSpec spec = new ReplicaSpec(table, TablePath.of(table, name.substring(0, 1)), name,
                        MessageRecipe.LAYOUT, "p, o");
                merges.put(table, allMerges.register(replicas.open(spec), () -> RECIPE));
            }
            ownCalls = calls.start(name);
            cuts = new NodeCuts(context, replicas);
            cuts.serve(ownCalls);
        }

        TableReplica replica(UUID table) {
            return replicas.find(table).orElseThrow();
        }

        TableMerges mergesOf(UUID table) {
            return Objects.requireNonNull(merges.get(table));
        }

        /** Merges all parts, if they are here and free. */
        void merge(UUID table) {
            List<PartId> parts = replica(table).storage().partSet().stream().map(PartRecord::partId).toList();
            if (parts.size() > 1) {
                mergesOf(table).merge(parts, MergeRule.KEEP_ALL, Allowance.unlimited());
            }
        }

        void mutate(UUID table) {
            mergesOf(table).mutations()
                    .submit(new MutationCommand(List.of("DELETE"), List.of(), 0, true, "sevens"), PATIENCE);
        }

        private void close() {
            ownCalls.close();
            allMerges.close();
            replicas.close();
            context.ephemerals().close();
            znodes.close();
            context.store().close();
        }
    }

    private final class Wire implements PartTransfers {
        @Override
        public PartHeader fetchPart(PeerAddress peer, PartId part, IncomingFile file, HeaderCheck check)
                throws IOException {
            try (ServedFile served = source(peer).part(canFetch ? part : new PartId(0, 0))
                    .orElseThrow(() -> new IOException("no part " + part));
                    PartFile opened = served.open()) {
                byte[] bytes = new byte[(int) (served.sizeBytes() - file.sizeBytes())];
                file.append(bytes, 0, opened.read(file.sizeBytes(), bytes, 0, bytes.length));
                file.force();
                return new PartHeader(served.sizeBytes(), served.fileChecksum());
            }
        }

        @Override
        public TableState fetchState(PeerAddress peer, UUID table) throws IOException {
            return source(peer).state(table).orElseThrow(() -> new IOException("no state now"));
        }

        private TransferSource source(PeerAddress peer) throws IOException {
            return Optional.ofNullable(nodes.get(peer.host()))

                    .orElseThrow(() -> new IOException("away")).replicas.source();
        }
    }

    Node node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    void kill(String name) {
        Node node = Objects.requireNonNull(nodes.remove(name));
        node.znodes.disconnect();
        calls.cutOff(name);
        node.close();
    }

    /** Every replica applies its log to the end. */
    void sync() {
        nodes.values().forEach(node -> node.merges.values().forEach(table -> table.sync(PATIENCE)));
    }

    void awaitFetched() {
        sync();
        await(() -> nodes.values()
                .stream()
                .flatMap(node -> node.replicas.all().stream())
                .allMatch(table -> table.storage().knownPartCount() == 0));
    }

    static LedgerKey key(int partition) {
        return new LedgerKey("group", "topic", partition);
    }

    static boolean belongs(Message message, UUID table, String shard) {
        return (table.equals(ALL) || message.offset() % 5 == 0)
                && SHARDS.get((int) (message.offset() % 2)).equals(shard);
    }

    /** Commits the next messages of a topic partition to all tables and shards at once. Returns the next offset. */
    long consume(int partition, int count) {
        LedgerKey key = key(partition);
        Versioned<LedgerState> held = ledgers.read(key).orElseGet(() -> ledgers.takeOwnership(key, "owner", "id", 0));
        String token = ledgers.newToken();
        long first = held.value().nextOffset();
        List<TargetCommit> targets = new ArrayList<>();
        for (UUID table : List.of(ALL, SOME)) {
            for (String shard : SHARDS) {
                List<Message> rows = LongStream.range(first, first + count)
                        .mapToObj(offset -> new Message(partition, offset))
                        .filter(message -> belongs(message, table, shard))
                        .toList();
                if (!rows.isEmpty()) {
                    TableReplica holder = node(shard + "1").replica(table);
                    KeyedBlock block = MessageRecipe.blockOf(rows);
                    List<PartFact> parts = holder.storage()
                            .prepare(token, new InsertRows(block.block(), RowPartitions.single("all"),
                                    SortKey.of(block.block(), MessageRecipe.LAYOUT.sortingKey()),
                                    List.of(new SourceRange("id", "topic", partition, first, first + count))));
                    targets.add(new TargetCommit(holder.path(),
                            new LogEntry.PartsAdded(token, holder.replica(), "", 0, Optional.empty(), parts)));
                }
            }
        }
        LedgerState next = held.value().advanced(token, first + count, 0, new Counters(count, count, 0, 0, 0, 0));
        AtomicInteger refusals = new AtomicInteger(refusalCount);
        assertThat(node("a1").context.committer()
                .commit(new BlockCommit(token, List.of(new LedgerAdvance(key, held, next)), targets), () -> {
                    if (refusals.getAndDecrement() > 0) {
                        throw new RequestTooLargeException("too large");
                    }
                })).isInstanceOf(CommitOutcome.Committed.class);
        return next.nextOffset();
    }

    WantedLog log(UUID table, String shard) {
        return new WantedLog(table, "table " + table + " in shard " + shard, nodes.values()
                .stream()
                .map(node -> node.info)
                .filter(node -> node.name().startsWith(shard))
                .sorted(Comparator.comparing(NodeInfo::name))
                .toList(), false);
    }

    /** Steps 1 to 4, by node a1. */
    Taken take(UUID... tables) {
        Node coordinator = node("a1");
        List<WantedLog> logs = Stream.of(tables)
                .flatMap(table -> SHARDS.stream().map(shard -> log(table, shard)))
                .toList();
        CutAttempt attempt = new CutAttempt(coordinator.context, coordinator.ownCalls, () -> {});
        attempt.arm(logs);
        attempt.mark(() -> ledgers.keysOf("group", _ -> true), List.of());
        attempt.collect();
        return new Taken(attempt, logs);
    }

    final class Taken implements AutoCloseable {
        final CutAttempt attempt;
        private final List<WantedLog> logs;

        private Taken(CutAttempt attempt, List<WantedLog> logs) {
            this.attempt = attempt;
            this.logs = logs;
        }

        LogCut of(UUID table, String shard) {
            return attempt.cutOf(logs.stream()
                    .filter(log -> log.table().equals(table) && log.name().endsWith(shard))
                    .findFirst()
                    .orElseThrow());
        }

        long offset(int partition) {
            return Objects.requireNonNull(attempt.ledgers().get(key(partition))).nextOffset();
        }

        /** From the held files, with the pending mutations applied. */
        List<Message> rows(UUID table, String shard) {
            LogCut cut = of(table, shard);
            List<Message> rows = new ArrayList<>();
            for (CutPart part : cut.parts()) {
                Node node = node(Stream.concat(part.nodes().stream(), part.spareNodes().stream())
                        .filter(nodes::containsKey)
                        .findFirst()
                        .orElseThrow());
                try (ServedFile file = node.cuts.open(attempt.id(), part.fact().partId())) {
                    file.verify();
                    StoredPart stored = node.context.store().retain(part.fact().partId()).orElseThrow();
                    rows.addAll(RECIPE.rowsOf(new VisiblePart(stored, part.fact(), "", 0),
                            cut.mutations().pendingFor(part.fact())));
                    stored.release();
                }
            }
            return rows;
        }

        /** Each log has each of its messages below the cut's offsets once, and no other. */
        void verify(Predicate<Message> which) {
            Map<LedgerKey, LedgerState> offsets = attempt.ledgers();
            logs.stream().map(WantedLog::table).distinct().forEach(table -> SHARDS.forEach(shard -> {
                List<Message> expected = new ArrayList<>();
                offsets.forEach((key, ledger) -> LongStream.range(0, ledger.nextOffset())
                        .mapToObj(offset -> new Message(key.topicPartition(), offset))
                        .filter(message -> belongs(message, table, shard) && which.test(message))
                        .forEach(expected::add));
                List<Message> actual = rows(table, shard).stream().filter(which).toList();
                assertThat(Set.copyOf(actual)).as("%s in %s", table, shard)
                        .isEqualTo(Set.copyOf(expected))
                        .hasSameSizeAs(actual);
            }));
            assertThat(faults).isEmpty();
        }

        void verify() {
            verify(_ -> true);
        }

        @Override
        public void close() {
            attempt.close();
        }
    }

    static void await(BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, PATIENCE);
        while (!condition.getAsBoolean()) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(1))).as("the condition holds in time")
                    .isTrue();
        }
    }

    @Override
    public void close() {
        failpoints = Failpoints.NONE;
        nodes.values().forEach(Node::close);
    }
}
