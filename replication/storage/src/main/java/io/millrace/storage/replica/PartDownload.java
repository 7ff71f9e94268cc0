package io.millrace.storage.replica;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.store.PartImports;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.RefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One try to get a part from other replicas, and what they answered. Owned by the asking thread. */
final class PartDownload {
    private static final Logger LOG = LoggerFactory.getLogger(PartDownload.class);

    private final ReplicaContext context;
    private final UUID tableId;
    private final PartFact part;
    private final Consumer<FetchState> onState;
    private final PeerSpeeds speeds;
    private final Predicate<Peers.Peer> givesWay;
    private final List<String> errors = new ArrayList<>();
    private boolean isSomeoneUncertain;
    private boolean canSomeoneRepair;
    private boolean hasBadCopy;
    /** The bytes received by a transfer that yielded; at least one. */
    private long receivedBytes;

    /** @param givesWay is asked after each {@link DownloadTurn} with a peer */
    PartDownload(ReplicaContext context, UUID tableId, PartFact part, Consumer<FetchState> onState, PeerSpeeds speeds,
            Predicate<Peers.Peer> givesWay) {
        this.speeds = speeds;
        this.givesWay = givesWay;
        this.context = context;
        this.tableId = tableId;
        this.part = part;
        this.onState = onState;
    }

    /** Empty if the peer gave no good copy, or if the transfer {@link #hasGivenWay}. */
    Optional<PartImports.Verified> from(Peers.Peer peer) {
        if (context.links().state().unreachable().contains(peer.node().name())) {
            note(peer.replica(), new IOException("its interserver port cannot be reached")); // no wait, since another replica may relay
            return Optional.empty();
        }
        try (IncomingFile file = context.store().receive(part.partId())) {
            transfer(peer, file);
        } catch (DownloadTurn.OverException e) {
            receivedBytes = e.sizeBytes;
            return Optional.empty();
        } catch (RefusedException | IOException e) {
            note(peer.replica(), e);
            return Optional.empty();
        }
        onState.accept(FetchState.VERIFYING);
        try {
            PartImports.Verified file = context.store().imports().verify(tableId, part);
            context.meters().fetched.increment();
            context.meters().fetchedBytes.add(part.sizeBytes());
            return Optional.of(file);
        } catch (CorruptionException e) {
            LOG.warn("Part {} from {} failed verification, trying other replicas: {}", part.partId(), peer.replica(),
                    e.getMessage());
            hasBadCopy = true;
            note("bad copy from " + peer.replica(), e);
            onState.accept(FetchState.FETCHING);
            return Optional.empty();
        }
    }

    private void transfer(Peers.Peer peer, IncomingFile file) throws IOException, RefusedException {
        DownloadTurn turn = new DownloadTurn(file, part.sizeBytes() - file.sizeBytes(), context.ticker(),
                (bytes, elapsedNs) -> speeds.measure(peer, bytes, elapsedNs), () -> !hasBadCopy && givesWay.test(peer));
        try {
            context.transfers().fetchPart(peer.address(), part.partId(), turn, this::check);
        } catch (RefusedException | IOException e) {
            turn.measure();
            throw e;
        }
    }

    private void check(PartTransfers.PartHeader header) throws IOException {
        if (header.sizeBytes() != part.sizeBytes() || !header.fileChecksum().equals(part.fileChecksum())) {
            throw new IOException("has part " + part.partId() + " of " + header.sizeBytes() + " bytes with checksum "
                    + header.fileChecksum() + ", the log says " + part.sizeBytes() + " and " + part.fileChecksum());
        }
    }

    private void note(String replica, Exception why) {
        switch (why instanceof RefusedException refused ? refused.reason() : RefusedException.Reason.FAILED) {
            case NOT_HERE -> {}
            case COVERED -> canSomeoneRepair = true;
            case WRONG_CLUSTER, NOT_UNDERSTOOD, FAILED -> isSomeoneUncertain = true;
        }
        errors.add(replica + ": " + why.getMessage());
    }

    /** Whether a replica failed to say that it has no copy. */
    boolean isSomeoneUncertain() {
        return isSomeoneUncertain;
    }

    /** After a bad copy no transfer yields: the rest of a good copy could come from the peer with the bad one, for ever. */
    boolean hasBadCopy() {
        return hasBadCopy;
    }

    boolean hasGivenWay() {
        return receivedBytes > 0;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    boolean canSomeoneRepair() {
        return canSomeoneRepair;
    }

    String failure() {
        return errors.isEmpty() ? "no live replica to ask"
                : "no live replica gave a good copy: " + String.join("; ", errors);
    }
}
