package io.millrace.storage.quorum;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.transfer.CopyQuestion;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.values.allowance.Allowance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the replicas of one table that hold some blocks. For any thread; a call blocks its own. */
final class Copies {
    private static final Logger LOG = LoggerFactory.getLogger(Copies.class);

    private final TableReplica replica;
    private final ReplicaContext context;
    /** By replica, when it last failed to confirm. It is asked after the others, so a slow replica delays only one insert. */
    private final Map<String, Long> missedAtNs = new ConcurrentHashMap<>();

    Copies(TableReplica replica, ReplicaContext context) {
        this.replica = replica;
        this.context = context;
    }

    /** Asks at least once. Returns the replicas that confirmed in the last round: older answers may be about disks that are gone. */
    List<String> await(BlockSpan blocks, int wanted, Deadline deadline) {
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(200));
        while (true) {
            List<String> holders = holders(blocks, wanted);
            if (holders.size() >= wanted || Allowance.isCurrentOver() || !retry.pause(deadline)) {
                return holders;
            }
        }
    }

    /** One round; it ends early when enough are found. */
    List<String> holders(BlockSpan blocks, int wanted) {
        List<String> holders = new ArrayList<>();
        if (replica.changes().holds(blocks.first(), blocks.last())) {
            holders.add(replica.replica());
        }
        Map<String, Long> missed = Map.copyOf(missedAtNs);
        List<String> peers = new ArrayList<>(replica.changes().livePeers());
        peers.sort(Comparator.comparingLong(peer -> missed.getOrDefault(peer, Long.MIN_VALUE)));
        for (String peer : peers) {
            if (holders.size() >= wanted) {
                break;
            }
            if (ask(peer, blocks)) {
                holders.add(peer);
            } else {
                missedAtNs.put(peer, context.ticker().nanoTime());
            }
        }
        return holders;
    }

    private boolean ask(String peer, BlockSpan blocks) {
        Optional<PeerAddress> address = replica.changes().addressOf(peer);
        try {
            return address.isPresent() && context.transfers()
                    .holds(address.get(), new CopyQuestion(replica.tableId(), peer, blocks.first(), blocks.last()));
        } catch (IOException | RefusedException e) {
            LOG.debug("Replica {} of {} does not confirm {}: {}", peer, replica.path(), blocks, e.getMessage());
            return false;
        }
    }
}
