package io.millrace.storage.quorum;

/**
 * How many replicas must hold a block, the writer included.
 *
 * @param size       {@code insert_quorum}: a number, or {@link #MAJORITY}
 * @param isParallel {@code insert_quorum_parallel}
 */
public record Quorum(int size, boolean isParallel) {
    public static final int MAJORITY = -1;
    public static final Quorum OFF = new Quorum(0, true);

    public boolean isOn() {
        return size == MAJORITY || size > 1;
    }

    int copiesAmong(int replicaCount) {
        return size == MAJORITY ? replicaCount / 2 + 1 : size;
    }
}
