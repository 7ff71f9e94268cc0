package io.millrace.clustertests.oracle;

import io.millrace.clustertests.oracle.ChangeHistory.Change;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Setup;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends updates and deletes of random keys at a steady rate, on its own thread. Steered by the test's thread. */
public final class ChangeProducer implements AutoCloseable {
    public static final String TOPIC = "changes";
    /** So many that a key which a move has mixed up is seldom mended by a later message before it is read. */
    private static final int KEYS = 2_000;
    private static final int DELETES_ONE_IN = 5;
    private static final int BURST = 10;
    private static final Duration BURST_PAUSE = Duration.ofMillis(100);

    private final Setup setup;
    private final ChangeHistory history;
    private final Random random;
    private final Consumer<String> violations;
    private final KafkaProducer<String, String> producer;
    private final Semaphore turn = new Semaphore(1, true);
    private final Thread thread;
    private volatile boolean isClosed;

    public ChangeProducer(Cluster cluster, ChangeHistory history, long seed, Consumer<String> violations) {
        this.setup = cluster.setup();
        this.history = history;
        this.random = new Random(seed);
        this.violations = violations;
        producer = new KafkaProducer<>(RecordingProducer.settings(cluster.bootstrap()), new StringSerializer(),
                new StringSerializer());
        thread = Thread.ofPlatform().name("producer").start(this::run);
    }

    /** Returns when the broker has all that is in the history. */
    public void pause() throws InterruptedException {
        turn.acquire();
        producer.flush();
    }

    public void resume() {
        turn.release();
    }

    private void run() {
        try {
            long sentCount = 0;
            int key = 0;
            while (!isClosed) {
                turn.acquire();
                for (int i = 0; i < BURST; i++) {
                    String padding = setup.padding(sentCount++);
                    key = padding.isEmpty() ? random.nextInt(KEYS) : key;
                    send(new Change(key, random.nextInt(DELETES_ONE_IN) == 0), padding);
                }
                turn.release();
                Thread.sleep(BURST_PAUSE);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(Change change, String padding) {
        long offset = history.add(change);
        String message = "{\"key\":" + change.key() + ",\"deleted\":" + (change.isDelete() ? 1 : 0) + padding + "}";
        var _ = producer.send(new ProducerRecord<>(TOPIC, change.partition(), null, message), (sent, failed) -> {
            if (failed != null || sent.offset() != offset) {
                violations.accept("the test's own message for offset " + offset + " became " + sent + ": " + failed);
            }
        });
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        turn.release();
        thread.join();
        producer.close(Duration.ofSeconds(10));
    }
}
