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

/** The parts of an insert that other shards have prepared. As a guard it checks their fence tokens. Owned by the inserting thread. */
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

    /** Notifies the participants, and does not wait. The results are in the order of {@link #targets}. */
    void committed(List<? extends TargetResult> results);

    /** @throws UnknownOutcomeException a participant doubts that ZooKeeper has kept the commit; may be called again */
    void awaitApplied();

    /** @param isAbsent no log names the parts, and none ever will */
    void release(boolean isAbsent);
}
