package io.millrace.coordination.shard;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.member.NodeInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The value of {@code /cluster/topology}: each node's shard, and each shard's weight and state. A shard without nodes is dropped. */
record ShardRoster(Map<String, Terms> shards, Map<String, Seat> nodes) {
    static final String PARENT = "/cluster";
    static final String PATH = PARENT + "/topology";
    static final ShardRoster EMPTY = new ShardRoster(Map.of(), Map.of());
    private static final ValueFormat FORMAT = new ValueFormat("topology", 1);

    record Terms(int weight, ShardState state, boolean isSealed, boolean isEmptied) {
        static final Terms NEW = new Terms(Shard.DEFAULT_WEIGHT, ShardState.ACTIVE, false, false);
    }

    /** @param installationId identifies a data directory that runs under a new name */
    record Seat(String shard, String installationId) {}

    ShardRoster {
        Map<String, Terms> known = shards;
        nodes = Map.copyOf(nodes);
        shards = nodes.values()
                .stream()
                .map(Seat::shard)
                .distinct()
                .collect(Collectors.toUnmodifiableMap(name -> name, name -> known.getOrDefault(name, Terms.NEW)));
    }

    /** With these nodes too, or moved to these shards. */
    ShardRoster with(Map<String, Seat> seats) {
        Map<String, Seat> all = new HashMap<>(nodes);
        all.putAll(seats);
        return new ShardRoster(shards, all);
    }

    ShardRoster keeping(BiPredicate<String, Seat> isKept) {
        Map<String, Seat> kept = new HashMap<>(nodes);
        kept.entrySet().removeIf(node -> !isKept.test(node.getKey(), node.getValue()));
        return new ShardRoster(shards, kept);
    }

    /** The same if there is no such shard. */
    ShardRoster withTerms(String shard, UnaryOperator<Terms> change) {
        Map<String, Terms> all = new HashMap<>(shards);
        all.computeIfPresent(shard, (_, terms) -> change.apply(terms));
        return new ShardRoster(all, nodes);
    }

    Set<String> installationIds() {
        return nodes.values().stream().map(Seat::installationId).collect(Collectors.toSet());
    }

    Topology toTopology(Map<String, NodeInfo> live, String ownShard) {
        List<Shard> all = toShards(live);
        return new Topology(all.stream().filter(shard -> !shard.isEmptied()).toList(),
                all.stream().filter(Shard::isEmptied).toList(), ownShard);
    }

    /** The emptied ones come last. */
    List<Shard> toShards(Map<String, NodeInfo> live) {
        List<Shard> numbered = new ArrayList<>();
        List<Shard> emptied = new ArrayList<>();
        nodesByShard().forEach((name, members) -> {
            Terms terms = shards.getOrDefault(name, Terms.NEW);
            List<ShardNode> all = members.keySet()
                    .stream()
                    .map(node -> new ShardNode(node, Optional.ofNullable(live.get(node))))
                    .toList();
            if (terms.isEmptied()) {
                emptied.add(new Shard(name, 0, terms.weight(), ShardState.LEAVING, all));
            } else {
                numbered.add(
                        new Shard(name, numbered.size() + 1, terms.weight(), terms.state(), all, terms.isSealed()));
            }
        });
        return Stream.concat(numbered.stream(), emptied.stream()).toList();
    }

    /** The installation ids by shard and node, both in natural order. */
    private Map<String, Map<String, String>> nodesByShard() {
        Map<String, Map<String, String>> byShard = new TreeMap<>(NaturalOrder::compare);
        nodes.forEach((node, seat) -> byShard.computeIfAbsent(seat.shard(), _ -> new TreeMap<>(NaturalOrder::compare))
                .put(node, seat.installationId()));
        return byShard;
    }

    String encode() {
        List<Fields> list = new ArrayList<>();
        nodesByShard().forEach((name, members) -> {
            Terms terms = shards.getOrDefault(name, Terms.NEW);
            Fields fields = new Fields().with("name", name)
                    .with("weight", terms.weight())
                    .with("leaving", terms.state() == ShardState.LEAVING)
                    .with("emptied", terms.isEmptied())
                    .withMap("nodes", members);
            list.add(terms.isSealed() ? fields.with("sealed", true) : fields);
        });
        return FORMAT.encode(new Fields().withObjects("shards", list));
    }

    /** @throws CorruptionException the text is no such value */
    static ShardRoster decode(String text) {
        Map<String, Terms> shards = new HashMap<>();
        Map<String, Seat> nodes = new HashMap<>();
        for (Fields shard : FORMAT.decode(text, PATH).objects("shards")) {
            String name = shard.string("name");
            shards.put(name, new Terms(shard.intValue("weight"),
                    shard.booleanValue("leaving") ? ShardState.LEAVING : ShardState.ACTIVE,
                    shard.has("sealed") && shard.booleanValue("sealed"), shard.booleanValue("emptied")));
            shard.map("nodes").forEach((node, installationId) -> nodes.put(node, new Seat(name, installationId)));
        }
        return new ShardRoster(shards, nodes);
    }
}
