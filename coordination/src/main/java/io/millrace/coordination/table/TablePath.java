package io.millrace.coordination.table;

import io.millrace.coordination.znode.ZnodeName;
import java.util.Set;
import java.util.UUID;

/**
 * The path of a replicated table: {@code /tables/<uuid>/<shard>}, or what the user gave to the engine.
 *
 * @param path absolute within the cluster's root, no empty segment, no slash at the end
 */
public record TablePath(String path) implements Comparable<TablePath> {
    /** First segments that belong to others. */
    private static final Set<String> RESERVED = Set.of("cluster", "writers", "nodes", "ddl", "kafka", "kafka-names",
            "kafka-clusters", "leases", "zookeeper");

    public TablePath {
        if (!path.startsWith("/") || path.length() < 2 || path.endsWith("/") || path.contains("//")) {
            throw new IllegalArgumentException(
                    "a table's path must start with '/', and have no empty part and no '/' at the end: '" + path + "'");
        }
        String[] segments = path.substring(1).split("/", -1);
        for (String segment : segments) {
            if (segment.equals(".") || segment.equals("..")) {
                throw new IllegalArgumentException("a table's path must not contain '.' or '..': '" + path + "'");
            }
        }
        if (RESERVED.contains(segments[0]) || segments.length < 2) {
            throw new IllegalArgumentException(
                    "a table's path must have at least two parts and must not start with one of " + RESERVED + ": '"
                            + path
                            + "'");
        }
    }

    /** Whether no table's path can begin with this segment. */
    public static boolean isReserved(String firstSegment) {
        return RESERVED.contains(firstSegment);
    }

    /** The default path. */
    public static TablePath of(UUID table, String shard) {
        return new TablePath("/tables/" + table + "/" + ZnodeName.escape(shard));
    }

    /** The schema's znode. */
    public String schema() {
        return path + "/schema";
    }

    /** The log's head and the parent of its generations. */
    public String log() {
        return path + "/log";
    }

    /** The mark below which the log holds nothing. */
    public String truncated() {
        return path + "/truncated";
    }

    /** The parent of the block hashes. */
    public String blocks() {
        return path + "/blocks";
    }

    /** The parent of the structure versions. */
    public String structure() {
        return path + "/structure";
    }

    /** The structure version of one table partition. */
    public String structure(String tablePartition) {
        return structure() + "/" + ZnodeName.escape(tablePartition);
    }

    /** Which blocks may belong to quorum inserts. */
    public String quorum() {
        return path + "/quorum";
    }

    /** The parent of the receipts of joint commits. */
    public String receipts() {
        return path + "/receipts";
    }

    /** Of an outbox: the log index up to which somebody waits for its parts to leave. */
    public String urged() {
        return path + "/urged";
    }

    /** The parent of the replicas. */
    public String replicas() {
        return path + "/replicas";
    }

    @Override
    public int compareTo(TablePath other) {
        return path.compareTo(other.path);
    }

    @Override
    public String toString() {
        return path;
    }
}
