package io.millrace.storage.tier;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What a node's configuration says about disks and policies.
 *
 * @param disks       those that can be used, by name
 * @param policies    those that can be followed, by name
 * @param defaultName the policy of tables that name none
 * @param quiet       how long parts must have been left alone before they move
 * @param maxBytesPerSecond of all moves of the node; 0 for no limit
 */
public record StoragePolicies(Map<String, PolicyDisk> disks, Map<String, StoragePolicy> policies, String defaultName,
        Duration quiet, long maxBytesPerSecond) {
    public static final StoragePolicies NONE = new StoragePolicies(Map.of(), Map.of(), StoragePolicy.DEFAULT.name(),
            Duration.ofMinutes(1), 0);

    public StoragePolicies {
        disks = Map.copyOf(disks);
        policies = Map.copyOf(policies);
    }

    /** The names of the cold disks themselves, without the caches over them, in order. */
    public List<String> coldDisks() {
        return disks.values().stream().flatMap(disk -> disk.cold().stream()).distinct().sorted().toList();
    }
}
