package io.millrace.storage.replica;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What merges, drops and quorum inserts need of a replica. For any thread; each call blocks its own. */
public final class ReplicaChanges {
    /** Begins the token of prepared parts whose rows still belong to another shard. */
    public static final String MOVE_TOKEN_PREFIX = "move-";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaChanges.class);

    private final TableReplica replica;
    private final ReplicaContext context;
    private final FetchQueue fetches;
    private final UndecidedParts undecided;

    ReplicaChanges(TableReplica replica, ReplicaContext context, FetchQueue fetches, UndecidedParts undecided) {
        this.replica = replica;
        this.context = context;
        this.fetches = fetches;
        this.undecided = undecided;
    }

    /** An index that every entry so far is at or below. */
    public long endOfLog() {
        return undecided.endOfLog();
    }

    /** Removes prepared parts that the log certainly does not name, now or later. */
    public void discard(List<PartId> parts) {
        replica.discard(parts);
    }

    /** The log names these prepared parts at this index. */
    public void logged(long logIndex, List<PartId> parts) {
        replica.judgeAt(logIndex, parts);
    }

    /** The commit of these prepared parts has an unknown outcome and is not tried again. */
    public void settleLater(List<PartId> parts) {
        replica.settleLater(parts);
    }

    /** Whether the part has been missing for this long, and no live replica has it. */
    public boolean isUnavailable(PartId part, Duration atLeast) {
        return fetches.find(part)
                .filter(fetch -> fetch.isUnavailable()
                        && context.ticker().nanoTime() - fetch.queuedAtNs() >= atLeast.toNanos())
                .isPresent();
    }

    /** The missing parts that no replica has, and that cannot be made again. */
    public List<PartFact> lostParts() {
        return replica.storage()
                .index()
                .uncovered()
                .stream()
                .filter(part -> fetches.find(part.partId()).filter(Fetch::isLost).isPresent())
                .toList();
    }

    /** For people: why an absent or lost part is not here. */
    public String whyAbsent(PartFact part) {
        if (!part.isCold()) {
            return "part " + part.name() + (fetches.find(part.partId()).filter(Fetch::isLost).isPresent()
                    ? " is lost: no replica has a good copy. Restore it, or give up its rows with ALTER TABLE ... DROP PART '"
                            + part.name() + "'"
                    : " was damaged here or comes from a REPROCESS, and a good copy has not arrived. See system.replication_queue");
        }
        return fetches.find(part.partId())
                .map(Fetch::lastError)
                .filter(error -> !error.isEmpty())
                .map(error -> "it could not open cold part " + part.name() + ": " + error)
                .orElse("it is still opening cold part " + part.name());
    }

    /** The other live replicas. The answer may be a second old. */
    public List<String> livePeers() {
        return fetches.peers().of(replica).stream().map(Peers.Peer::replica).toList();
    }

    /** The node of another live replica. */
    public Optional<NodeInfo> nodeOf(String other) {
        return fetches.peers()
                .of(replica)
                .stream()
                .filter(each -> each.replica().equals(other))
                .map(Peers.Peer::node)
                .findFirst();
    }

    /** Where another live replica is asked. */
    public Optional<PeerAddress> addressOf(String other) {
        return fetches.peers()
                .of(replica)
                .stream()
                .filter(each -> each.replica().equals(other))
                .map(Peers.Peer::address)
                .findFirst();
    }

    /** Whether these blocks are applied, and all their rows are verified and synced here. Both bounds are included. Never blocks. */
    public boolean holds(long firstBlock, long lastBlock) {
        // A replica that is behind reads the log at once: its watch may be lost, and every insert would wait for its next poll.
        boolean isApplied = replica.view().appliedIndex() >= lastBlock
                || replica.awaitApplied(lastBlock, replica.deadline(Duration.ZERO));
        return isApplied && replica.storage().index().holds(firstBlock, lastBlock);
    }

    public ReplicaContext context() {
        return context;
    }

    /** Asks another replica which parts it has. Empty if it does not answer. */
    public Set<PartId> localPartsOf(String other) {
        Optional<PeerAddress> peer = addressOf(other);
        if (peer.isEmpty()) {
            return Set.of();
        }
        try {
            return context.transfers()
                    .fetchState(peer.get(), replica.tableId())
                    .parts()
                    .stream()
                    .map(PartRecord::decode)
                    .filter(part -> part.state() == PartState.LOCAL)
                    .map(PartRecord::partId)
                    .collect(Collectors.toSet());
        } catch (RefusedException | IOException e) {
            LOG.debug("Replica {} cannot list its parts of {}: {}", other, replica.path(), e.getMessage());
            return Set.of();
        }
    }

    /**
     * The other parts of the table that have bytes on this disk: prepared, being fetched, or removed and not deleted yet. Not those of a
     * running backup.
     */
    public Set<PartId> filesOutside(List<PartFact> parts) {
        Set<PartId> files = new HashSet<>(fetches.begun(replica)); // first, because a fetch ends in the store
        files.addAll(context.store().heldParts(replica.tableId()));
        parts.forEach(part -> files.remove(part.partId()));
        // A move may take hours, and no mutation of this shard concerns its rows yet.
        replica.storage()
                .prepared()
                .stream()
                .filter(part -> part.token().startsWith(MOVE_TOKEN_PREFIX))
                .forEach(part -> files.remove(part.partId()));
        return files;
    }
}
