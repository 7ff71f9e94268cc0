package io.millrace.storage.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.storage.cut.MessageRecipe.Message;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.replica.MemoryCluster;
import io.millrace.storage.replica.MemoryNode;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.VisiblePart;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Two tables on the shards a and b, all in memory, fed by one topic. {@link #ALL} gets every message and {@link #SOME} every fifth; even
 * offsets go to a. Each topic partition is consumed by one thread at a time.
 */
final class CutCluster extends MemoryCluster<CutCluster.Node> {
    static final UUID ALL = new UUID(1, 1);
    static final UUID SOME = new UUID(2, 2);
    static final List<String> SHARDS = List.of("a", "b");
    static final MessageRecipe RECIPE = new MessageRecipe();

    final Ledgers ledgers = new Ledgers(zooKeeper.connect(), Ticker.SYSTEM, TIMEOUT,
            () -> UUID.randomUUID().toString());
    /** How many tries of each commit are refused as too large. */
    volatile int refusalCount;

    /** @param names each begins with the letter of its shard; the node with the number 1 writes */
    CutCluster(String... names) {
        Stream.of(names).forEach(name -> live.put(name, new Node(name)));
        sync();
    }

    final class Node extends MemoryNode {
        final NodeCuts cuts = new NodeCuts(context, replicas);
        final Map<UUID, TableMerges> merges = new HashMap<>();

        private Node(String name) {
            super(CutCluster.this, name, new MemoryDisk());
            Merges allMerges = startMerges(MergeLimits.of(1, 1 << 28));
            for (UUID table : List.of(ALL, SOME)) {
                ReplicaSpec spec = new ReplicaSpec(table, TablePath.of(table, shard()), name,
                        MessageRecipe.LAYOUT, "p, o");
                merges.put(table, allMerges.register(replicas.open(spec), () -> RECIPE));
            }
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
                    .submit(new MutationCommand(List.of("DELETE"), List.of(), 0, true, "sevens"), TIMEOUT);
        }
    }

    /** Every replica applies its log to the end. */
    void sync() {
        live.values().forEach(node -> node.merges.values().forEach(table -> table.sync(TIMEOUT)));
    }

    void awaitFetched() {
        sync();
        await(() -> live.values()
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
                    targets.add(new TargetCommit(holder.position(),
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
        return new WantedLog(table, "table " + table + " in shard " + shard,
                of(shard).stream().map(node -> node.info).toList(), false);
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
                        .filter(live::containsKey)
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
}
