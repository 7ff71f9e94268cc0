package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends events of which every third is a repeat, on its own thread, into a pipeline that drops repeats and sums the rest. Steered by the
 * test's thread.
 */
public final class RepeatStream implements AutoCloseable {
    static final String QUEUE = "sent_twice";
    private static final int PARTITIONS = 8;
    private static final int GROUPS = 10;
    private static final Duration WINDOW = Duration.ofSeconds(60);
    private static final int BURST = 30;

    private final Random random;
    private final Duration burstPause;
    private final KafkaProducer<String, String> producer;
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private final ReentrantLock turn = new ReentrantLock(true);
    /** By id, when each event was first sent. Guarded by the turn, as is the count. */
    private final List<Long> sentAtMs = new ArrayList<>();
    private long repeatCount;
    private final Thread thread;
    private volatile boolean isClosed;

    /** @param sql in the database {@code default} */
    public RepeatStream(String bootstrap, SqlClient sql, int messagesPerSecond, long seed) throws Exception {
        burstPause = Duration.ofSeconds(BURST).dividedBy(messagesPerSecond);
        Topics.create(bootstrap, QUEUE, PARTITIONS);
        for (String statement : List.of(
                "CREATE TABLE $ (id UInt32) ENGINE = Kafka('{broker}', '$', '$', 'CSV') SETTINGS kafka_deduplicate_by = 'id',"
                        + " kafka_deduplicate_window_seconds = " + WINDOW.toSeconds(),
                "CREATE MATERIALIZED VIEW $_sums ENGINE = SummingMergeTree ORDER BY g AS SELECT id % " + GROUPS
                        + " AS g, count() AS c, sum(id) AS s FROM $ GROUP BY g")) {
            assertThat(sql.run(statement.replace("$", QUEUE))).isEmpty();
        }
        random = new Random(seed);
        producer = new KafkaProducer<>(RecordingProducer.settings(bootstrap), new StringSerializer(),
                new StringSerializer());
        thread = Thread.ofPlatform().name("repeating-producer").start(this::run);
    }

    private void run() {
        try {
            while (!isClosed) {
                turn.lockInterruptibly();
                try {
                    for (int i = 0; i < BURST; i++) {
                        sendOne(System.currentTimeMillis());
                    }
                } finally {
                    turn.unlock();
                }
                Thread.sleep(burstPause);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** A repeat is of one of the last few events, or of any in the last half of the window. */
    private void sendOne(long nowMs) {
        int id = sentAtMs.size() - 1 - random.nextInt(random.nextBoolean() ? 50 : 10_000);
        if (random.nextInt(3) == 0 && id >= 0 && nowMs - sentAtMs.get(id) < WINDOW.toMillis() / 2) {
            repeatCount++;
        } else {
            id = sentAtMs.size();
            sentAtMs.add(nowMs);
        }
        var _ = producer.send(new ProducerRecord<>(QUEUE, id % PARTITIONS, nowMs, null, Integer.toString(id)),
                (_, failed) -> failure.compareAndSet(null, failed));
    }

    /** Returns when the broker has all that was sent. Each call needs its {@link #resume}. */
    public void pause() throws InterruptedException {
        turn.lockInterruptibly();
        producer.flush();
    }

    public void resume() {
        turn.unlock();
    }

    /** Pauses the stream. The roll-up must have each event once, and the ledgers each repeat. Returns the number of events. */
    public long compare(SqlClient sql) throws InterruptedException, IOException {
        pause();
        try {
            assertThat(failure.get()).isNull();
            int count = sentAtMs.size();
            String ledgers = " FROM system.kafka_ledger WHERE table = '" + QUEUE + "'";
            Await.until("all is read", ShardRig.TIMEOUT,
                    () -> sql.number("SELECT sum(consumed)" + ledgers) >= count + repeatCount);
            assertThat(sql.rows("SELECT sum(inserted), sum(repeated)" + ledgers))
                    .containsExactly(List.of(Integer.toString(count), Long.toString(repeatCount)));
            List<List<String>> expected = sql
                    .rows("SELECT number % " + GROUPS + " AS g, count(), sum(number) FROM numbers(" + count
                            + ") GROUP BY g ORDER BY g");
            String sums = "SELECT g, sum(c), sum(s) FROM cluster(default, default." + QUEUE
                    + "_sums) GROUP BY g ORDER BY g";
            Await.until("the roll-up equals the distinct events", ShardRig.TIMEOUT,
                    () -> sql.rows(sums).equals(expected));
            return count;
        } finally {
            resume();
        }
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        while (turn.isHeldByCurrentThread()) {
            resume();
        }
        thread.join();
        producer.close(Duration.ofSeconds(10));
    }
}
