package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.TableChange;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Writes to a {@link DiskCluster}, and keeps a model of what its tables must have. Each row is a number, and goes into both tables of one
 * shard. A message's row is its offset plus a million for each topic partition before it.
 */
final class DiskLoad {

    static final int TOPIC_PARTITIONS = 2;

    private static final long ROWS_PER_SOURCE = 1_000_000;

    /** How a commit ends. */
    enum Ending {
        ACKNOWLEDGED,
        /** The reply is lost, and the writer finds that the commit was applied. */
        FOUND,
        KILLED_BEFORE,
        /** Sent, but not applied. */
        KILLED_IN_VAIN,
        /** Applied, but the writer never hears of it. */
        KILLED_UNTOLD;

        boolean isTold() {
            return this == ACKNOWLEDGED || this == FOUND;
        }

        boolean isApplied() {
            return isTold() || this == KILLED_UNTOLD;
        }
    }

    private enum Expected {
        ONCE, AT_MOST_ONCE, NEVER
    }

    private record Row(int table, long value) {}

    /** Rows that ZooKeeper has logged for a table of a shard. */
    private record Logged(TablePath log, List<Row> rows, boolean isTold) {}

    final Map<PartId, List<Long>> content = new HashMap<>();
    /** By hash: the acknowledged INSERTs, each with its shard and its one row. */
    private final Map<BlockHash, Map.Entry<String, Long>> inserts = new LinkedHashMap<>();
    private final DiskCluster cluster;
    private final Map<Row, Expected> expected = new HashMap<>();
    private final List<Logged> logged = new ArrayList<>();

    private long nextInserted = TOPIC_PARTITIONS * ROWS_PER_SOURCE;

    DiskLoad(DiskCluster cluster) {
        this.cluster = cluster;
    }

    static LedgerKey ledger(int topicPartition) {
        return new LedgerKey(DiskCluster.GROUP, "events", topicPartition);
    }

    long nextOffset(int topicPartition) {
        return cluster.zooKeeper.read(ledger(topicPartition).path())
                .map(znode -> LedgerState.decode(znode.text(), "").nextOffset())
                .orElse(0L);
    }

    private static boolean isFiltered(long offset) {
        return offset % 7 == 6;
    }

    /** @param holders take the rows in turn; one of each shard, and the writer for its own */
    void consume(DiskCluster.Node writer, List<DiskCluster.Node> holders, List<Integer> topicPartitions, int count,
            Ending ending) {
        String token = cluster.token();
        List<LedgerAdvance> advances = new ArrayList<>();
        List<SourceRange> ranges = new ArrayList<>();
        List<Long> values = new ArrayList<>();
        String owner = writer.context.fence().instanceId();
        for (int partition : topicPartitions) {
            LedgerKey key = ledger(partition);
            Versioned<LedgerState> held = writer.ledgers.read(key)
                    .filter(found -> found.value().owner().equals(owner))
                    .orElseGet(() -> writer.ledgers.takeOwnership(key, owner, "id", 0));
            long first = held.value().nextOffset();
            List<Long> rows = LongStream.range(first, first + count)
                    .filter(offset -> !isFiltered(offset))
                    .mapToObj(offset -> partition * ROWS_PER_SOURCE + offset)
                    .toList();
            values.addAll(rows);
            ranges.add(new SourceRange("id", key.topic(), partition, first, first + count));
            advances.add(new LedgerAdvance(key, held,
                    held.value()
                            .advanced(token, first + count, 0,
                                    new Counters(count, rows.size(), count - rows.size(), 0, 0, 0))));
        }
        commit(writer, holders, token, values, ranges, Optional.empty(), advances, ending);
    }

    /** An INSERT with a view, of one row. */
    void insert(DiskCluster.Node writer, DiskCluster.Node holder, Ending ending) {
        long value = nextInserted++;
        BlockHash hash = new BlockHash(0, value);
        commit(writer, List.of(holder), cluster.token(), List.of(value), List.of(), Optional.of(hash), List.of(),
                ending);
        IntStream.range(0, 2)
                .forEach(table -> expected.put(new Row(table, value),
                        ending.isTold() ? Expected.ONCE : Expected.AT_MOST_ONCE));
        if (ending.isTold()) {
            inserts.put(hash, Map.entry(holder.shard(), value));
        }
    }

    private void commit(DiskCluster.Node writer, List<DiskCluster.Node> holders, String token, List<Long> values,
            List<SourceRange> ranges,
            Optional<BlockHash> hash, List<LedgerAdvance> advances, Ending ending) {
        List<TargetCommit> targets = new ArrayList<>();
        List<ZnodeOp> fenceTokens = new ArrayList<>();
        List<PreparedParts> prepared = new ArrayList<>();
        for (int i = 0; i < Math.min(holders.size(), values.size()); i++) {
            int turn = i;
            DiskCluster.Node holder = holders.get(i);
            List<Long> share = IntStream.range(0, values.size())
                    .filter(at -> at % holders.size() == turn)
                    .mapToObj(values::get)
                    .toList();
            PreparedParts parts = holder.prepare(token,
                    holder.tables.stream()
                            .map(table -> new InsertTarget(table, DiskCluster.rows(share, ranges), "", 0, hash))
                            .toList());
            prepared.add(parts);
            fenceTokens.add(holder.context.fence().fenceToken().check());
            parts.handOver().forEach(target -> {
                targets.add(target);
                content.put(target.entry().parts().getFirst().partId(), share);
                if (ending.isApplied()) {
                    int number = holder.tables.stream().map(TableReplica::path).toList().indexOf(target.table());
                    logged.add(new Logged(target.table(), share.stream().map(value -> new Row(number, value)).toList(),
                            ending.isTold()));
                }
            });
        }
        send(writer, ending,
                () -> assertThat(
                        writer.context.committer().commit(new BlockCommit(token, advances, targets, () -> fenceTokens)))
                        .isInstanceOf(CommitOutcome.Committed.class));
        if (!ending.isTold()) {
            // Step 6 of the holders. Those that are told keep their parts prepared until they apply the log.
            prepared.forEach(PreparedParts::close);
        }
    }

    /** The writer is killed unless it is told the outcome. */
    private void send(DiskCluster.Node writer, Ending ending, Runnable commit) {
        AtomicInteger sent = new AtomicInteger();
        writer.znodes.injectFaults(_ -> switch (ending) {
            case ACKNOWLEDGED, KILLED_BEFORE -> MultiFault.NONE;
            case FOUND -> sent.getAndIncrement() == 0 ? MultiFault.LOST_AFTER_APPLY : MultiFault.NONE;
            case KILLED_IN_VAIN -> sent.getAndIncrement() == 0 ? MultiFault.LOST_BEFORE_APPLY : MultiFault.NOT_SENT;
            case KILLED_UNTOLD -> sent.getAndIncrement() == 0 ? MultiFault.LOST_AFTER_APPLY : MultiFault.NOT_SENT;
        });
        if (ending.isTold()) {
            commit.run();
            writer.znodes.injectFaults(_ -> MultiFault.NONE);
            return;
        }
        if (ending != Ending.KILLED_BEFORE) {
            assertThatThrownBy(commit::run).isInstanceOf(UnknownOutcomeException.class);
        }
        cluster.kill(writer.name);
    }

    private void append(DiskCluster.Node node, TableReplica table, LogEntry entry, Ending ending) {
        send(node, ending, () -> node.context.committer()
                .append(new TableChange(table.position(), entry, Map.of(), OptionalInt.empty(), List.of())));
    }

    /** A mutation that deletes the rows with one remainder of five. */
    void delete(DiskCluster.Node node, int table, int remainder, Ending ending) {
        TableReplica replica = node.tables.get(table);
        append(node, replica, new LogEntry.MutationChanged(cluster.token(), node.name,
                new MutationEvent.Submitted(
                        new MutationCommand(List.of("DELETE"), List.of(), 0, false, String.valueOf(remainder)))),
                ending);
        if (ending.isApplied()) {
            logged.stream()
                    .filter(each -> each.log().equals(replica.path()))
                    .forEach(each -> each.rows()
                            .stream()
                            .filter(row -> row.value() % 5 == remainder)
                            .forEach(row -> removed(row, ending.isTold() && each.isTold())));
        }
    }

    private void removed(Row row, boolean isCertain) {
        expected.merge(row, isCertain ? Expected.NEVER : Expected.AT_MOST_ONCE,
                (old, next) -> old == Expected.NEVER ? old : next);
    }

    /** The node must have applied the whole log. */
    void drop(DiskCluster.Node node, int table, PartFact part, Ending ending) {
        append(node, node.tables.get(table),
                new LogEntry.PartsDropped(cluster.token(), node.name, List.of(part.partId()), "test"), ending);
        if (ending.isApplied()) {
            content.get(part.partId()).forEach(value -> removed(new Row(table, value), ending.isTold()));
        }
    }

    /** Of neighbours that the node has. It must have applied the whole log. */
    void merge(DiskCluster.Node node, int table, List<PartFact> sources, Ending ending) {
        TableReplica replica = node.tables.get(table);
        MutationList mutations = replica.storage().index().mutations();
        List<Long> values = sources.stream().flatMap(part -> rowsOf(part, mutations)).toList();
        if (values.isEmpty()) {
            return;
        }
        String token = cluster.token();
        List<SourceRange> ranges = sources.stream().flatMap(part -> part.sourceRanges().stream()).toList();
        PartFact written = replica.storage().prepare(token, DiskCluster.rows(values, ranges)).getFirst();
        content.put(written.partId(), values);
        PartFact result = new PartFact(written.partId(), written.tablePartition(), written.rowCount(),
                written.sizeBytes(), written.contentChecksum(),
                written.fileChecksum(), 1, sources.getFirst().minBlock(), sources.getLast().maxBlock(), 0, ranges)
                .advancedTo(mutations.lastId());
        append(node, replica,
                new LogEntry.PartsReplaced(token, node.name, sources.stream().map(PartFact::partId).toList(), result),
                ending);
    }

    /** Replaces the table's only part by one part for each of its rows, as REPROCESS does. */
    void overwrite(DiskCluster.Node node, int table) {
        TableReplica replica = node.tables.get(table);
        PartFact source = replica.storage().partSet().getFirst().fact();
        String token = cluster.token();
        List<PartFact> results = new ArrayList<>();
        for (long value : content.get(source.partId())) {
            append(node, replica, new LogEntry.PartsDropped(cluster.token(), node.name, List.of(), "reserves a block"),
                    Ending.ACKNOWLEDGED);
            long block = replica.changes().endOfLog();
            PartFact written = replica.storage().prepare(token, DiskCluster.rows(List.of(value), List.of())).getFirst();
            content.put(written.partId(), List.of(value));
            results.add(new PartFact(written.partId(), written.tablePartition(), 1, written.sizeBytes(),
                    written.contentChecksum(), written.fileChecksum(), 0, results.isEmpty() ? source.minBlock() : block,
                    block, 0, List.of()));
        }
        node.follow();
        append(node, replica, new LogEntry.PartsReplaced(token, node.name, List.of(source.partId()), results, true),
                Ending.ACKNOWLEDGED);
    }

    private Stream<Long> rowsOf(PartFact part, MutationList mutations) {
        return content.get(part.partId())
                .stream()
                .filter(value -> mutations.pendingFor(part)
                        .stream()
                        .noneMatch(mutation -> mutation.command().program().equals(String.valueOf(value % 5))));
    }

    /** Whatever was acknowledged so far may be lost, except for the messages, which Kafka still has. */
    void doubtAcknowledgements() {
        expected.replaceAll((_, _) -> Expected.AT_MOST_ONCE);
        logged.replaceAll(each -> new Logged(each.log(), each.rows(), false));
        inserts.clear();
    }

    /**
     * All nodes must be live and settled.
     *
     * @param excused rows that may be missing
     * @return what differs from the model
     */
    List<String> differences(boolean mayLackParts, Predicate<Long> excused) {
        List<String> found = new ArrayList<>();
        Map<Row, Integer> counts = new HashMap<>();
        for (int table = 0; table < DiskCluster.TABLES.size(); table++) {
            Map<String, String> hashByShard = new HashMap<>();
            for (DiskCluster.Node node : cluster.live.values()) {
                TableReplica replica = node.tables.get(table);
                if (!mayLackParts && replica.storage().knownPartCount() > 0) {
                    found.add(node.name + " lacks parts of table " + table);
                }
                String other = hashByShard.putIfAbsent(node.shard(), replica.view().stateHash());
                if (other == null) {
                    int number = table;
                    replica.storage()
                            .partSet()
                            .stream()
                            .flatMap(part -> rowsOf(part.fact(), replica.storage().index().mutations()))
                            .forEach(value -> counts.merge(new Row(number, value), 1, Integer::sum));
                } else if (!other.equals(replica.view().stateHash())) {
                    found.add(node.name + " has other parts of table " + table + " than its peer");
                }
            }
        }
        Map<Row, Expected> all = new HashMap<>(expected);
        for (int partition = 0; partition < TOPIC_PARTITIONS; partition++) {
            for (long offset = 0; offset < nextOffset(partition); offset++) {
                for (int table = 0; table < DiskCluster.TABLES.size() && !isFiltered(offset); table++) {
                    all.putIfAbsent(new Row(table, partition * ROWS_PER_SOURCE + offset), Expected.ONCE);
                }
            }
        }
        counts.keySet().forEach(row -> all.putIfAbsent(row, Expected.NEVER));
        all.forEach((row, times) -> {
            int count = counts.getOrDefault(row, 0);
            boolean isUnread = row.value() < TOPIC_PARTITIONS * ROWS_PER_SOURCE
                    && row.value() % ROWS_PER_SOURCE >= nextOffset((int) (row.value() / ROWS_PER_SOURCE));
            if (count > (times == Expected.NEVER || isUnread ? 0 : 1)
                    || (count == 0 && times == Expected.ONCE && !excused.test(row.value()))) {
                found.add(row + " is there " + count + " times, not " + (isUnread ? "yet" : times));
            }
        });
        inserts.forEach((hash, insert) -> IntStream.range(0, DiskCluster.TABLES.size()).forEach(table -> {
            Row row = new Row(table, insert.getValue());
            boolean isHashed = cluster.zooKeeper
                    .read(TablePath.of(DiskCluster.TABLES.get(table), insert.getKey()).blocks() + "/" + hash)
                    .isPresent();
            if (!isHashed && expected.get(row) == Expected.ONCE) {
                found.add(row + " has no block hash");
            }
        }));
        return found;
    }

    /** The journal may have trimmed the INSERTs so far, and with them their hashes. */
    void forgetHashes() {
        inserts.clear();
    }
}
