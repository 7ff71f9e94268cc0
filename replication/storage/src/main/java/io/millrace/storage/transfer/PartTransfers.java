package io.millrace.storage.transfer;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.IncomingFile;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Asks other nodes for parts and states. A call blocks its thread, and never for long without progress. Checks nothing but the
 * protocol: lengths and checksums are the caller's to compare.
 */
public interface PartTransfers {
    /** What a peer said of a part's file before sending it. */
    record PartHeader(long sizeBytes, String fileChecksum) {}

    /** Looks at what is about to be sent, before any byte is written. */
    @FunctionalInterface
    interface HeaderCheck {
        /** @throws IOException to break the transfer off */
        void accept(PartHeader header) throws IOException;
    }

    /** The address at which a node with these published addresses is asked; empty when it cannot be asked. */
    default Optional<PeerAddress> address(Map<String, String> advertised) {
        return PeerAddress.of(advertised, false);
    }

    /**
     * Appends a part's bytes to {@code file}, from where the file ends now, and forces it.
     *
     * @return the part as the peer described it; the file then has all its bytes
     * @throws RefusedException the peer does not have it
     * @throws PeerAuthenticationException the two fail to authenticate each other
     * @throws IOException the connection broke or stalled, or the peer broke the protocol; what came is in the file
     * @throws io.millrace.coordination.failure.RetriableException the file cannot be written now
     */
    PartHeader fetchPart(PeerAddress peer, PartId part, IncomingFile file, HeaderCheck check)
            throws IOException, RefusedException;

    /**
     * The state of a table on a peer.
     *
     * @throws RefusedException the peer does not have it
     */
    TableState fetchState(PeerAddress peer, UUID table) throws IOException, RefusedException;

    /** Asks a peer for its {@link TransferSource#holdings}. */
    default TableState fetchHoldings(PeerAddress peer, UUID table) throws IOException, RefusedException {
        throw new RefusedException(RefusedException.Reason.NOT_UNDERSTOOD, "this transport cannot ask for holdings");
    }

    /** The peer's {@link TransferSource#holds}. The peer may wait a moment before it says no. */
    default boolean holds(PeerAddress peer, CopyQuestion question) throws IOException, RefusedException {
        throw new RefusedException(RefusedException.Reason.NOT_UNDERSTOOD,
                "copies cannot be confirmed over this transport");
    }
}
