package io.millrace.storage.replica;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.storage.store.PartImports;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.TableState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the copies of a table's parts on all replicas, for part repair. For any thread; each call blocks its own. */
public final class PartCopies {
    /**
     * What the registered replicas have, this one included.
     *
     * @param holdings by replica, for those that answered; see {@link TransferSource#holdings}
     * @param silent   those that did not
     */
    public record Census(Map<String, List<PartRecord>> holdings, List<String> silent) {
        public Census {
            holdings = Collections.unmodifiableMap(new TreeMap<>(holdings));
            silent = List.copyOf(silent);
        }

        /** The replicas that did not say that they have no file of the part. */
        public List<String> possibleHolders(PartId part) {
            List<String> names = new ArrayList<>(silent);
            holdings.forEach((name, parts) -> {
                if (parts.stream().noneMatch(each -> each.partId().equals(part) && !each.state().hasBytes())) {
                    names.add(name);
                }
            });
            return names;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(PartCopies.class);

    private final TableReplica replica;
    private final ReplicaContext context;
    private final FetchQueue fetches;

    PartCopies(TableReplica replica, ReplicaContext context, FetchQueue fetches) {
        this.replica = replica;
        this.context = context;
        this.fetches = fetches;
    }

    /** See {@link TransferSource#holdings}. */
    Optional<TableState> holdings() {
        PartIndex index = replica.storage().index();
        long changeCount = index.changeCount();
        List<byte[]> parts = Stream.concat(index.standIns().stream(), replica.storage().partSet().stream())
                .filter(part -> part.state().hasBytes() || hasNoFile(part.fact()))
                .map(PartRecord::encode)
                .toList();
        ReplicaSummary view = replica.view();
        return view.phase() == ReplicaPhase.FOLLOWING && index.changeCount() == changeCount
                ? Optional.of(new TableState(view.appliedIndex(), view.stateHash(), parts))
                : Optional.empty();
    }

    /**
     * Only after a failed fetch is it clear that no copy is on its way here. A replica with a hole never says so: only an operator gives
     * up rows that queries here have seen.
     */
    private boolean hasNoFile(PartFact part) {
        return fetches.find(part.partId()).filter(Fetch::isUnavailable).isPresent()
                && !context.store().isHeld(part.partId()) && !replica.storage().index().hasHole(part);
    }

    /** Asks all replicas. */
    public Census census() {
        List<ReplicaStatus> registered = context.fence().readSettled(replica.registry()::list);
        Map<String, List<PartRecord>> holdings = new HashMap<>();
        holdings().ifPresent(own -> holdings.put(replica.replica(), decode(own)));
        for (Peers.Peer peer : fetches.peers().of(replica)) {
            try {
                holdings.put(peer.replica(),
                        decode(context.transfers().fetchHoldings(peer.address(), replica.tableId())));
            } catch (RefusedException | IOException e) {
                LOG.debug("Replica {} cannot list its files of {}: {}", peer.replica(), replica.path(), e.getMessage());
            }
        }
        return new Census(holdings,
                Stream.concat(Stream.of(replica.replica()), registered.stream().map(ReplicaStatus::replica))
                        .distinct()
                        .filter(name -> !holdings.containsKey(name))
                        .toList());
    }

    private static List<PartRecord> decode(TableState state) {
        return state.parts().stream().map(PartRecord::decode).toList();
    }

    /**
     * A reference to a part that has left the part set; release it. A copy from another replica gets no record, and goes with the
     * last reference.
     *
     * @throws RetriableException no live replica gives it now
     */
    public StoredPart borrow(PartFact part) {
        if (fetches.find(part.partId()).isPresent() || fetches.isRunning(part.partId())) {
            throw new RetriableException("an earlier fetch of part " + part.name() + " has not ended yet");
        }
        return context.store().retain(part.partId()).orElseGet(() -> download(part));
    }

    private StoredPart download(PartFact part) {
        if (part.isCold()) {
            StoredPart copy = context.store().coldParts().takeIn(replica.tableId(), part);
            copy.doom();
            return copy;
        }
        PartDownload download = new PartDownload(context, replica.tableId(), part, _ -> {}, fetches.speeds(),
                _ -> false);
        try {
            for (Peers.Peer peer : fetches.speeds().fastestFirst(fetches.peers().of(replica))) {
                Optional<PartImports.Verified> file = download.from(peer);
                if (file.isPresent()) {
                    StoredPart copy = context.store().imports().takeIn(List.of(file.get())).getFirst();
                    copy.doom();
                    return copy;
                }
            }
            throw new RetriableException("source part " + part.name() + ": " + download.failure());
        } catch (RetriableException e) {
            context.store().imports().discard(part.partId());
            throw e;
        }
    }
}
