package io.millrace.coordination.ensemble;

/** What a node's ZooKeeper server is doing. */
public enum EnsembleRole {
    /** The process does not run, or has not reported yet. */
    DOWN,
    /** It is empty and has no vote. It waits for a quorum of the others, or for all of them to answer that they are empty. */
    WAITING,
    /** It has become a founder, and has to be started again to vote. */
    FOUNDING,
    /** It votes, and has no leader or is not in step with it yet. */
    ELECTING,
    FOLLOWER,
    LEADER;

    /** Whether the server is part of a quorum, and serves clients. */
    public boolean isServing() {
        return this == FOLLOWER || this == LEADER;
    }
}
