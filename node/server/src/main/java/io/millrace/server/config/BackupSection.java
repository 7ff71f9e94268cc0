package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.backup.place.BackupConfig;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.storage.s3.S3Options;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The places of backups: the section {@code backups}, the disks that it allows, and the endpoints of the section {@code s3}. Nothing here
 * is refused, because earlier releases started with any value.
 *
 * @param keysInForce the keys that have an effect
 */
record BackupSection(BackupConfig config, Set<String> keysInForce) {
    private static final List<String> OWN_KEYS = List.of("allowed_path", "allowed_disk", "secret_key", "schedule");

    static BackupSection parse(ConfigNode root) {
        Path data = NodeConfigParser.dataPath(root);
        ConfigNode section = root.section("backups");
        Set<String> inForce = new HashSet<>();
        OWN_KEYS.forEach(key -> inForce.add("backups." + key));

        Map<String, BackupConfig.Disk> disks = new HashMap<>();
        for (String name : section.texts("allowed_disk")) {
            DiskSection disk = DiskSection.allIn(root).get(name);
            disks.put(name, disk(name, disk, data));
            Stream.of(DiskSection.TYPE_KEYS.stream(), Stream.ofNullable(disk).flatMap(DiskSection::bucketKeys),
                    Stream.of("path"))
                    .flatMap(keys -> keys)
                    .forEach(key -> inForce.add(DiskSection.KEY + name + "." + key));
        }
        DiskSection s3 = DiskSection.of(root.section("s3"), root);
        S3Options options = s3.options(S3Options.USUAL);
        s3.optionKeys().filter(key -> s3.node().child(key).isPresent()).forEach(key -> inForce.add("s3." + key));
        List<S3Endpoint> buckets = new ArrayList<>();
        for (ConfigNode endpoint : s3.node().children()) {
            DiskSection named = DiskSection.of(endpoint, root);
            if (named.bucket(options) instanceof BackupConfig.S3Disk usable) {
                buckets.add(usable.at());
                named.bucketKeys().forEach(key -> inForce.add("s3." + endpoint.name() + "." + key));
            }
        }
        List<Path> paths = section.texts("allowed_path")
                .stream()
                .map(text -> data.resolve(text).normalize())
                .toList();
        return new BackupSection(
                new BackupConfig(paths.isEmpty() ? List.of(data.resolve("backups")) : paths, disks, buckets, options,
                        AllowedHostsSection.parse(root), section.texts("secret_key").stream().findFirst(),
                        data,
                        StorageSection.keepFreeBytes(root)),
                inForce);
    }

    private static BackupConfig.Disk disk(String name, @Nullable DiskSection disk, Path data) {
        if (name.equals("default")) {
            return new BackupConfig.LocalDisk(data.resolve("backups")); // the rest of the data directory is the node's
        }
        if (disk == null) {
            return new BackupConfig.UnusableDisk(DiskSection.KEY + name + " is missing");
        }
        return switch (disk.type()) {
            case "local" -> disk
                    .value("path").<BackupConfig
                            .Disk> map(path -> new BackupConfig.LocalDisk(data.resolve(path).normalize()))
                    .orElse(new BackupConfig.UnusableDisk("it has no path"));
            case "s3", "s3_plain", "s3_plain_rewritable" -> disk.bucket(S3Options.USUAL);
            default -> new BackupConfig.UnusableDisk("its type is '" + disk.type() + "', but must be local or s3");
        };
    }
}
