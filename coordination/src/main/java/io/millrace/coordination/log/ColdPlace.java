package io.millrace.coordination.log;

import java.util.UUID;

/**
 * Where the one copy of a cold part lies. A part never changes its place: a move makes another part.
 *
 * @param disk   the name of an S3 disk in the nodes' configuration
 * @param folder below the disk's endpoint: {@code <cluster id>/<table uuid>/}, of the cluster that uploaded the part
 */
public record ColdPlace(String disk, String folder) {
    /** The end of each object's key. */
    public static final String SUFFIX = ".sst";

    public ColdPlace {
        if (disk.isEmpty() || !folder.endsWith("/")) {
            throw new IllegalArgumentException("a cold part's disk='" + disk + "' folder='" + folder + "'");
        }
        disk = disk.intern();
        folder = folder.intern();
    }

    /** Where a cluster puts the new cold parts of a table. */
    public static ColdPlace of(String disk, String clusterId, UUID tableId) {
        return new ColdPlace(disk, folderOf(clusterId, tableId));
    }

    public static String folderOf(String clusterId, UUID tableId) {
        return clusterId + "/" + tableId + "/";
    }

    /** The key of a part's object, below the disk's endpoint. */
    public String key(PartId part) {
        return folder + part + SUFFIX;
    }
}
