package io.millrace.coordination.shard;

import io.millrace.coordination.member.NodeInfo;
import java.util.Optional;

/** @param live empty while the node is stopped */
public record ShardNode(String name, Optional<NodeInfo> live) {}
