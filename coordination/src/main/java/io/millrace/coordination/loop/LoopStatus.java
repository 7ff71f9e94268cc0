package io.millrace.coordination.loop;

/**
 * How a loop has fared since it started. Times are Unix milliseconds; 0 is never.
 *
 * @param failureCount the steps that have failed since the last success
 * @param lastError    it stays after later successes
 */
public record LoopStatus(String name, String purpose, OnFailure onFailure, State state, long stepCount,
        long lastSuccessMs, long failureCount, long lastErrorMs, String lastError) {
    public enum State {
        RUNNING, SLEEPING,
        /** The last step has met an outage, for example of ZooKeeper. */
        WAITING,
        /** The last step has thrown an unexpected exception. */
        FAILING,
        /** By a failure that stops the node, or because the node is in rescue mode. */
        ENDED
    }
}
