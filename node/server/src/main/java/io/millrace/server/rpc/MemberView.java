package io.millrace.server.rpc;

import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topology;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node of the cluster.
 *
 * @param isAlive    whether it is listed now
 * @param release    the software's version; empty when unknown
 * @param startedAt  by that node's clock
 * @param instanceId random, new for each start; empty when unknown
 * @param addresses  {@code host:port} by service: {@code http}, {@code transfer}, {@code rpc}
 * @param shard      empty until a new node has applied the DDL log
 */
public record MemberView(String name, boolean isThisNode, boolean isAlive, String release,
        Optional<Instant> startedAt, String instanceId, Map<String, String> addresses, Map<String, String> macros,
        Optional<Shard> shard) {
    public MemberView {
        addresses = Map.copyOf(addresses);
        macros = Map.copyOf(macros);
    }

    /** A node that is listed. */
    public static MemberView live(NodeInfo info, String thisNode) {
        return new MemberView(info.name(), info.name().equals(thisNode), true, info.release(),
                Optional.of(Instant.ofEpochMilli(info.startedAtMs())), info.instanceId(), info.addresses(),
                info.macros(), Optional.empty());
    }

    /** A node that is known, from a replica or an earlier list, and not listed now. */
    public static MemberView absent(String name, String thisNode) {
        return new MemberView(name, name.equals(thisNode), false, "", Optional.empty(), "", Map.of(), Map.of(),
                Optional.empty());
    }

    /** The live nodes, then the stopped ones. A data directory that runs under another name now is one node, not two. */
    public static List<MemberView> all(List<NodeInfo> live, List<KnownWriter> known, Topology topology,
            String thisNode) {
        Map<String, Shard> shards = new HashMap<>();
        topology.withEmptied().forEach(shard -> shard.nodes().forEach(node -> shards.put(node.name(), shard)));
        Set<String> names = live.stream().map(NodeInfo::name).collect(Collectors.toSet());
        Set<String> installations = live.stream().map(NodeInfo::installationId).collect(Collectors.toSet());
        return Stream.concat(live.stream().map(info -> live(info, thisNode)),
                known.stream()
                        .filter(each -> !names.contains(each.node())
                                && (shards.containsKey(each.node()) || !installations.contains(each.installationId())))
                        .map(each -> absent(each.node(), thisNode)))
                .map(member -> Optional.ofNullable(shards.get(member.name())).map(member::inShard).orElse(member))
                .toList();
    }

    /** Its shard is the one macro that is known of a stopped node. */
    public MemberView inShard(Shard known) {
        return new MemberView(name, isThisNode, isAlive, release, startedAt, instanceId, addresses,
                isAlive ? macros : Map.of("shard", known.name()), Optional.of(known));
    }
}
