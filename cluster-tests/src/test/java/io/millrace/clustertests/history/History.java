package io.millrace.clustertests.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The calls and answers of one run, with one input topic. A name stands for one table, Kafka table or output topic, and is never given
 * to another. Calls may be recorded in any order. Any thread may record; the history is judged while none does.
 */
public final class History {
    record Message(int partition, long offset, Call call) {}

    /** @param acknowledgements by node, when it first acknowledged the block */
    record Insert(String table, List<Row> rows, Call call, int tryCount, Map<String, Long> acknowledgements) {}

    record Seek(String kafkaTable, int partition, long offset, Call call) {}

    record Replay(String kafkaTable, Call call) {}

    /** A statement on those rows of a table that have certain ids. */
    record RowChange(String table, LongPredicate ids, Call call) {}

    record LostShard(String shard, Call call) {}

    record Absence(String shard, Call call) {}

    record Restore(Call backup, Call call) {}

    final Map<Long, Message> messages = new HashMap<>();
    /** By the id of each row. */
    final Map<Long, Insert> inserts = new HashMap<>();
    final Map<String, Call> kafkaTables = new HashMap<>();
    final Set<String> outputTopics = new HashSet<>();
    final Set<String> shards = new HashSet<>();
    final List<RecordedView> views = new ArrayList<>();
    final List<Seek> seeks = new ArrayList<>();
    final List<Replay> replays = new ArrayList<>();
    final List<RowChange> deletions = new ArrayList<>();
    /** Table partitions have left their table, which has forgotten the hashes of their blocks. */
    final List<RowChange> forgettings = new ArrayList<>();
    /** The rows are out of their table at some time of the call, and back at its end. */
    final List<RowChange> detachments = new ArrayList<>();
    final List<Call> rebalances = new ArrayList<>();
    final List<Absence> shardAbsences = new ArrayList<>();
    final List<LostShard> lostShards = new ArrayList<>();
    final List<Restore> restores = new ArrayList<>();
    final List<Read> reads = new ArrayList<>();

    /** Names a shard that the cluster has at some time. */
    public synchronized void addShard(String shard) {
        shards.add(shard);
    }

    /** A Kafka table with a new consumer group, which reads the topic from its beginning. */
    public synchronized void addKafkaTable(String name, Call creation) {
        kafkaTables.put(name, creation);
    }

    public synchronized void addOutputTopic(String name) {
        outputTopics.add(name);
    }

    /** A view without POPULATE. */
    public RecordedView addView(String source, String target, Call creation) {
        return add(new RecordedView(source, target, creation, false));
    }

    /** @param job from the CREATE until the job was seen to be done. The outcome of a cancelled one counts as unknown */
    public RecordedView addPopulatedView(String source, String target, Call job) {
        return add(new RecordedView(source, target, job, true));
    }

    private synchronized RecordedView add(RecordedView view) {
        views.add(view);
        return view;
    }

    public synchronized void produced(long id, int partition, long offset, Call call) {
        messages.put(id, new Message(partition, offset, call));
    }

    /** One try of an INSERT of one block. A repeat with the same token is recorded with the same rows. */
    public synchronized void inserted(String table, List<Row> rows, String node, Call call) {
        Insert before = inserts.getOrDefault(rows.getFirst().id(), new Insert(table, rows, Call.FAILED, 0, Map.of()));
        Map<String, Long> acknowledgements = new HashMap<>(before.acknowledgements());
        if (call.isOk()) {
            acknowledgements.merge(node, call.certainNs(), Math::min);
        }
        Insert after = new Insert(table, List.copyOf(rows), before.call().repeatedBy(call),
                before.tryCount() + (call.hasFailed() ? 0 : 1), acknowledgements);
        rows.forEach(row -> inserts.put(row.id(), after));
    }

    public synchronized void sought(String kafkaTable, int partition, long offset, Call call) {
        seeks.add(new Seek(kafkaTable, partition, offset, call));
    }

    /** A replay of the dead letters in all shards. */
    public synchronized void replayed(String kafkaTable, Call call) {
        replays.add(new Replay(kafkaTable, call));
    }

    /** A mutation that deletes rows. A TTL is a deletion with an unknown outcome that never ends. */
    public synchronized void deleted(String table, LongPredicate ids, Call call) {
        deletions.add(new RowChange(table, ids, call));
    }

    /** A DROP PARTITION, REPLACE PARTITION or TRUNCATE. Afterwards a repeat of an INSERT of these rows is a new INSERT. */
    public synchronized void dropped(String table, LongPredicate ids, Call call) {
        deleted(table, ids, call);
        forgettings.add(new RowChange(table, ids, call));
    }

    /** Rows were detached or moved to another table, and were back at the end of that time. */
    public synchronized void detached(String table, LongPredicate ids, long fromNs, long toNs) {
        detachments.add(new RowChange(table, ids, Call.ok(fromNs, toNs)));
        forgettings.add(detachments.getLast());
    }

    /** Rows of any table may have changed their shard in that time. */
    public synchronized void rebalanced(long fromNs, long toNs) {
        rebalances.add(Call.ok(fromNs, toNs));
    }

    /** A shard was removed with its rows, and was back at the end of that time. */
    public synchronized void shardWasAway(String shard, long fromNs, long toNs) {
        shardAbsences.add(new Absence(shard, Call.ok(fromNs, toNs)));
    }

    /** A shard was removed with FORCE, and its rows are lost. */
    public synchronized void gaveUp(String shard, Call call) {
        lostShards.add(new LostShard(shard, call));
    }

    /** All tables were restored in place, with their Kafka offsets. */
    public synchronized void restored(Call backup, Call restore) {
        restores.add(new Restore(backup, restore));
    }

    public synchronized void read(Read read) {
        reads.add(read);
    }

    /** Whether a view on the way to this table may have been dropped or detached at some moment between these times. */
    boolean mayBeCutOff(String table, long fromNs, long toNs) {
        return views.stream()
                .anyMatch(view -> view.target.equals(table)
                        && (view.mayPause(fromNs, toNs) || mayBeCutOff(view.source, fromNs, toNs)));
    }

    /** Whether a POPULATE writes to this table, directly or through views. */
    boolean isPopulated(String table) {
        return views.stream()
                .anyMatch(view -> view.target.equals(table) && (view.populates || isPopulated(view.source)));
    }

    /** The ids of all messages and inserted rows, in ascending order. */
    List<Long> ids() {
        return Stream.concat(messages.keySet().stream(), inserts.keySet().stream()).sorted().toList();
    }
}
