package io.millrace.storage.replica;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.storage.transfer.PeerAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The replicas that can be asked for parts of a table. ZooKeeper's answer is cached for a while: a node that comes back fetches thousands
 * of small parts, and each would cost several reads. The caller must forget a peer that fails. Any thread.
 */
final class Peers {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);
    /** Origins are cached longer: a table that grows by a part a second would otherwise need a read for each. */
    private static final long ORIGIN_FRESH_NS = TimeUnit.SECONDS.toNanos(30);

    /** A slow answer is kept so many times as long as it took, so that a slow ZooKeeper does not set the pace of fetches. */
    private static final int FRESH_READ_TIMES = 10;

    /** A live replica and where its node serves parts. */
    record Peer(String replica, NodeInfo node, PeerAddress address) {}

    private record Known(List<Peer> peers, long staleAtNs) {}

    private record Origin(UUID table, String replica) {}

    private final ReplicaContext context;
    private final Map<UUID, Known> known = new ConcurrentHashMap<>();
    /** The cache for single replicas: in a large shard, listing all for each part would cost a quadratic number of reads. */
    private final Map<Origin, Known> origins = new ConcurrentHashMap<>();

    Peers(ReplicaContext context) {
        this.context = context;
    }

    /**
     * Live replicas of the table other than this node's.
     *
     * @throws io.millrace.coordination.failure.RetriableException when ZooKeeper does not answer
     */
    List<Peer> of(TableReplica table) {
        List<Peer> peers = fresh(known, FRESH_NS, table.tableId(), () -> live(others(table)));
        if (peers.isEmpty()) {
            known.remove(table.tableId());
        }
        return peers.stream().filter(peer -> !isAway(peer)).toList();
    }

    /** A live replica counts as stopped while the working replicas cannot fetch from it. */
    private boolean isAway(Peer peer) {
        return context.links().state().away().contains(peer.node().name());
    }

    /**
     * The replica that wrote a part, if it is another one and lives. One that has just come back is only among {@link #of}.
     *
     * @throws io.millrace.coordination.failure.RetriableException when ZooKeeper does not answer
     */
    Optional<Peer> origin(TableReplica table, String replica) {
        if (replica.equals(table.replica())) {
            return Optional.empty();
        }
        return fresh(origins, ORIGIN_FRESH_NS, new Origin(table.tableId(), replica),
                () -> table.registry()
                        .find(replica)
                        .filter(ReplicaStatus::isAlive)
                        .flatMap(this::peer)
                        .stream()
                        .toList())
                .stream()
                .filter(peer -> !isAway(peer))
                .findFirst();
    }

    private <K> List<Peer> fresh(Map<K, Known> cache, long freshNs, K key, Supplier<List<Peer>> read) {
        long nowNs = context.ticker().nanoTime();
        Known here = cache.get(key);
        if (here == null || nowNs - here.staleAtNs() > 0) {
            here = readSince(nowNs, freshNs, read.get());
            cache.put(key, here);
        }
        return here.peers();
    }

    private Known readSince(long startNs, long freshNs, List<Peer> peers) {
        long tookNs = context.ticker().nanoTime() - startNs;
        return new Known(peers, startNs + Math.max(freshNs, FRESH_READ_TIMES * tookNs));
    }

    /** The origin did not serve a part: it may be gone, or have another address. */
    void forgetOrigin(TableReplica table, String replica) {
        origins.remove(new Origin(table.tableId(), replica));
    }

    /** The next lookup reads ZooKeeper. */
    void forget(TableReplica table) {
        known.remove(table.tableId());
        origins.keySet().removeIf(origin -> origin.table().equals(table.tableId()));
    }

    private static List<ReplicaStatus> others(TableReplica table) {
        return table.registry().list().stream().filter(other -> !other.replica().equals(table.replica())).toList();
    }

    private List<Peer> live(List<ReplicaStatus> replicas) {
        return replicas.stream().filter(ReplicaStatus::isAlive).flatMap(other -> peer(other).stream()).toList();
    }

    /** Replicas of the table that cannot be asked now; read anew. The same read replaces the cached list of the live ones. */
    List<String> away(TableReplica table) {
        long startNs = context.ticker().nanoTime();
        List<ReplicaStatus> others = others(table);
        List<Peer> live = live(others);
        if (live.isEmpty()) {
            known.remove(table.tableId());
        } else {
            known.put(table.tableId(), readSince(startNs, FRESH_NS, live));
        }
        return others.stream()
                .map(ReplicaStatus::replica)
                .filter(other -> live.stream().noneMatch(peer -> peer.replica().equals(other) && !isAway(peer)))
                .toList();
    }

    private Optional<Peer> peer(ReplicaStatus replica) {
        return context.members()
                .find(replica.state().node())
                .flatMap(node -> context.transfers()
                        .address(node.addresses())
                        .map(address -> new Peer(replica.replica(), node, address)));
    }
}
