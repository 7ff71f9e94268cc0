package io.millrace.storage.quorum;

import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.replica.QuorumMark.Turn;
import io.millrace.coordination.replica.QuorumMarks;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.replica.TableReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Lets the inserts with {@code insert_quorum_parallel = 0} into one table one at a time. For any thread. */
record SerialInserts(TableReplica replica, QuorumMarks marks, Copies copies, Ticker ticker) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** A commit follows the taking of the lock at once, so it is among the next entries. */
    private static final int SEARCHED_ENTRIES = 200;

    /** Waits briefly for the previous insert. Returns false if that still lacks its copies. */
    boolean take(String token, int copyCount) {
        Deadline deadline = Deadline.after(ticker, TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(200));
        Turn first = offer(token, copyCount);
        for (Turn holder = first; !holder.token().equals(token); holder = offer(token, copyCount)) {
            boolean isWaiting = settle(holder).isPresent();
            if (!retry.pause(deadline)) {
                if (isWaiting || !holder.equals(first)) {
                    return false;
                }
                giveBack(holder.token()); // its writer has not committed in all this time
                return offer(token, copyCount).token().equals(token);
            }
        }
        return true;
    }

    /** Takes the insert lock if it is free. Returns its owner. */
    private Turn offer(String token, int copyCount) {
        Turn mine = new Turn(token, copyCount, replica.changes().endOfLog());
        return marks.update(mark -> mark.withTurn(Optional.of(mark.turn().orElse(mine)))).turn().orElseThrow();
    }

    void giveBack(String token) {
        marks.update(mark -> mark.withTurn(mark.turn().filter(turn -> !turn.token().equals(token))));
    }

    /** Releases the lock if its blocks have their copies. Returns the blocks if they are committed and lack copies. */
    Optional<BlockSpan> settle(Turn turn) {
        Optional<BlockSpan> blocks = find(turn);
        if (blocks.isEmpty()) {
            return blocks;
        }
        int wanted = Math.min(turn.copyCount(), replica.registry().list().size()); // replicas may have been dropped
        if (copies.holders(blocks.get(), wanted).size() < wanted) {
            return blocks;
        }
        giveBack(turn.token());
        return Optional.empty();
    }

    private Optional<BlockSpan> find(Turn turn) {
        try {
            List<Long> indexes = replica.log()
                    .newReader()
                    .read(turn.afterIndex(), SEARCHED_ENTRIES)
                    .stream()
                    .filter(each -> each.entry().token().equals(turn.token()))
                    .map(IndexedEntry::index)
                    .toList();
            return indexes.isEmpty() ? Optional.empty()
                    : Optional.of(new BlockSpan(indexes.getFirst(), indexes.getLast()));
        } catch (LogTruncatedException e) {
            giveBack(turn.token()); // a lock ends when its part of the log is truncated
            return Optional.empty();
        }
    }
}
