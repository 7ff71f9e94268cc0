package io.millrace.server.zkrecovery;

import io.millrace.storage.call.Service;
import io.millrace.storage.part.BinaryCodec;
import java.time.Duration;

/** What the leader asks of a node. One call carries many. The answer is a {@link MemberAnswer.Text} unless the kind names another. */
record ZkRecoveryCall(Kind kind, String argument) {
    static final Service<ZkRecoveryCall, MemberAnswer> SERVICE = new Service<>("recovery-2",
            BinaryCodec.of(ZkRecoveryCall.class).withVersion(1), MemberAnswer.CODEC, Duration.ofSeconds(5));

    /** The names are part of the wire format. */
    enum Kind {
        /** Two messages: a {@link NodeReport}, and a {@link MemberAnswer.Disk}. */
        REPORT,
        /** Whether its ZooKeeper has this znode. The answer is empty if so. */
        PROBE,
        /** Step 2, for the cluster of this id. The answer is empty, or the other leader that the node follows. */
        STOP,
        /** The saved tree of this name; empty if there is none. */
        SAVED_TREE,
        /** Step 8. */
        ADOPT,
        /** A {@link NodeProgress} towards the cluster of this id. */
        PROGRESS
    }
}
