package io.millrace.storage.replica;

import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.FaultHandler;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.link.Links;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.transfer.PartTransfers;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * What all replicas of a node share. Owned by the creator of its components.
 *
 * @param clock   this node's own. What expires goes by {@link Links#clock}
 * @param partIds new ones, never the same twice in a cluster
 */
public record ReplicaContext(PartStore store, Znodes znodes, WriterFence fence, Committer committer,
        Ephemerals ephemerals, Members members, PartTransfers transfers, Ticker ticker, Threads threads,
        InstantSource clock, Supplier<PartId> partIds, Failpoints failpoints, FaultHandler faults,
        ReplicaMeters meters, Loops loops, Links links) {
    /** Without metrics, and with links that never fail. */
    public ReplicaContext(PartStore store, Znodes znodes, WriterFence fence, Committer committer,
            Ephemerals ephemerals, Members members, PartTransfers transfers, Ticker ticker, Threads threads,
            InstantSource clock, Supplier<PartId> partIds, Failpoints failpoints, FaultHandler faults) {
        this(store, znodes, fence, committer, ephemerals, members, transfers, ticker, threads, clock, partIds,
                failpoints, faults, new ReplicaMeters(Meters.NONE), new Loops(threads, clock, faults),
                new Links(clock, ticker));
    }

    /** A random one, of version 4. */
    public UUID newUuid() {
        PartId bits = partIds.get();
        return new UUID((bits.high() & ~0xF000L) | 0x4000L, (bits.low() >>> 2) | Long.MIN_VALUE);
    }
}
