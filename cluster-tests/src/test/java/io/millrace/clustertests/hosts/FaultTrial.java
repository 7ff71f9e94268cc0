package io.millrace.clustertests.hosts;

import io.millrace.clustertests.load.RecordedLoad;
import io.millrace.clustertests.process.Await;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.ElectionType;

/**
 * Lets one fault strike a random host. While it lasts, the healthy nodes must read every topic partition of the recorded load, take INSERTs
 * and be ready. When it has ended, all nodes must.
 */
final class FaultTrial {
    /** The healthy nodes must show the messages of this first time of a fault, while it still lasts. */
    private static final Duration SHORTEST_FAULT = Duration.ofSeconds(20);
    /** The manual promises a minute. The rest is for a machine that runs three hosts and other tests on few cores. */
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("hosts.timeoutSeconds", 120));
    /** A node that is drained again and again rests for up to two minutes. */
    private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(4);

    private FaultTrial() {}

    static void strike(HostSite site, HostFault fault, Random random) throws Exception {
        Host host = site.hosts.get(random.nextInt(Host.COUNT));
        Host second = site.allBut(host).get(random.nextInt(Host.COUNT - 1));
        String name = fault.title() + " at " + host + " (and " + second + ")";
        System.out.println("hosts: " + LocalTime.now(ZoneOffset.UTC) + " " + name);
        try (StallMeter progress = new StallMeter(second)) {
            long startNs = System.nanoTime();
            Outage outage = fault.begin(site, host, second);
            Thread.sleep(SHORTEST_FAULT);
            List<Host> healthy = site.hosts.stream().filter(each -> !outage.victims().contains(each)).toList();
            RecordedLoad.Produced produced = site.load().produced();
            Await.nothingWrong("the healthy nodes go on during " + name, TIMEOUT.minus(SHORTEST_FAULT),
                    () -> wrongDuring(outage, healthy, produced));
            Duration wellAfter = Duration.ofNanos(System.nanoTime() - startNs);
            outage.check().run();
            requireInserts(healthy);
            outage.end().run();
            awaitCalm(site);
            System.out.println("hosts: " + fault.title() + ": longest stall " + progress.longestStall().toSeconds()
                    + " s, all well within " + wellAfter.toSeconds() + " s");
        }
    }

    private static Optional<String> wrongDuring(Outage outage, List<Host> healthy, RecordedLoad.Produced produced)
            throws IOException, InterruptedException {
        Thread.sleep(400);
        for (Host host : healthy) {
            HttpResponse<String> ready = host.get("/ready");
            String warnings = host.sql().run("SELECT message FROM system.warnings");
            if (ready.statusCode() != 200 || !warnings.contains(outage.warning())) {
                return Optional.of(host + " says: " + ready.body() + warnings);
            }
        }
        for (Host victim : outage.isTurnedAway() ? outage.victims() : List.<Host> of()) {
            if (victim.get("/ready").statusCode() != 503) {
                return Optional.of(victim + " is ready");
            }
        }
        return StallMeter.lackOf(healthy, produced);
    }

    private static void requireInserts(List<Host> hosts) throws InterruptedException {
        for (Host host : hosts) {
            Await.until(host + " takes an INSERT", TIMEOUT,
                    () -> host.sql().run("INSERT INTO probe VALUES (1)").isEmpty());
        }
    }

    /**
     * All nodes are ready, know of no failure and read a topic partition, and every broker leads one. The nodes' own ZooKeeper servers all
     * serve, and the recorded clients succeed.
     */
    static void awaitCalm(HostSite site) throws InterruptedException {
        Await.until("the brokers have caught up", RETURN_TIMEOUT, () -> {
            Thread.sleep(400);
            site.admin().electLeaders(ElectionType.PREFERRED, null).partitions().get();
            return site.admin()
                    .describeTopics(List.of(RecordedLoad.INPUT))
                    .allTopicNames()
                    .get()
                    .values()
                    .stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.isr().size() == partition.replicas().size()
                            && partition.leader().id() == partition.partition() + 1);
        });
        for (Host host : site.hosts) {
            // Two servers suffice, so one that stays out would show only in a later fault.
            if (host.runsZooKeeperInNode()) {
                Await.until("the ZooKeeper server of " + host + " serves", RETURN_TIMEOUT,
                        () -> host.get("/metrics").body().contains("\nmillrace_zookeeper_server_serving 1"));
            }
        }
        RecordedLoad.Produced produced = site.load().produced();
        Await.nothingWrong("all nodes are at work", RETURN_TIMEOUT, () -> {
            Thread.sleep(400);
            for (Host host : site.hosts) {
                String state = host.get("/ready").body() + host.sql()
                        .run("SELECT value FROM system.asynchronous_metrics WHERE metric = 'millrace_link_failures'")
                        + host.sql()
                                .run("SELECT sum(length(assignments.topic)) FROM system.kafka_consumers WHERE database = currentDatabase()");
                if (!state.equals("Ok.\n0\n1\n")) {
                    return Optional
                            .of(host + " says: " + state + host.sql().run("SELECT message FROM system.warnings"));
                }
            }
            return StallMeter.lackOf(site.hosts, produced);
        });
        site.load().awaitWork();
    }
}
