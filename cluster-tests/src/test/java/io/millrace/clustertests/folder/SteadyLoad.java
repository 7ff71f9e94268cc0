package io.millrace.clustertests.folder;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.sql.SqlClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends numbered messages and inserts numbered rows until it is closed. A failed insert is repeated with its token, so each counts once. */
final class SteadyLoad implements AutoCloseable {
    private static final int MESSAGES_PER_TURN = 5;

    private final KafkaProducer<String, String> producer;
    private final List<SqlClient> nodes;
    private final Duration pause;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private List<Future<?>> running = List.of();
    private volatile boolean isWanted;
    private volatile long messageCount;
    private volatile long insertCount;

    SteadyLoad(String bootstrap, List<SqlClient> nodes, Duration pause) {
        this.producer = new KafkaProducer<>(Map.<String, Object> of("bootstrap.servers", bootstrap),
                new StringSerializer(), new StringSerializer());
        this.nodes = nodes;
        this.pause = pause;
    }

    void start() {
        isWanted = true;
        running = List.of(threads.submit(this::produce), threads.submit(this::insert));
    }

    private Void produce() throws InterruptedException, ExecutionException {
        for (long next = messageCount; isWanted; Thread.sleep(pause)) {
            for (int i = 0; i < MESSAGES_PER_TURN; i++, next++) {
                producer.send(new ProducerRecord<>(EditedFolder.TOPIC, Long.toString(next), EditedSchema.message(next)))
                        .get();
            }
            messageCount = next;
        }
        return null;
    }

    private Void insert() throws InterruptedException {
        for (long next = insertCount; isWanted; Thread.sleep(pause)) {
            long row = next++;
            Await.until("row " + row + " is inserted", Cluster.START_TIMEOUT, () -> {
                nodes.get((int) (row % nodes.size())).run(EditedSchema.insert(row));
                return true;
            });
            insertCount = next;
        }
        return null;
    }

    /** Returns when all that was begun is acknowledged. */
    void stop() throws InterruptedException, ExecutionException {
        isWanted = false;
        for (Future<?> each : running) {
            each.get();
        }
    }

    long messageCount() {
        return messageCount;
    }

    long insertCount() {
        return insertCount;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
