package io.millrace.rebalance.run;

/**
 * A shard as the planner sees it.
 *
 * @param freeBytes  on the fullest disk among its running nodes
 * @param totalBytes of that disk
 */
record ShardRoom(String name, int weight, boolean isLeaving, long freeBytes, long totalBytes) {
    /** What it is to have in the end, relative to the others. */
    int share() {
        return isLeaving ? 0 : weight;
    }
}
