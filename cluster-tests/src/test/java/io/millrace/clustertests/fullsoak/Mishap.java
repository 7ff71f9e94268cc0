package io.millrace.clustertests.fullsoak;

import io.millrace.clustertests.fault.FaultProxy;
import io.millrace.clustertests.fault.NodeNetwork;
import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** The faults of the soak. Each lasts a while, and {@link Site#heal} ends what is left of it. */
enum Mishap {
    NODE_KILLED,
    SHARD_KILLED,
    ALL_NODES_KILLED,
    NODE_RESTARTED,
    NODE_FROZEN,
    CUT_FROM_ZOOKEEPER,
    CUT_FROM_KAFKA,
    CUT_FROM_PEERS,
    BROKER_KILLED,
    ZOOKEEPER_SERVER_KILLED,
    S3_AWAY,
    S3_THROTTLES,
    S3_LOSES_REPLIES;

    /** From well within a session's timeout to well beyond it. */
    private static final int LONGEST_MS = 16_000;
    private static final int REQUESTS_PER_HIT = 4;

    /** What a query may meet of it. */
    Excuses.Kind kind() {
        return switch (this) {
            case NODE_KILLED, SHARD_KILLED, ALL_NODES_KILLED, NODE_RESTARTED, NODE_FROZEN -> Excuses.Kind.NODE_AWAY;
            case CUT_FROM_ZOOKEEPER, ZOOKEEPER_SERVER_KILLED -> Excuses.Kind.ZOOKEEPER;
            case CUT_FROM_KAFKA, BROKER_KILLED -> Excuses.Kind.KAFKA;
            case CUT_FROM_PEERS -> Excuses.Kind.PEERS;
            case S3_AWAY, S3_THROTTLES, S3_LOSES_REPLIES -> Excuses.Kind.S3;
        };
    }

    /** The nodes that it hits when it aims at this one. */
    List<Node> hits(Site site, Node victim) {
        return this == ALL_NODES_KILLED ? site.nodes() : this == SHARD_KILLED ? site.shardOf(victim) : List.of(victim);
    }

    /** Returns when the fault's time is over. */
    void strike(Site site, Node victim, RandomGenerator random) throws IOException, InterruptedException {
        Cluster cluster = site.cluster();
        NodeNetwork network = cluster.network(victim.name());
        Duration time = Duration.ofMillis(random.nextInt(1_000, LONGEST_MS));
        switch (this) {
            case NODE_KILLED, SHARD_KILLED, ALL_NODES_KILLED -> kill(hits(site, victim));
            case NODE_RESTARTED -> {
                victim.process().stop(Site.TIMEOUT);
                victim.process().start();
            }
            case NODE_FROZEN -> victim.process().suspend();
            case CUT_FROM_ZOOKEEPER -> network.zooKeeper(FaultProxy.Mode.CUT);
            case CUT_FROM_KAFKA -> network.kafka().become(FaultProxy.Mode.CUT);
            case CUT_FROM_PEERS -> NodeNetwork.isolateFromPeers(network, victim.process().pid(), cluster.networks());
            case BROKER_KILLED -> cluster.broker().kill();
            case ZOOKEEPER_SERVER_KILLED ->
                cluster.zooKeepers().get(random.nextInt(cluster.zooKeepers().size())).kill();
            case S3_AWAY -> treat(site, 1, S3Proxy.Fate.RESET);
            case S3_THROTTLES -> treat(site, REQUESTS_PER_HIT, S3Proxy.Fate.THROTTLE);
            case S3_LOSES_REPLIES -> treat(site, REQUESTS_PER_HIT, S3Proxy.Fate.LOSE_REPLY);
        }
        Thread.sleep(time);
    }

    private static void kill(List<Node> nodes) throws InterruptedException {
        for (Node node : nodes) {
            node.process().kill();
        }
    }

    private static void treat(Site site, int requestsPerHit, S3Proxy.Fate fate) {
        AtomicLong count = new AtomicLong();
        site.nodes().forEach(node -> site.proxy(node).treat(_ -> count.getAndIncrement() % requestsPerHit == 0, fate));
    }
}
