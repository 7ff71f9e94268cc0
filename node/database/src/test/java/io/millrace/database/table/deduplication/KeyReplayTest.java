package io.millrace.database.table.deduplication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A repair gives a part up when its recomputed rows differ. So rows that were computed without earlier keys must ask for another try. */
final class KeyReplayTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final SourceRange EARLIER = new SourceRange("topic-id", "events", 3, 0, 10);
    private static final SourceRange REPLAYED = new SourceRange("topic-id", "events", 3, 10, 11);
    private static final SourceRange LATER = new SourceRange("topic-id", "events", 3, 11, 20);
    private static final PartId PART = new PartId(1, 1);
    private static final Schema COLUMNS = new Schema(List.of(new Field("id", NumberType.UINT64),
            new Field("_topic", StringType.STRING), new Field("_partition", NumberType.UINT64),
            new Field("_offset", NumberType.UINT64), new Field("_timestamp_ms", NumberType.INT64)));

    private final MemoryZnodes znodes = new MemoryZooKeeper(InstantSource.system()).connect();
    private final PartStore store = PartStore.open(new MemoryDisk().open(), Failpoints.NONE, InstantSource.system());
    private final Ephemerals ephemerals = new Ephemerals(znodes, TIMEOUT);
    private final WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, "a", "disk", "run", TIMEOUT);
    private final Replicas replicas = new Replicas(new ReplicaContext(store, znodes, fence,
            new Committer(znodes, fence, TIMEOUT, Failpoints.NONE), ephemerals, new Members(znodes, ephemerals), null,
            Ticker.SYSTEM, new IdleThreads(), InstantSource.system(), TableStorage.randomPartIds(), Failpoints.NONE,
            (where, failure) -> {
                throw new AssertionError(where, failure);
            }));
    private final StreamIndexes indexes = new StreamIndexes(1 << 20, Meters.NONE, Ticker.SYSTEM);
    private final TableReplica keys = openKeyTable();

    /** No thread applies the log, so only the test changes the table's parts. */
    private static final class IdleThreads implements Threads {
        @Override
        public Task start(String name, Runnable body) {
            return Threads.PLATFORM.start(name, () -> {});
        }

        @Override
        public Signal newSignal() {
            return Threads.PLATFORM.newSignal();
        }
    }

    private TableReplica openKeyTable() {
        List<Field> fields = KeyTableRows.SCHEMA.fields();
        List<TableColumn> columns = IntStream.range(0, fields.size())
                .mapToObj(i -> new TableColumn(i + 1, fields.get(i).name(), fields.get(i).type()))
                .toList();
        UUID id = new UUID(7, 7);
        return replicas.open(new ReplicaSpec(id, TablePath.of(id, "01"), "a",
                new TableLayout(0, columns, List.of("stream", "offset")), "keys"));
    }

    @AfterEach
    void close() {
        indexes.close();
        replicas.close();
        ephemerals.close();
        znodes.close();
        store.close();
    }

    @Test
    void rowsThatDifferAreFinalWhenNoEarlierKeysAreMissing() {
        lack(LATER);

        assertThat(offerRefused(() -> {})).isFalse();
    }

    @Test
    void rowsThatDifferWaitForMissingEarlierKeys() {
        lack(EARLIER);

        assertThatThrownBy(() -> offerRefused(() -> {})).isInstanceOf(RetriableException.class)
                .hasMessageContaining("which this node does not have yet");
    }

    @Test
    void rowsThatDifferAreTriedAgainWhenTheEarlierKeysStoppedMissingMeanwhile() {
        lack(EARLIER);

        assertThatThrownBy(() -> offerRefused(() -> keys.storage().change().remove(PART).commit()))
                .isInstanceOf(RetriableException.class);
    }

    private void lack(SourceRange range) {
        keys.storage()
                .change()
                .add(new PartFact(PART, KeyTableRows.KEYS, 1, 1, new ContentChecksum(0, 0), "", 0, 1, 1, 0,
                        List.of(range)), "b")
                .commit();
    }

    private boolean offerRefused(Runnable meanwhile) {
        TableEntry queue = Catalogs
                .table(Catalogs.after("CREATE TABLE q (id UInt64) ENGINE = Kafka('broker', 'events', 'g', 'CSV')"),
                        "q");
        Deduplicator source = new Deduplicator(
                new KeyExpression("id", queue, new Schema(COLUMNS.fields().subList(0, 1)), List.of(),
                        TableFixture.CONTEXTS),
                Duration.ofHours(1), new KeyTableReader(queue.name(), keys, indexes));
        Block message = new Block(COLUMNS, List.of(single(42), ColumnShapes.constantString(REPLAYED.topic(), 1),
                single(REPLAYED.topicPartition()), single(REPLAYED.firstOffset()), single(1000)), 1);
        return new KeyReplay().offer(source, message, List.of(REPLAYED), _ -> {
            meanwhile.run();
            return false;
        });
    }

    private static LongColumn single(long value) {
        return new LongColumn(new long[] {value}, 0, 1);
    }
}
