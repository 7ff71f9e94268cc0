package io.millrace.backup.place;

import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.database.table.definition.S3Endpoints;
import io.millrace.storage.s3.S3Options;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node's configuration says about the places of backups.
 *
 * @param allowedPaths absolute; a relative path of File lies below the first
 * @param disks        those of {@code backups.allowed_disk}, by name
 * @param buckets      the section {@code s3}: where the node's own credentials may be used
 * @param s3Options    for other buckets
 * @param allowedHosts {@code remote_url_allow_hosts}
 * @param secretKey    encrypts the passwords in definitions
 * @param keepFreeBytes on the disk of {@code dataPath}
 */
public record BackupConfig(List<Path> allowedPaths, Map<String, Disk> disks, List<S3Endpoint> buckets,
        S3Options s3Options,
        AllowedHosts allowedHosts,
        Optional<String> secretKey, Path dataPath, long keepFreeBytes) {
    public sealed interface Disk {}

    public record LocalDisk(Path path) implements Disk {}

    public record S3Disk(S3Endpoint at) implements Disk {}

    /** Its configuration is wrong. Earlier releases started with it, so only its use fails. */
    public record UnusableDisk(String why) implements Disk {}

    public BackupConfig {
        allowedPaths = List.copyOf(allowedPaths);
        disks = Map.copyOf(disks);
        buckets = List.copyOf(buckets);
    }

    public S3Endpoints s3() {
        return new S3Endpoints(buckets, allowedHosts, s3Options);
    }

    @Override
    public String toString() {
        return "BackupConfig[allowedPaths=" + allowedPaths + ", disks=" + disks.keySet() + "]";
    }
}
