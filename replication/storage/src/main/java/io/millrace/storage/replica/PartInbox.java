package io.millrace.storage.replica;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSetChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Parts that other threads hand to a replica: those that were fetched, to become local, and those that were found damaged, to
 * be known only. Any thread adds; the replica's owner thread {@code replica-<table>} takes. No more than the table has parts.
 */
final class PartInbox {
    private final AppliedState state;
    private final PartIndex index;
    private final LongConsumer onVisible;
    private final Queue<Arrived> arrived = new ConcurrentLinkedQueue<>();
    private final Queue<StoredPart> damaged = new ConcurrentLinkedQueue<>();

    /** A part, and when it came into the log, by ZooKeeper's clock; negative if it has been fetched or known before. */
    private record Arrived(StoredPart part, long loggedAtMs) {}

    /** @param onVisible called for each part from another node that queries see from now on: when it came into the log */
    PartInbox(AppliedState state, PartIndex index, LongConsumer onVisible) {
        this.state = state;
        this.index = index;
        this.onVisible = onVisible;
    }

    /** A fetched and checked part; takes over its reference. */
    void arrived(StoredPart part, long loggedAtMs) {
        arrived.add(new Arrived(part, loggedAtMs));
    }

    void damaged(StoredPart part) {
        damaged.add(part);
    }

    /**
     * @param onTaken gets each part that has left the inbox
     * @return how many became local. The others stay here
     */
    int takeArrived(Consumer<PartId> onTaken) {
        List<Arrived> fetched = new ArrayList<>();
        for (Arrived each = arrived.poll(); each != null; each = arrived.poll()) {
            fetched.add(each);
        }
        Set<PartId> waiting = index
                .awaitingOthers(fetched.stream().map(each -> each.part().partId()).collect(Collectors.toSet()));
        List<Arrived> taken = new ArrayList<>();
        PartSetChange change = state.change();
        for (Arrived each : fetched) {
            if (waiting.contains(each.part().partId())) {
                arrived.add(each);
            } else {
                change.arrive(each.part());
                taken.add(each);
            }
        }
        if (!taken.isEmpty()) {
            commit(change, taken, arrived); // as long as the disk is full they stay fetched
        }
        taken.forEach(each -> onTaken.accept(each.part().partId()));
        taken.stream().mapToLong(Arrived::loggedAtMs).filter(ms -> ms >= 0).forEach(onVisible);
        return taken.size();
    }

    /**
     * A damaged part is known and no longer local; then it can be fetched.
     *
     * @return how many were damaged
     */
    int takeDamaged(Consumer<PartRecord> toFetch) {
        List<StoredPart> taken = new ArrayList<>();
        PartSetChange change = state.change();
        for (StoredPart part = damaged.poll(); part != null; part = damaged.poll()) {
            change.lose(part);
            taken.add(part);
        }
        if (!taken.isEmpty()) {
            commit(change, taken, damaged);
            Set<PartId> lost = new HashSet<>(taken.stream().map(StoredPart::partId).toList());
            state.partSet()
                    .stream()
                    .filter(part -> lost.contains(part.partId()) && part.state() == PartState.KNOWN)
                    .forEach(toFetch);
        }
        return taken.size();
    }

    private <T> void commit(PartSetChange change, List<T> taken, Queue<T> from) {
        try {
            state.commit(change);
        } catch (RetriableException e) {
            from.addAll(taken);
            throw e;
        }
    }

    /** The parts that wait for others may have taken long to fetch, and their origin may be gone. */
    void keepWaiting() {
        arrived.stream()
                .map(Arrived::part)
                .filter(part -> index.find(part.partId())
                        .map(PartRecord::fact)
                        .filter(index::isOfOverwrite)
                        .isPresent())
                .forEach(StoredPart::putAside);
    }

    /** No record names the parts that have arrived, so they must not stay. Any thread. */
    void releaseArrived() {
        for (Arrived each = arrived.poll(); each != null; each = arrived.poll()) {
            each.part().doom();
            each.part().release();
        }
    }
}
