package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.values.allowance.Allowance;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * What one version of a table says about the disks of its parts.
 *
 * @param destinations of its TTL rules, in the order of {@link PartTimes#dueSeconds}
 * @param times        may read the part; asked once for each, and empty if the part is not here
 */
public record TierRules(StoragePolicy policy, List<PolicyVolume> destinations,
        BiFunction<PartId, Allowance, Optional<PartTimes>> times) {
    public TierRules {
        destinations = List.copyOf(destinations);
    }

    /** Whether any rule could ever move the part. */
    boolean mayMove(PartFact part) {
        return !part.isCold() || destinations.stream()
                .anyMatch(volume -> !volume.holds(part) && volume.diskFor(part).cold().isPresent());
    }
}
