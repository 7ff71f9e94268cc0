package io.millrace.coordination.replica;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads and changes the {@link QuorumMark} of one table. Stateless; for any thread. */
public record QuorumMarks(Znodes znodes, TablePath table) {
    private static final int MOST_TRIES = 20;

    public QuorumMark read() {
        return decode(znodes.read(table.quorum()));
    }

    private QuorumMark decode(Optional<Znode> found) {
        return found.map(znode -> QuorumMark.decode(znode.text(), table.quorum())).orElse(QuorumMark.NONE);
    }

    /**
     * Compare and set. Writes nothing if the mark stays the same.
     *
     * @param change may be applied several times, also to its own result
     * @return the new mark
     * @throws RetriableException it may or may not be changed
     */
    public QuorumMark update(UnaryOperator<QuorumMark> change) {
        for (int tries = 1;; tries++) {
            Optional<Znode> found = znodes.read(table.quorum());
            QuorumMark before = decode(found);
            QuorumMark next = change.apply(before);
            try {
                if (!next.equals(before)) {
                    write(found, next.encode());
                }
                return next;
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                if (tries == MOST_TRIES) {
                    throw new RetriableException(table.quorum() + " could not be written", e);
                }
            }
        }
    }

    private void write(Optional<Znode> found, String text) {
        Versioned<LogHead> head = new Tables(znodes).head(table)
                .orElseThrow(() -> new RetriableException("there is no table at " + table));
        znodes.multi(List.of(head.value().sameLife(table), new ZnodeOp.Check(table.log(), head.version()),
                ZnodeOp.put(table.quorum(), text, found.map(Znode::version))));
    }
}
