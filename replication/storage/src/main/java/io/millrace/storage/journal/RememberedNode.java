package io.millrace.storage.journal;

import io.millrace.coordination.member.NodeInfo;
import java.util.Optional;

/**
 * A node that had a fence in the cluster.
 *
 * @param lastSeen with its addresses and its shard; empty if it has not been live while this disk kept a znode copy
 */
public record RememberedNode(String name, String installationId, Optional<NodeInfo> lastSeen) {}
