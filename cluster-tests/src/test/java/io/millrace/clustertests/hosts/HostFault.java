package io.millrace.clustertests.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.load.RecordedLoad;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** The faults of hosts. Each strikes one host, and some a second one. */
enum HostFault {
    /** The node keeps its links to Kafka and to its peers. */
    NO_ZOOKEEPER,
    /** No peer can fetch from the node. */
    INTERSERVER_IN,
    /** The node can fetch from no peer. */
    INTERSERVER_OUT,
    /** No peer can fetch from the node, and that ends as soon as they have begun to read its blocks from Kafka again. */
    RETURN_DURING_REPAIR,
    /** The host cannot reach one broker, which the others can. */
    NO_BROKER,
    /** The host hears no other host, and they hear it. */
    DEAF,
    /** One host does not hear another. */
    ONE_WAY,
    /** Two hosts do not hear each other, and both hear the third. */
    BRIDGE,
    /** A tenth of the packets to the host are lost. */
    PACKET_LOSS,
    /** The packets of the host take 100 ms, and up to 50 ms more or less, in each direction. */
    DELAY,
    /** The node and its broker stand still, with the ZooKeeper server if that is a process of the test. */
    PAUSE,
    /** The node's clock jumps three hours ahead. */
    FAST_CLOCK,
    /** The node's clock is set back by half an hour, and its Kafka clients then need new connections and leaders. */
    CLOCK_SET_BACK,
    /** The host's name gets another address, and the old one is gone. */
    NEW_ADDRESS,
    /** The host's broker is killed, so topic partitions and groups get other leaders. */
    LEADER_CHANGE,
    /** A broker that lacks messages which the nodes have read becomes the leader of their topic partition. */
    UNCLEAN_ELECTION, HANGING_DISK, FULL_DISK;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Returns the faults in whose title the regular expression is found. Fails if there is none. */
    static List<HostFault> matching(String regex) {
        Pattern pattern = Pattern.compile(regex);
        List<HostFault> found = Stream.of(values()).filter(fault -> pattern.matcher(fault.title()).find()).toList();
        assertThat(found).as("the faults that match %s", regex).isNotEmpty();
        return found;
    }

    String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Outage begin(HostSite site, Host host, Host second) throws Exception {
        List<Host> others = site.allBut(host);
        Outage dropping = Outage.until(() -> {
            host.dropNothing();
            second.dropNothing();
        });
        String interserver = "tcp dport " + Host.INTERSERVER_PORT;
        return switch (this) {
            case NO_ZOOKEEPER -> {
                host.dropTo(site.hosts, "tcp dport " + Host.ZOOKEEPER_PORT);
                yield dropping.turningAway(host).warning("Node " + host + " runs, but cannot reach ZooKeeper");
            }
            case INTERSERVER_IN -> {
                host.dropFrom(others, interserver);
                yield dropping.turningAway(host)
                        .warning("cannot reach the interserver port of " + host)
                        .checking(() -> requireRefusedInsert(host));
            }
            case INTERSERVER_OUT -> {
                host.dropTo(others, interserver);
                yield dropping.turningAway(host).warning("Node " + host + " cannot reach the interserver port");
            }
            case RETURN_DURING_REPAIR -> {
                double before = repairedParts(others);
                host.dropFrom(others, interserver);
                Await.until("a part is read from Kafka again", TIMEOUT, () -> repairedParts(others) > before);
                host.dropNothing();
                yield dropping;
            }
            case NO_BROKER -> {
                host.dropTo(List.of(second), "tcp dport " + Host.BROKER_PORT);
                yield dropping;
            }
            case DEAF -> {
                host.dropFrom(others, "");
                yield dropping.of(host);
            }
            case ONE_WAY, BRIDGE -> {
                host.dropFrom(List.of(second), "");
                if (this == BRIDGE) {
                    second.dropFrom(List.of(host), "");
                }
                yield dropping.warning("Node " + host + " cannot reach the interserver port of " + second);
            }
            case PACKET_LOSS -> {
                host.dropFrom(others, "numgen random mod 10 == 0");
                yield dropping.of(host);
            }
            case DELAY -> {
                site.network.delay(host.name(), 100, 50);
                yield Outage.until(() -> site.network.endDelay(host.name()));
            }
            case PAUSE -> pause(host);
            case FAST_CLOCK -> jumpAhead(site, host);
            case CLOCK_SET_BACK -> setBack(site, host);
            case NEW_ADDRESS -> {
                host.changeNamedAddress();
                site.publishNames();
                yield Outage.until(() -> {}).of(host);
            }
            case LEADER_CHANGE -> {
                host.broker.kill();
                yield Outage.until(host.broker::start);
            }
            case UNCLEAN_ELECTION -> electUncleanly(site);
            case HANGING_DISK -> {
                host.freezeDisk(true);
                yield Outage.until(() -> host.freezeDisk(false)).turningAway(host);
            }
            case FULL_DISK -> {
                host.fillDisk();
                yield Outage.until(host::makeRoom).turningAway(host).warning("Node " + host + " has a full disk");
            }
        };
    }

    private static void requireRefusedInsert(Host host) {
        assertThatThrownBy(() -> host.sql().run("INSERT INTO events VALUES (0, 0)"))
                .hasMessageContainingAll("Code: 242", "cannot exchange parts");
    }

    private static double repairedParts(List<Host> hosts) throws IOException, InterruptedException {
        String metric = "millrace_rebuilt_parts_total ";
        double sum = 0;
        for (Host host : hosts) {
            sum += host.get("/metrics")
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(metric))
                    .mapToDouble(line -> Double.parseDouble(line.substring(metric.length())))
                    .sum();
        }
        return sum;
    }

    private static Outage pause(Host host) throws IOException, InterruptedException {
        for (ChildProcess process : host.processes()) {
            process.suspend();
        }
        return Outage.until(() -> {
            for (ChildProcess process : host.processes()) {
                process.resume();
            }
        }).of(host);
    }

    /** Rows have two hours to live, and the fast node is told to merge them at once. */
    private static Outage jumpAhead(HostSite site, Host host) throws Exception {
        host.sql().run("CREATE TABLE expiring (at DateTime) ENGINE = MergeTree ORDER BY at TTL at + INTERVAL 2 HOUR");
        host.sql().run("INSERT INTO expiring VALUES (now()), (now() - INTERVAL 1 DAY)");
        setClock(host, Duration.ofHours(3));
        host.sql().run("OPTIMIZE TABLE expiring FINAL");
        return Outage.until(() -> {
            host.setClockAhead(Duration.ZERO);
            host.sql().run("DROP TABLE expiring SYNC");
        }).warning("The clock of node " + host + " is more than 10 s ahead").checking(() -> {
            for (Host each : site.hosts) {
                assertThat(each.sql().value("SELECT count() FROM expiring"))
                        .as("rows that have not expired, on %s", each)
                        .isEqualTo("1");
            }
        });
    }

    /** The topic for the INSERTs has a partition on each broker, and the one of the node's own host is killed. */
    private static Outage setBack(HostSite site, Host host) throws Exception {
        String topic = "written-" + UUID.randomUUID();
        site.admin().createTopics(List.of(new NewTopic(topic, Host.COUNT, (short) Host.COUNT))).all().get();
        host.sql()
                .run("CREATE TABLE written (n UInt64, _key String) ENGINE = Kafka('{broker}', '" + topic
                        + "', 'unused', 'CSV')");
        String insert = "INSERT INTO written SELECT number, toString(number) FROM numbers(100)";
        setClock(host, Duration.ofMinutes(30)); // Brokers refuse messages that are more than an hour ahead.
        host.sql().run(insert);
        setClock(host, Duration.ZERO);
        host.broker.kill();
        return Outage.until(() -> {
            host.broker.start();
            host.sql().run("DROP TABLE written SYNC");
        }).checking(() -> host.sql().run(insert));
    }

    private static void setClock(Host host, Duration ahead) throws IOException, InterruptedException {
        host.setClockAhead(ahead);
        Await.until("the clock has jumped", TIMEOUT,
                () -> Math.abs(Long.parseLong(host.sql().value("SELECT toUnixTimestamp(now())"))
                        - Instant.now().plus(ahead).getEpochSecond()) < 60);
    }

    /** The nodes read all that the old leader has before it goes, so that the checker knows which messages they must have. */
    private static Outage electUncleanly(HostSite site) throws Exception {
        Host leader = site.hosts.getFirst();
        Host follower = site.hosts.get(1);
        TopicPartition partition = new TopicPartition(RecordedLoad.INPUT, 0);
        follower.broker.kill();
        Await.until("the leader is alone", TIMEOUT, () -> describe(site, partition).isr().size() == 1);
        Thread.sleep(5_000); // It takes the messages of this time with it.
        site.load().setProducing(false);
        RecordedLoad.Produced produced = site.load().produced();
        Await.until("the nodes have all messages", TIMEOUT, () -> StallMeter.lackOf(site.hosts, produced).isEmpty());
        follower.dropTo(List.of(leader), "tcp dport " + Host.BROKER_PORT);
        follower.broker.start();
        Await.until("the follower is back", TIMEOUT,
                () -> site.admin().describeCluster().nodes().get().size() == Host.COUNT);
        leader.broker.kill();
        follower.dropNothing();
        Await.until("the follower leads", TIMEOUT, () -> {
            site.admin().electLeaders(ElectionType.UNCLEAN, Set.of(partition)).partitions().get();
            return describe(site, partition).leader().id() == follower.number;
        });
        site.load().setProducing(true);
        return Outage.until(leader.broker::start);
    }

    private static TopicPartitionInfo describe(HostSite site, TopicPartition partition) throws Exception {
        return Objects.requireNonNull(
                site.admin().describeTopics(List.of(partition.topic())).allTopicNames().get().get(partition.topic()))
                .partitions()
                .get(partition.partition());
    }
}
