package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The disks that the parts of a table may lie on.
 *
 * @param volumes    by priority
 * @param moveFactor the share of the local disk that is to stay free
 */
public record StoragePolicy(String name, List<PolicyVolume> volumes, double moveFactor) {
    /** Used unless the configuration has a policy of this name. */
    public static final StoragePolicy DEFAULT = new StoragePolicy("default",
            List.of(PolicyVolume.of(PolicyDisk.DEFAULT)), 0);

    public StoragePolicy {
        volumes = List.copyOf(volumes);
        if (volumes.isEmpty() || !(moveFactor >= 0 && moveFactor <= 1)) {
            throw new IllegalArgumentException("policy " + name + ": volumes=" + volumes + " moveFactor=" + moveFactor);
        }
    }

    /** The policy of a table with the setting {@code disk}, under ClickHouse's name for it. */
    public static StoragePolicy of(PolicyDisk disk) {
        return new StoragePolicy("__" + disk.name(), List.of(PolicyVolume.of(disk)), 0);
    }

    public List<PolicyDisk> disks() {
        return volumes.stream().flatMap(volume -> volume.disks().stream()).toList();
    }

    /** Where TO VOLUME or TO DISK leads; empty if the policy has no such name. */
    public Optional<PolicyVolume> destination(boolean isVolume, String wanted) {
        return destinations(isVolume).stream().filter(each -> each.name().equals(wanted)).findFirst();
    }

    /** All that TO VOLUME or TO DISK may name. */
    public List<PolicyVolume> destinations(boolean areVolumes) {
        return areVolumes ? volumes : disks().stream().map(PolicyVolume::of).toList();
    }

    public boolean hasColdDisk() {
        return disks().stream().anyMatch(disk -> disk.cold().isPresent());
    }

    /** The cold disks whose parts are not merged in the background. */
    public Set<String> unmergedDisks() {
        return volumes.stream()
                .filter(PolicyVolume::prefersNotToMerge)
                .flatMap(volume -> volume.disks().stream())
                .flatMap(disk -> disk.cold().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** What this policy calls a cold disk: it may name the cache over it. */
    public Optional<String> nameOf(String coldDisk) {
        return disks().stream()
                .filter(disk -> disk.cold().equals(Optional.of(coldDisk)))
                .map(PolicyDisk::name)
                .findFirst();
    }

    /** Where a new part belongs. */
    PolicyVolume homeOf(PartFact part) {
        return volumes.stream().filter(volume -> volume.takes(part)).findFirst().orElse(volumes.getLast());
    }

    /** Where a part goes when the local disk is full; empty if no cold volume takes it. */
    Optional<PolicyDisk> overflowOf(PartFact part) {
        return volumes.stream()
                .filter(volume -> volume.takes(part))
                .map(volume -> volume.diskFor(part))
                .filter(disk -> disk.cold().isPresent())
                .findFirst();
    }
}
