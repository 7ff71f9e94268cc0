package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.backup.place.BackupConfig;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.sql.settings.SettingType;
import io.millrace.storage.cold.CacheSpace;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.sweep.Sweeps;
import io.millrace.storage.tier.PolicyDisk;
import io.millrace.storage.tier.PolicyVolume;
import io.millrace.storage.tier.StoragePolicies;
import io.millrace.storage.tier.StoragePolicy;
import io.millrace.values.error.UserException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads a {@link ColdSection}. Used by one thread, once. */
final class ColdSectionReader {
    private static final String SECTION = "storage_configuration";
    static final String CACHES_PATH = "filesystem_caches_path";
    private static final double DEFAULT_MOVE_FACTOR = 0.1;
    private static final long LONGEST_QUIET_SECONDS = 86_400;
    private static final long LONGEST_GRACE_SECONDS = 365 * 86_400;
    private static final SettingType BYTES = new SettingType.Whole("UInt64", BigInteger.ZERO,
            BigInteger.valueOf(Long.MAX_VALUE));

    private final ConfigNode root;
    private final ConfigNode section;
    private final Map<String, DiskSection> defined;
    private final Map<String, S3Endpoint> buckets = new HashMap<>();
    private final Map<String, CacheSpace> caches = new HashMap<>();
    private final Map<String, PolicyDisk> disks = new HashMap<>();
    private final Set<String> keysRead = new HashSet<>();
    private final List<String> problems = new ArrayList<>();

    ColdSectionReader(ConfigNode root) {
        this.root = root;
        this.section = root.section(SECTION);
        this.defined = DiskSection.allIn(root);
    }

    ColdSection read() {
        defined.forEach((name, disk) -> attempt(DiskSection.KEY + name, () -> readDisk(name, disk)));
        defined.forEach((name, disk) -> {
            if (disk.type().equals("cache")) {
                attempt(DiskSection.KEY + name, () -> readCache(name, disk));
            }
        });
        Map<String, StoragePolicy> policies = new HashMap<>();
        for (ConfigNode policy : section.section("policies").children()) {
            String key = SECTION + ".policies." + policy.name();
            attempt(key, () -> policies.putIfAbsent(policy.name(), policy(key, policy)));
        }
        StoragePolicies usual = StoragePolicies.NONE;
        long quietSeconds = ownNumber("move_quiet_seconds", LONGEST_QUIET_SECONDS, usual.quiet().toSeconds());
        long bandwidth = ownNumber("max_move_bytes_per_second", Long.MAX_VALUE, usual.maxBytesPerSecond());
        long graceSeconds = ownNumber("delete_grace_seconds", LONGEST_GRACE_SECONDS, Sweeps.USUAL_GRACE.toSeconds());
        return new ColdSection(buckets, caches,
                new StoragePolicies(disks, policies,
                        MergeSection.parse(root).tableDefaults().getOrDefault(MergeSection.POLICY, usual.defaultName()),
                        Duration.ofSeconds(quietSeconds), bandwidth),
                Duration.ofSeconds(graceSeconds), keysRead, problems);
    }

    /** The reading throws a {@link ConfigException} to say why the key is ignored. */
    private void attempt(String key, Runnable reading) {
        try {
            reading.run();
        } catch (ConfigException e) {
            keysRead.add(key);
            problems.add(key + " (" + e.getMessage() + ")");
        }
    }

    private void readDisk(String name, DiskSection disk) {
        boolean isPlain = disk.value("metadata_type").equals(Optional.of("plain")); // written once: only for backups
        if (name.equals(PolicyDisk.DEFAULT.name()) || disk.type().equals("local")) {
            disks.put(name, new PolicyDisk(name, Optional.empty()));
        } else if (Set.of("s3", "s3_plain_rewritable").contains(disk.type()) && !isPlain) {
            BackupConfig.Disk bucket = disk.bucket(S3Options.USUAL);
            if (bucket instanceof BackupConfig.UnusableDisk(String why)) {
                throw new ConfigException(why);
            }
            S3Endpoint at = ((BackupConfig.S3Disk) bucket).at();
            at.options().encryption().refusal().ifPresent(why -> {
                throw new ConfigException(why);
            });
            buckets.put(name, at);
            disks.put(name, new PolicyDisk(name, Optional.of(name)));
            Stream.concat(DiskSection.TYPE_KEYS.stream(), disk.bucketKeys())
                    .forEach(key -> keysRead.add(DiskSection.KEY + name + "." + key));
        }
    }

    private void readCache(String name, DiskSection cache) {
        PolicyDisk below = usable(cache.value("disk").orElseThrow(() -> new ConfigException("it names no disk")));
        String cold = below.cold().orElse(null);
        if (cold != null) {
            String key = DiskSection.KEY + name + ".";
            if (!caches.containsKey(cold)) {
                long maxBytes = bytes("max_size",
                        cache.value("max_size").orElseThrow(() -> new ConfigException("it has no max_size")));
                Path base = NodeConfigParser.dataPath(root).resolve(root.value(CACHES_PATH).orElse("caches"));
                // A directory of its own: the one that is named may have files of ClickHouse, or of another cache.
                caches.put(cold, new CacheSpace(
                        base.resolve(cache.value("path").orElse("")).resolve("millrace-" + cold).normalize(),
                        maxBytes));
                keysRead.addAll(List.of(key + "path", key + "max_size", CACHES_PATH));
            }
            keysRead.addAll(List.of(key + "type", key + "disk"));
        }
        disks.putIfAbsent(name, new PolicyDisk(name, below.cold()));
    }

    private PolicyDisk usable(String name) {
        PolicyDisk disk = name.equals(PolicyDisk.DEFAULT.name()) ? PolicyDisk.DEFAULT : disks.get(name);
        if (disk == null) {
            DiskSection written = defined.get(name);
            throw new ConfigException("its disk " + name
                    + (written == null ? " is not defined" : " of type " + written.type() + " cannot hold parts"));
        }
        return disk;
    }

    private StoragePolicy policy(String key, ConfigNode policy) {
        List<ConfigNode> written = policy.section("volumes").children();
        if (written.isEmpty()) {
            throw new ConfigException("it has no volumes");
        }
        List<PolicyVolume> volumes = written.stream()
                .sorted(Comparator.comparingLong(volume -> volume.value("volume_priority")
                        .map(text -> NodeConfigParser.number("volume_priority", text, 1, Long.MAX_VALUE))
                        .orElse(Long.MAX_VALUE)))
                .map(this::volume)
                .toList();
        StoragePolicy read = new StoragePolicy(policy.name(), volumes, policy.value("move_factor")
                .map(ColdSectionReader::moveFactor)
                .orElse(volumes.size() > 1 ? DEFAULT_MOVE_FACTOR : 0));
        if (read.hasColdDisk()) {
            keysRead.add(key + ".move_factor");
            for (PolicyVolume volume : volumes) {
                String start = key + ".volumes." + volume.name() + ".";
                keysRead.addAll(List.of(start + "disk", start + "volume_priority", start + "max_data_part_size_bytes"));
                if (volume.disks().stream().allMatch(disk -> disk.cold().isPresent())) {
                    keysRead.add(start + "prefer_not_to_merge");
                }
            }
        }
        return read;
    }

    private PolicyVolume volume(ConfigNode volume) {
        List<PolicyDisk> ofVolume = volume.texts("disk").stream().map(this::usable).toList();
        if (ofVolume.isEmpty()) {
            throw new ConfigException("its volume " + volume.name() + " has no disk");
        }
        return new PolicyVolume(volume.name(), ofVolume,
                bytes("max_data_part_size_bytes", volume.value("max_data_part_size_bytes").orElse("0")),
                NodeConfigParser.flag("prefer_not_to_merge", volume.value("prefer_not_to_merge").orElse("0").strip()));
    }

    private static double moveFactor(String text) {
        if (!text.strip().matches("0?\\.\\d+|[01](\\.0*)?")) {
            throw new ConfigException("move_factor is '" + text + "', but must be from 0 to 1");
        }
        return Double.parseDouble(text);
    }

    private long ownNumber(String name, long max, long otherwise) {
        String text = section.value(name).orElse(null);
        if (text == null) {
            return otherwise;
        }
        keysRead.add(SECTION + "." + name);
        try {
            return NodeConfigParser.number("it", String.valueOf(bytes("it", text)), 0, max);
        } catch (ConfigException e) {
            problems.add(SECTION + "." + name + " (" + e.getMessage() + ")");
            return otherwise;
        }
    }

    private static long bytes(String key, String text) {
        try {
            return Long.parseLong(BYTES.canonical(key, text.strip()));
        } catch (UserException e) {
            throw new ConfigException(key + " is '" + text + "', but must be a number such as 1000 or 10Gi", e);
        }
    }
}
