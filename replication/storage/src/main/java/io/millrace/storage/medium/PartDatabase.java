package io.millrace.storage.medium;

import io.millrace.coordination.log.PartId;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part files that a {@link Medium} has taken in, to be read chunk by chunk. */
public interface PartDatabase {
    /** Moves files from {@link PartDirectory#TMP} into the database: all or none, durable, their bytes as they are. */
    void ingest(List<PartId> parts);

    /** As {@link #ingest}, for files in {@link PartDirectory#PARTS}. They keep their names there. */
    void ingestLinked(List<PartId> parts);

    /**
     * Sets the listener for parts that were taken out of the database as damaged; their names may still exist. It runs on the thread that
     * found the damage, and must only record the part.
     */
    void onLoss(Consumer<PartId> listener);

    /** The parts in the database. Slow; meant for startup. */
    Set<PartId> ingested();

    /** One value of a part in the database, its checksum compared; null when there is no such pair. */
    byte @Nullable [] chunk(PartId part, int columnId, int granule, int stream);

    /** The same for a reader that will not come back, so that the chunk is not worth a place in a cache. */
    default byte @Nullable [] chunkOnce(PartId part, int columnId, int granule, int stream) {
        return chunk(part, columnId, granule, stream);
    }

    /** The chunk itself, which is stream 0. */
    default byte @Nullable [] chunk(PartId part, int columnId, int granule) {
        return chunk(part, columnId, granule, 0);
    }

    /**
     * About how many bytes of its file each of these columns takes. A block that columns share counts for the last of them. All zeros
     * for a medium without blocks.
     */
    default long[] blockBytes(PartId part, List<Integer> columnIds) {
        return new long[columnIds.size()];
    }

    /** Removes a part from the database; one that is not there is no failure. */
    void deleteIngested(PartId part);

    /** The same for many parts, at once where that is cheaper. */
    default void deleteIngested(List<PartId> parts) {
        parts.forEach(this::deleteIngested);
    }

    /** Gives a part in the database its lost name in {@link PartDirectory#PARTS} again; false when it is not there. */
    boolean relink(PartId part);

    /**
     * Makes the names in {@link PartDirectory#PARTS} those of the parts in the database, and of the very same files: lost ones come back,
     * others go. Meant for startup.
     *
     * @param pending parts that are not in the database and keep their names
     */
    void matchNames(Set<PartId> pending);
}
