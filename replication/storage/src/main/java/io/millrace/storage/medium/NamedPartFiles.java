package io.millrace.storage.medium;

import io.millrace.coordination.log.PartId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The part files of a {@link Medium} by their names, which are outside its database. */
public interface NamedPartFiles {
    /** Starts a new part file in {@link PartDirectory#TMP}. One owner; closed in any case. */
    PartOutput create(PartId part);

    /** Opens or creates a part's file in {@link PartDirectory#TMP}, to append to it. One owner; closed in any case. */
    IncomingFile receive(PartId part);

    /** Opens a part's file. Damage of its bytes is not noticed here, their absence is. */
    PartFile open(PartDirectory directory, PartId part);

    /** Opens what {@link #create} wrote to read pair by pair. Damage is noticed here or when the pair is read. */
    PartInput openPairs(PartDirectory directory, PartId part);

    /** For a file in {@link PartDirectory#PARTS}. It is not touched until the first chunk is read. */
    DirectReader directReader(PartId part);

    /** Throws as {@link #open} does. */
    default long sizeBytes(PartDirectory directory, PartId part) {
        try (PartFile file = open(directory, part)) {
            return file.sizeBytes();
        }
    }

    /** Makes the bytes of a file durable. Throws as {@link #open} does. */
    void sync(PartDirectory directory, PartId part);

    /** Makes the names in {@link PartDirectory#PARTS} durable. */
    void syncNames();

    boolean exists(PartDirectory directory, PartId part);

    /** The parts that have a file there. */
    Set<PartId> list(PartDirectory directory);

    /** Removes a name; one that is not there is no failure. A crash may bring it back. */
    void delete(PartDirectory directory, PartId part);

    /** After this, no crash brings back a name that was removed from any directory. */
    void syncDeletions();

    /** Removes whatever is there. */
    void clear(PartDirectory directory);

    /** Renames a file, replacing any file of that name; durable when this returns. */
    void move(PartId part, PartDirectory from, PartDirectory to);

    /** Gives a file a second name, replacing any file of that name. A crash may undo it. */
    void addName(PartId part, PartDirectory from, PartDirectory to);

    /** Gives files in {@link PartDirectory#TMP} a second name in {@link PartDirectory#PARTS}; durable when this returns. */
    void link(List<PartId> parts);

    /** The file itself, where there is one: what the kernel can send without a copy. */
    Optional<Path> path(PartDirectory directory, PartId part);

    /** Empty if the medium is not in a file system. */
    default Optional<LooseFiles> looseFiles() {
        return Optional.empty();
    }
}
