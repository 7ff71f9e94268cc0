package io.millrace.storage.quorum;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The steps before and after the commit of one block. Without a quorum they do nothing. Owned by the inserting thread. */
public final class QuorumInsert {
    private final PreparedParts parts;
    private final Supplier<List<TableQuorum>> tables;
    private final Supplier<Quorum> quorum;
    private final Deque<QuorumTarget> waiting = new ArrayDeque<>();
    private boolean isBegun;
    private List<PreparedParts.Placed> placed = List.of();

    /**
     * @param tables at least those that get parts, each once
     * @param quorum asked at each try, so that a lower setting frees a consumer that waits
     */
    public QuorumInsert(PreparedParts parts, Supplier<List<TableQuorum>> tables, Supplier<Quorum> quorum) {
        this.parts = parts;
        this.tables = tables;
        this.quorum = quorum;
    }

    /**
     * Step 1, unless it is done already. If it throws, nothing is committed.
     *
     * @throws UserException      TOO_FEW_LIVE_REPLICAS (285), UNSATISFIED_QUORUM_FOR_PREVIOUS_WRITE (286), SUPPORT_IS_DISABLED (344)
     * @throws RetriableException the same for a block with ledgers; or ZooKeeper does not answer
     */
    public void begin(List<LedgerAdvance> ledgers) {
        begin(epochsOf(ledgers));
    }

    /** All that a quorum needs to know of the ledgers: their epochs by path. */
    public static SortedMap<String, Long> epochsOf(List<LedgerAdvance> ledgers) {
        SortedMap<String, Long> epochs = new TreeMap<>();
        ledgers.forEach(each -> epochs.put(each.key().path(), each.next().epoch()));
        return epochs;
    }

    /** The same by {@link #epochsOf}. */
    public void begin(SortedMap<String, Long> epochs) {
        Quorum wanted = isBegun ? Quorum.OFF : quorum.get();
        if (wanted.isOn()) {
            List<QuorumTarget> targets = tables.get()
                    .stream()
                    .map(table -> new QuorumTarget(table, parts.token()))
                    .toList();
            if (targets.stream().anyMatch(QuorumTarget::isClosed)) {
                throw new UserException(ErrorCode.UNKNOWN_TABLE,
                        "A table was detached or dropped while rows were being inserted; nothing was inserted");
            }
            try {
                targets.forEach(target -> target.begin(wanted, epochs));
            } catch (UserException e) {
                targets.forEach(QuorumTarget::giveTurnBack);
                throw epochs.isEmpty() ? e : new RetriableException(e.describe(), e);
            } catch (TableGoneException e) {
                throw new RetriableException(String.valueOf(e.getMessage()), e);
            }
            waiting.addAll(targets);
        }
        isBegun = true;
    }

    /** Records the outcome of step 2. */
    public void committed(CommitOutcome outcome) {
        placed = parts.placed(outcome);
    }

    /**
     * Step 3, after a commit.
     *
     * @param maxWait timeout for each table
     * @throws RetriableException the copies are not there yet; call again
     * @throws UserException      UNKNOWN_STATUS_OF_INSERT (319) if waiting longer does not help
     */
    public void awaitCopies(Duration maxWait) {
        try {
            while (!waiting.isEmpty()) {
                waiting.getFirst().await(quorum.get(), placed, maxWait);
                waiting.removeFirst();
            }
        } catch (LogTruncatedException | TableGoneException e) {
            throw new RetriableException(String.valueOf(e.getMessage()), e);
        }
    }

}
