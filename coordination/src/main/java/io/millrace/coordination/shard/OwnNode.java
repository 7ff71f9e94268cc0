package io.millrace.coordination.shard;

import java.util.OptionalInt;

/**
 * The node that reads the topology.
 *
 * @param weight what its configuration says of its shard; empty leaves the weight as it is
 */
public record OwnNode(String name, String installationId, String shard, OptionalInt weight) {}
