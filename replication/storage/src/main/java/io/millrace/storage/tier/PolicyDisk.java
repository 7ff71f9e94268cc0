package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import java.util.Optional;

/**
 * A disk as the configuration names it.
 *
 * @param cold the cold disk that has its parts: this one, or the one that it is a cache of. Empty for a local disk
 */
public record PolicyDisk(String name, Optional<String> cold) {
    public static final PolicyDisk DEFAULT = new PolicyDisk("default", Optional.empty());

    public boolean holds(PartFact part) {
        return cold.equals(part.coldDisk());
    }
}
