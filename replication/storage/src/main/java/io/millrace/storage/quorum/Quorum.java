package io.millrace.storage.quorum;

/**
 * How many replicas must hold a block, the writer included.
 *
 * @param size       {@code insert_quorum}: a number, or {@link #MAJORITY}. Any negative size asks for a majority, and for at least as many
 *                   copies as its absolute value
 * @param isParallel {@code insert_quorum_parallel}
 */
public record Quorum(int size, boolean isParallel) {
    public static final int MAJORITY = -1;
    public static final Quorum OFF = new Quorum(0, true);

    public boolean isOn() {
        return size < 0 || size > 1;
    }

    /** Returns this quorum, raised to a majority wherever it is less. */
    public Quorum atLeastMajority() {
        return new Quorum(-Math.max(1, Math.abs(size)), isParallel);
    }

    int copiesAmong(int replicaCount) {
        return size < 0 ? Math.max(-size, replicaCount / 2 + 1) : size;
    }
}
