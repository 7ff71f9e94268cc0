package io.millrace.server.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** What the cases of {@link ConsoleIT} share. The user default has no password, and may do everything. Owned by the test's thread. */
final class ConsoleRig implements AutoCloseable {
    private static final String KEYS = "profiles: {default: {stream_flush_interval_ms: 200, stream_poll_timeout_ms: 50}}\n";

    private final Path dir;
    private final TestNode node;
    private final Browser browser;
    private EmbeddedBroker broker;

    ConsoleRig(Path dir) throws IOException {
        Browser.program("chromium");
        Browser.program("chromedriver");
        this.dir = dir;
        node = TestNode.alone(dir.resolve("data"), KEYS);
        browser = new Browser(home(), dir);
    }

    /** The console's address. */
    String home() {
        return "http://127.0.0.1:" + node.httpPort() + "/ui/";
    }

    /** For a test's files. */
    Path dir() {
        return dir;
    }

    TestNode node() {
        return node;
    }

    Browser browser() {
        return browser;
    }

    /** Started when it is first needed. */
    EmbeddedBroker broker() throws Exception {
        if (broker == null) {
            broker = new EmbeddedBroker(Map.of());
        }
        return broker;
    }

    /** Returns when the broker has them all. */
    void send(List<ProducerRecord<String, byte[]>> messages) throws Exception {
        try (KafkaProducer<String, byte[]> producer = broker().producer(Map.of())) {
            for (Future<?> sent : messages.stream().map(producer::send).toList()) {
                sent.get();
            }
        }
    }

    /** Gives the running node these keys beside its usual ones. */
    void configure(String keys) throws IOException, InterruptedException {
        node.configure(KEYS + keys);
        assertThat(node.ask("SYSTEM RELOAD CONFIG")).doesNotStartWith("Code: ");
    }

    @Override
    public void close() {
        browser.close();
        node.close();
        if (broker != null) {
            broker.close();
        }
    }
}
