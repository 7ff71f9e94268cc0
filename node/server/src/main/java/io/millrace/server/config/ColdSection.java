package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.storage.cold.CacheSpace;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.s3.S3Limits;
import io.millrace.storage.tier.StoragePolicies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What {@code storage_configuration} says about cold parts. Nothing here is refused, because earlier releases started with any value:
 * a disk or a policy that cannot be followed is left out, and reported.
 *
 * @param buckets     the cold disks, by name
 * @param caches      by the name of their cold disk
 * @param grace       for how long an object stays after no node needs it
 * @param keysRead    those that have an effect, or are among the problems
 * @param problems    keys that were ignored, each with its reason
 */
public record ColdSection(Map<String, S3Endpoint> buckets, Map<String, CacheSpace> caches,
        StoragePolicies policies,
        Duration grace, Set<String> keysRead, List<String> problems) {
    public ColdSection {
        buckets = Map.copyOf(buckets);
        caches = Map.copyOf(caches);
        keysRead = Set.copyOf(keysRead);
        problems = List.copyOf(problems);
    }

    /** Sends no request, so a node starts while S3 is unreachable. The caller closes the result. */
    public ColdDisks openDisks(Meters meters) {
        return new ColdDisks(buckets.keySet().stream().sorted().map(name -> {
            S3Endpoint at = Objects.requireNonNull(buckets.get(name));
            return ColdDisk.open(name, at.open(S3Limits.OF_A_DISK),
                    Optional.ofNullable(caches.get(name)), meters);
        }).toList());
    }

    static ColdSection parse(ConfigNode root) {
        return new ColdSectionReader(root).read();
    }
}
