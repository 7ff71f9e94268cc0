package io.millrace.ingest.stall;

/**
 * A topic partition that a consumer of this node has, as that consumer last reported it.
 *
 * @param waitsIn          the phase in which it waits; empty while it is being read
 * @param committedOffset negative while the ledger is not taken
 * @param isThoughtDone   whether the consumer believes that it has read everything
 */
public record ConsumedPartition(int consumerIndex, String waitsIn, long committedOffset, long readOffset,
        boolean isThoughtDone) {
    boolean isRunning() {
        return waitsIn.isEmpty();
    }
}
