package io.millrace.server.main;

import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.gauge.MergeMeters;
import io.millrace.ingest.budget.IngestBudget;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaMeters;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.CallAcceptor;
import io.millrace.storage.transfer.CallClient;
import io.millrace.storage.transfer.RescueAcceptor;
import io.millrace.storage.transfer.TransferClient;
import io.millrace.values.allowance.MemoryBudget;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Storage and replication, from step 4 of the start on: the replicas, the ports that others fetch parts from, and merges.
 *
 * @param memory the node's, which merges, consumers and statements share
 */
record StorageWiring(ReplicaContext context, Replicas replicas, TransferPorts transfer, MemoryBudget memory,
        IngestBudget ingestMemory, MergeLimits mergeLimits, Merges merges, NodeCalls calls, NodeCalls rescueCalls) {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    static StorageWiring open(Startup start, ClusterWiring cluster) {
        TransferClient client = new TransferClient(cluster.clusterId, CONNECT_TIMEOUT, STALL_TIMEOUT,
                start.peerGuard());
        Committer committer = new Committer(cluster.znodes, cluster.fence, ClusterWiring.OPERATION_TIMEOUT,
                start.failpoints());
        ReplicaContext context = new ReplicaContext(start.store(), cluster.znodes, cluster.fence, committer,
                cluster.ephemerals, cluster.members, client, Ticker.SYSTEM, Threads.PLATFORM, InstantSource.system(),
                TableStorage.randomPartIds(), start.failpoints(), start.end(), new ReplicaMeters(start.meters()),
                start.loops(), cluster.links);
        Replicas replicas = start.keep(new Replicas(context));
        NodeCalls calls = calls(start, cluster, cluster.clusterId);
        NodeCalls rescueCalls = calls(start, cluster, RescueAcceptor.CLUSTER);
        RescueAcceptor rescue = new RescueAcceptor(
                key -> key.equals(cluster.fence.installationId()) || cluster.check.hasTable(key), rescueCalls);
        TransferPorts transfer = start
                .keep(TransferPorts.open(start, cluster.clusterId, replicas.source(),
                        new CallAcceptor(cluster.fence.instanceId(), calls, Optional.of(rescue))));
        transfer.showIn(start.meters());
        MemoryBudget memory = MemoryBudget.ofHeap();
        IngestBudget ingestMemory = IngestBudget.ofHeap(memory).shownIn(start.meters());
        MergeLimits mergeLimits = start.config().merges().limits();
        Merges merges = start.keep(new Merges(context, mergeLimits, memory));
        merges.share(calls, Merges.LEAST_SHARED_BYTES);
        MergeMeters.showIn(start.meters(), merges);
        return new StorageWiring(context, replicas, transfer, memory, ingestMemory, mergeLimits, merges, calls,
                rescueCalls);
    }

    private static NodeCalls calls(Startup start, ClusterWiring cluster, String clusterId) {
        CallClient client = start.keep(new CallClient(clusterId, start.peerGuard()));
        return new NodeCalls(cluster.fence.node(), client, Threads.PLATFORM, Ticker.SYSTEM);
    }
}
