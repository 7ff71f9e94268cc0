package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.lease.Leases;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.pipelines.mirror.Mirrors;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The test takes the lease of a mirror, as another node does while it changes the table. */
@Tag("slow")
final class MirrorLeaseIT {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Ephemerals.class);
    private final Logger problems = (Logger) LoggerFactory.getLogger(Mirrors.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void recordLog() {
        log.start();
        for (Logger each : List.of(logger, problems)) {
            each.addAppender(log);
            each.setLevel(Level.INFO); // whatever test.logLevel says
        }
    }

    @AfterEach
    void restoreLog() {
        for (Logger each : List.of(logger, problems)) {
            each.setLevel(null);
            each.detachAppender(log);
        }
    }

    @Test
    @Timeout(300)
    void aNodeWaitsForTheLeaseWithoutWritingToItsLog(@TempDir Path own) throws Exception {
        try (EmbeddedBroker broker = new EmbeddedBroker(Map.of());
                ChangeTopics changes = new ChangeTopics(broker);
                ShardedCluster one = ShardedCluster.of(own, "", 1);
                Ephemerals ephemerals = new Ephemerals(one.znodes(), Duration.ofSeconds(1))) {
            TestNode node = one.node("s1r1");
            for (String table : List.of("leased", "free")) {
                broker.createTopic(table, 1);
                changes.send(table, 'c', 1, "");
                changes.pipe(node, table, "");
                node.await("SELECT count() FROM " + table, "1");
            }

            try (Hold _ = leaseOf("leased_queue", one, ephemerals)) {
                int earlierLines = lines().size();
                changes.send("leased", 'c', 2, "'a':1");
                // While the other mirror follows two changes, the node has had time for this one.
                changes.send("free", 'c', 2, "'a':1");
                node.await("SELECT count(a) FROM free", "1");
                changes.send("free", 'c', 3, "'a':1,'b':1");
                node.await("SELECT count(b) FROM free", "1");

                assertThat(node.ask("SELECT count() FROM leased")).isEqualTo("1");
                assertThat(lines().stream().skip(earlierLines)).noneMatch(line -> line.contains("/leases/mirror"));
            }
            node.await("SELECT count(), count(a) FROM leased", "2\t1");
        }
    }

    @Test
    @Timeout(300)
    void aProblemIsLoggedOnceAlthoughNodesTakeTurns(@TempDir Path own) throws Exception {
        try (EmbeddedBroker broker = new EmbeddedBroker(Map.of());
                ChangeTopics changes = new ChangeTopics(broker);
                ShardedCluster one = ShardedCluster.of(own, "", 1);
                Ephemerals ephemerals = new Ephemerals(one.znodes(), Duration.ofSeconds(1))) {
            TestNode node = one.node("s1r1");
            String failing = "SELECT count() FROM shop._status WHERE state = 'failing'";
            broker.createTopic("shop.odd", 1);
            changes.sendJson("shop.odd", "", "no change");
            changes.flush();
            node.run("CREATE DATABASE shop ENGINE = Debezium('" + broker.bootstrap() + "', 'shop.*')");
            node.await(failing, "1");

            try (Hold _ = leaseOf("_topics", one, ephemerals)) {
                node.await(failing, "0"); // the holder of the lease reports it now
            }
            node.await(failing, "1");
            broker.createTopic("shop.orders", 1);
            changes.send("shop.orders", 'c', 1, "");
            node.await("SELECT count() FROM shop._status", "2");

            assertThat(lines()).filteredOn(line -> line.contains("topic shop.odd waits")).hasSize(1);
        }
    }

    private static Hold leaseOf(String table, ShardedCluster cluster, Ephemerals ephemerals) throws Exception {
        String name = "mirror-"
                + cluster.node("s1r1").ask("SELECT uuid FROM system.tables WHERE name = '" + table + "'");
        Hold lease = new Leases(cluster.znodes(), ephemerals).contend(name, "another");
        while (lease.state() != HoldState.HELD) { // the node may still have it
            Thread.sleep(20);
            ephemerals.round();
        }
        return lease;
    }

    private List<String> lines() {
        synchronized (log) { // as the appender does
            return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }
}
