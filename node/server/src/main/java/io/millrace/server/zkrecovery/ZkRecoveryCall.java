package io.millrace.server.zkrecovery;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.nio.charset.StandardCharsets;

/** What the leader asks of a node. One call carries many, and each has an answer, which is a text in UTF-8 unless the kind says more. */
record ZkRecoveryCall(Kind kind, String argument) {
    static final String SERVICE = "rebuild";
    private static final ValueFormat FORMAT = new ValueFormat("rebuild-ask", 1);

    /** The names go over the network. */
    enum Kind {
        /** Two messages: a {@link NodeReport}, and the bytes of its disk's report. */
        REPORT,
        /** Whether its ZooKeeper has this znode. The answer is empty if so. */
        PROBE,
        /** Step 2, for the cluster of this id. The answer is empty, or the other leader that the node obeys. */
        STOP,
        /** The saved tree of this name; empty if there is none. */
        SAVED_TREE,
        /** Step 8. */
        ADOPT,
        /** A {@link NodeProgress} towards the cluster of this id. */
        PROGRESS
    }

    byte[] encode() {
        return FORMAT.encode(new Fields().with("kind", kind.name()).with("argument", argument))
                .getBytes(StandardCharsets.UTF_8);
    }

    static ZkRecoveryCall decode(byte[] bytes) {
        Fields fields = FORMAT.decode(new String(bytes, StandardCharsets.UTF_8), "request of a recovery");
        return new ZkRecoveryCall(Kind.valueOf(fields.string("kind")), fields.string("argument"));
    }
}
