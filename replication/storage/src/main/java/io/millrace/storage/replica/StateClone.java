package io.millrace.storage.replica;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.table.PartSetChange;
import io.millrace.storage.table.PendingSwap;
import io.millrace.storage.transfer.TableState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps of cloning: a replica to which the log no longer reaches back takes part set and applied index of a live one. Used by the
 * replica's owner thread {@code replica-<table>} alone. Durable: the old state or the new one.
 */
record StateClone(AppliedState state, FetchQueue fetches, Failpoints failpoints) {
    /** What came of a try. */
    sealed interface Outcome {
        /** The state is the peer's now; what is not here is still to be queued. */
        record Taken(long appliedIndex, int partCount) implements Outcome {}

        /** The state is as before; to be tried again. */
        record NotNow(String why) implements Outcome {}
    }

    Outcome attempt(TableReplica table) {
        failpoints.reach(ReplicaFailpoints.BEFORE_ASK);
        long appliedIndex = state.progress().appliedIndex();
        Optional<TableState> found = fetches.stateFromPeer(table); // step 1
        if (found.isEmpty()) {
            return new Outcome.NotNow("the log no longer reaches back to " + appliedIndex
                    + ", and no live replica can give its state now; start one that is ahead");
        }
        TableState peer = found.get();
        if (peer.appliedIndex() < appliedIndex) {
            return new Outcome.NotNow("the state of the peer, at " + peer.appliedIndex()
                    + ", is older than this one, at " + appliedIndex);
        }
        Map<PartId, PartRecord> wanted = new HashMap<>();
        peer.parts().stream().map(PartRecord::decode).forEach(part -> wanted.put(part.partId(), part));
        Progress next = Progress.of(peer.appliedIndex(), wanted.values().stream().map(PartRecord::fact).toList());
        if (!next.stateHash().equals(peer.stateHash())) {
            return new Outcome.NotNow("the peer's state at " + peer.appliedIndex() + " has hash " + next.stateHash()
                    + ", it says " + peer.stateHash());
        }
        PartSetChange change = state.change().setMutations(peer.mutations());
        boolean hasMissedMutation = hasMissedMutation(table, peer.mutations());
        if (hasMissedMutation) {
            // Stand-ins could show deleted rows, and a repair would bring them back.
            state.partSet()
                    .stream()
                    .filter(mine -> mine.state() == PartState.KNOWN || !wanted.containsKey(mine.partId()))
                    .forEach(mine -> change.remove(mine.partId()));
        }
        if (table.changes().context().znodes().exists(table.path().structure(PendingSwap.STRUCTURE))) {
            change.swapUpTo(peer.appliedIndex()); // the entries that are skipped may have a swap
        }
        change.reset(List.copyOf(wanted.values()), hasMissedMutation ? TableLog.START : peer.appliedIndex(),
                table.replica());
        List<PartId> gone = state.partSet()
                .stream()
                .map(PartRecord::partId)
                .filter(mine -> !wanted.containsKey(mine))
                .toList();

        state.note(TailPiece.cloned(table.tableId(), table.path(), table.changes().context().clock().millis(),
                appliedIndex, peer.appliedIndex(),
                table.storage().prepared().stream().map(PartRecord::partId).toList()), change);
        failpoints.reach(ReplicaFailpoints.BEFORE_CLONE);
        state.commit(change, next); // step 2
        failpoints.reach(ReplicaFailpoints.AFTER_CLONE);
        gone.forEach(part -> fetches.remove(table, part)); // not before: until now they were wanted
        return new Outcome.Taken(peer.appliedIndex(), wanted.size());
    }

    /** Whether the others have forgotten a mutation without waiting for this replica: it was removed, or has an old disk. */
    private boolean hasMissedMutation(TableReplica table, MutationList later) {
        return (later.lastForgottenId() > 0 && later.lastForgottenId() > state.progress().appliedIndex()) || table
                .storage()
                .index()
                .mutations()
                .unfinished()
                .stream()
                .anyMatch(mine -> !mine.purgedBy().contains(table.replica()) && later.find(mine.id()).isEmpty());
    }
}
