package io.millrace.coordination.member;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node publishes about itself.
 *
 * @param name           unique in the cluster
 * @param installationId random, kept in the data directory
 * @param instanceId     random, new for each start of the process
 * @param release        the software's version
 * @param formatLevel    what the release can read, see {@link FormatLevel}
 * @param startedAtMs    by the node's clock; for people only
 * @param addresses      {@code host:port} by service: {@code http}, {@code transfer}, {@code rpc}
 * @param macros         the node's macros, such as {@code shard} and {@code replica}
 */
public record NodeInfo(String name, @Stored("installation") String installationId,
        @Stored("instance") String instanceId, String release,
        @Stored(orElse = "1", last = true) int formatLevel, long startedAtMs,
        SortedMap<String, String> addresses, SortedMap<String, String> macros) {
    public static final JsonCodec<NodeInfo> CODEC = JsonCodec.of("node", 1, NodeInfo.class);

    public NodeInfo {
        if (name.isEmpty() || installationId.isEmpty() || instanceId.isEmpty()) {
            throw new IllegalArgumentException("name='" + name + "' installationId='" + installationId
                    + "' instanceId='" + instanceId + "'");
        }
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        macros = Collections.unmodifiableSortedMap(new TreeMap<>(macros));
    }

    /** A node of this release's format level. */
    public static NodeInfo of(String name, String installationId, String instanceId, String release, long startedAtMs,
            Map<String, String> addresses, Map<String, String> macros) {
        return new NodeInfo(name, installationId, instanceId, release, FormatLevel.CURRENT, startedAtMs,
                new TreeMap<>(addresses), new TreeMap<>(macros));
    }

    /** The macro {@code shard}. */
    public String shard() {
        return macros.getOrDefault("shard", "01");
    }

    /** The same node with a release of another format level. */
    public NodeInfo withFormatLevel(int level) {
        return new NodeInfo(name, installationId, instanceId, release, level, startedAtMs, addresses, macros);
    }

    /** The znode's text. */
    public String encode() {
        return CODEC.text(this);
    }
}
