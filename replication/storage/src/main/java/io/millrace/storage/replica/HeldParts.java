package io.millrace.storage.replica;

import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;

/**
 * The parts of an insert that nodes of other shards, the participants, have prepared and hold until the commit. As a guard of the commit,
 * it adds a check of each participant's fence token. Not thread-safe; owned by the inserting thread.
 */
public interface HeldParts extends CommitGuard {
    HeldParts NONE = new HeldParts() {
        @Override
        public List<TargetCommit> targets() {
            return List.of();
        }

        @Override
        public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
            return List.of();
        }

        @Override
        public void committed(List<? extends TargetResult> results) {}

        @Override
        public void awaitApplied() {}

        @Override
        public void release(boolean isAbsent) {}
    };

    List<TargetCommit> targets();

    /** Tells the participants that the commit was applied, without waiting for them. The results are in the order of {@link #targets}. */
    void committed(List<? extends TargetResult> results);

    /**
     * Waits until the participants have applied the commit, so that their shards show the rows.
     *
     * @throws UnknownOutcomeException if a participant doubts that ZooKeeper has kept the commit; the method may be called again
     */
    void awaitApplied();

    /**
     * Ends the calls to the participants.
     *
     * @param isAbsent true if the parts are certainly not committed and never will be, so that the participants may delete them at once
     */
    void release(boolean isAbsent);
}
