package io.millrace.storage.cut;

import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.thread.Signal;
import io.millrace.storage.replica.LogStop;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.replica.TableReplica;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Step 4 for one replica. Its owner thread captures; the thread of the coordinator's call does the rest, and reads the results afterwards. */
final class ArmedReplica implements LogStop {
    private final TableReplica replica;
    private final MarkerWatch marker;
    private final CapturedFiles files;
    private final Signal ends;
    private final LedgerHistory history = new LedgerHistory();
    /** Owner thread only: whether the marker was seen before the last reading of the log began. */
    private boolean hadSeenMarker;
    /** Used only by the replica's owner thread. */
    private long lastAdmittedTxn;
    private volatile @Nullable Capture capture;
    private volatile @Nullable String miss;

    /** @param ends raised when it has captured, or never will */
    ArmedReplica(TableReplica replica, MarkerWatch marker, CapturedFiles files, Signal ends) {
        this.replica = replica;
        this.marker = marker;
        this.files = files;
        this.ends = ends;
    }

    TableReplica replica() {
        return replica;
    }

    @Override
    public List<IndexedEntry> admit(List<IndexedEntry> read, String stateHash) {
        OptionalLong cut = marker.look();
        if (!marker.isSameSession()) {
            miss("has lost its ZooKeeper session");
            return read;
        }
        if (lastAdmittedTxn > cut.orElse(Long.MAX_VALUE)) {
            miss("has looked for the marker when it was gone"); // and another replica of the node saw it just before
            return read;
        }
        List<IndexedEntry> before = read.stream().takeWhile(entry -> entry.txn() < cut.orElse(Long.MAX_VALUE)).toList();
        if (before.isEmpty() && (hadSeenMarker || !read.isEmpty())) {
            capture = files.capture(replica, stateHash);
            end();
            return read;
        }
        for (IndexedEntry entry : before) {
            history.note(entry);
            lastAdmittedTxn = entry.txn();
        }
        hadSeenMarker = cut.isPresent();
        if (hadSeenMarker) {
            replica.lookSoon();
        }
        return before;
    }

    @Override
    public void skipped() {
        miss("has cloned another replica");
    }

    private void miss(String why) {
        miss = why;
        end();
    }

    private void end() {
        disarm();
        ends.raise();
    }

    /** Whether it is worth waiting for. */
    boolean mayStillCapture() {
        ReplicaPhase phase = replica.view().phase();
        return capture == null && miss == null
                && (phase == ReplicaPhase.FOLLOWING || phase == ReplicaPhase.REGISTERING);
    }

    Optional<Capture> capture() {
        return Optional.ofNullable(capture);
    }

    /** Only after {@link #capture} has given one. */
    LedgerHistory history() {
        return history;
    }

    /** Why there is no capture; the text follows the node's name in a message. */
    String whyNot() {
        ReplicaSummary now = replica.view();
        return Objects.requireNonNullElse(miss, "lags behind the table's log (" + now.phase()
                + (now.lastError().isEmpty() ? "" : ": " + now.lastError()) + ")");
    }

    void disarm() {
        replica.removeStop(this);
    }
}
