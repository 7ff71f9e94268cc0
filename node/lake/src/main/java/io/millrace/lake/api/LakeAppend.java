package io.millrace.lake.api;

import io.millrace.values.type.Block;

/** The rows of one commit. Owned by the thread of its table. After a failure or a commit it can only be closed. */
public interface LakeAppend extends AutoCloseable {
    sealed interface Outcome {}

    record Committed(long snapshotId, long rowCount, int fileCount, long sizeBytes) implements Outcome {}

    /** Another sender with this writer's id has committed meanwhile. Read the progress again. */
    record ProgressMoved() implements Outcome {}

    /** The commit may have happened, or may still happen. Read the progress again: at most one commit follows each progress. */
    record Unknown(RuntimeException cause) implements Outcome {}

    void write(Block block);

    /** Whether the rows have so many partitions that the commit should take no further block. */
    boolean isFull();

    /** Makes the rows and the new progress visible together, if the progress is still the one that this began with. */
    Outcome commit(LakeProgress next);

    /** Removes the files if no commit was tried. It does not throw: what is left waits for {@link LakeTable#keepUp}. */
    @Override
    void close();
}
