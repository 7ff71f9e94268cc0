package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.database.backup.place.BackupConfig;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Login;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The places of backups: the section {@code backups}, the disks that it allows, and the endpoints of the section {@code s3}. Nothing here
 * is refused, because earlier releases started with any value.
 *
 * @param keysInForce the keys that have an effect
 */
record BackupSection(BackupConfig config, Set<String> keysInForce) {
    private static final String DISKS = "storage_configuration.disks.";
    private static final List<String> OWN_KEYS = List.of("allowed_path", "allowed_disk", "secret_key", "schedule");
    private static final List<String> S3_KEYS = List.of("endpoint", "access_key_id", "secret_access_key",
            "session_token", "region",
            "use_environment_credentials", "no_sign_request");
    private static final List<String> DISK_KEYS = List.of("type", "object_storage_type", "path");

    static BackupSection parse(ConfigNode root) {
        Path data = NodeConfigParser.dataPath(root);
        ConfigNode section = child(root, "backups");
        Set<String> inForce = new HashSet<>();
        OWN_KEYS.forEach(key -> inForce.add("backups." + key));

        Map<String, BackupConfig.Disk> disks = new HashMap<>();
        for (String name : texts(section, "allowed_disk")) {
            disks.put(name, disk(name, child(child(root, "storage_configuration"), "disks").child(name), data));
            Stream.concat(DISK_KEYS.stream(), S3_KEYS.stream()).forEach(key -> inForce.add(DISKS + name + "." + key));
        }
        List<S3Endpoint> buckets = new ArrayList<>();
        for (ConfigNode endpoint : child(root, "s3").children()) {
            if (bucket(endpoint) instanceof BackupConfig.S3Disk usable) {
                buckets.add(usable.at());
                S3_KEYS.forEach(key -> inForce.add("s3." + endpoint.name() + "." + key));
            }
        }
        List<Path> paths = texts(section, "allowed_path").stream().map(text -> data.resolve(text).normalize()).toList();
        return new BackupSection(
                new BackupConfig(paths.isEmpty() ? List.of(data.resolve("backups")) : paths, disks, buckets,
                        AllowedHostsSection.parse(root), value(section, "secret_key"), data,
                        StorageSection.keepFreeBytes(root)),
                inForce);
    }

    private static BackupConfig.Disk disk(String name, Optional<ConfigNode> defined, Path data) {
        if (name.equals("default")) {
            return new BackupConfig.LocalDisk(data.resolve("backups")); // the rest of the data directory is the node's
        }
        if (defined.isEmpty()) {
            return new BackupConfig.UnusableDisk(DISKS + name + " is missing");
        }
        ConfigNode disk = defined.get();
        String type = value(disk, "type").orElse("local");
        return switch (type.equals("object_storage") ? value(disk, "object_storage_type").orElse(type) : type) {
            case "local" -> value(disk, "path").<BackupConfig.Disk> map(
                    path -> new BackupConfig.LocalDisk(data.resolve(path).normalize()))
                    .orElse(new BackupConfig.UnusableDisk("it has no path"));
            case "s3", "s3_plain", "s3_plain_rewritable" -> bucket(disk);
            default -> new BackupConfig.UnusableDisk("its type is '" + type + "', but must be local or s3");
        };
    }

    private static BackupConfig.Disk bucket(ConfigNode node) {
        Optional<String> id = value(node, "access_key_id");
        Optional<String> secret = value(node, "secret_access_key");
        if (id.isPresent() != secret.isPresent()) {
            return new BackupConfig.UnusableDisk("it must have both access_key_id and secret_access_key, or neither");
        }
        S3Login login;
        if (is(node, "no_sign_request", "1", "true")
                || (id.isEmpty() && is(node, "use_environment_credentials", "0", "false"))) {
            login = new S3Login.Anonymous();
        } else if (id.isPresent()) {
            login = new S3Login.Keys(id.get(), secret.orElseThrow(), value(node, "session_token").orElse(""));
        } else {
            login = new S3Login.OfEnvironment();
        }
        try {
            return new BackupConfig.S3Disk(
                    new S3Endpoint(S3Address.parse(value(node, "endpoint").orElse("")), login, value(node, "region")));
        } catch (UserException e) {
            return new BackupConfig.UnusableDisk("its endpoint " + e.getMessage());
        }
    }

    private static boolean is(ConfigNode node, String key, String... texts) {
        return value(node, key).filter(List.of(texts)::contains).isPresent();
    }

    private static ConfigNode child(ConfigNode node, String name) {
        return node.child(name).orElse(ConfigNode.empty(name));
    }

    private static Optional<String> value(ConfigNode node, String key) {
        return texts(node, key).stream().findFirst();
    }

    private static List<String> texts(ConfigNode node, String key) {
        return node.all(key).stream().map(each -> each.text().strip()).filter(text -> !text.isEmpty()).toList();
    }
}
