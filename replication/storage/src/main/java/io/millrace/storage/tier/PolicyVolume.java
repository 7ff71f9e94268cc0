package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import java.util.List;

/**
 * One volume of a storage policy.
 *
 * @param maxPartBytes 0 for no limit
 */
public record PolicyVolume(String name, List<PolicyDisk> disks, long maxPartBytes, boolean prefersNotToMerge) {
    public PolicyVolume {
        disks = List.copyOf(disks);
        if (disks.isEmpty() || maxPartBytes < 0) {
            throw new IllegalArgumentException("volume " + name + ": disks=" + disks + " maxPartBytes=" + maxPartBytes);
        }
    }

    /** Where TO DISK leads. */
    public static PolicyVolume of(PolicyDisk disk) {
        return new PolicyVolume(disk.name(), List.of(disk), 0, false);
    }

    public boolean holds(PartFact part) {
        return disks.stream().anyMatch(disk -> disk.holds(part));
    }

    boolean takes(PartFact part) {
        return maxPartBytes == 0 || part.sizeBytes() <= maxPartBytes;
    }

    /** The parts of a table partition go to one disk, so that they can be merged there. */
    PolicyDisk diskFor(PartFact part) {
        return disks.get(Math.floorMod(part.tablePartition().hashCode(), disks.size()));
    }
}
