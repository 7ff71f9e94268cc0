package io.millrace.server.zkrecovery;

import java.util.List;

/** Is notified of what a recovery finds and does, on the leader's thread. All texts are for people. */
public interface ZkRecoveryListener {
    record NodeState(String name, String shard, String state) {}

    /** Called again if the plan has changed by the time that all nodes have stopped writing, with only what is new. */
    void plan(List<NodeState> nodes, List<String> lines, List<String> warnings);

    void step(String done);
}
