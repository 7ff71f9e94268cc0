package io.millrace.backup.plan;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.distributed.ShardPaths;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the live nodes have reported about their disks, and of the tables that a RESTORE would touch. */
public record PresentRows(List<OfNode> nodes) {
    public PresentRows {
        nodes = List.copyOf(nodes);
    }

    /**
     * @param tables by table partition; all under one key unless partitions were asked for
     * @param problems why a table cannot be counted, or a Kafka table cannot be dropped
     */
    public record OfNode(String node, String shard, long freeBytes, Map<UUID, Map<String, RowAmount>> tables,
            Map<UUID, String> problems) {
        public OfNode {
            tables = Map.copyOf(tables);
            problems = Map.copyOf(problems);
        }
    }

    /** As if every disk had room. */
    public PresentRows withRoom() {
        return new PresentRows(nodes.stream()
                .map(each -> new OfNode(each.node(), each.shard(), Long.MAX_VALUE, each.tables(), each.problems()))
                .toList());
    }

    public Optional<String> problem(TableEntry table) {
        return nodes.stream()
                .filter(node -> node.problems().containsKey(table.uuid()))
                .map(node -> node.problems().get(table.uuid()) + " (on node " + node.node() + ")")
                .findFirst();
    }

    /** The same, but only of the shards in which no node has counted the table. */
    Optional<String> uncounted(TableEntry table) {
        Set<String> counted = nodes.stream()
                .filter(node -> node.tables().containsKey(table.uuid()))
                .map(OfNode::shard)
                .collect(Collectors.toSet());
        return new PresentRows(nodes.stream().filter(node -> !counted.contains(node.shard())).toList()).problem(table);
    }

    /** For each shard, the most that a replica has in these table partitions. */
    Map<String, RowAmount> byShard(TableEntry table, Predicate<String> isCounted) {
        Map<String, RowAmount> shards = new TreeMap<>();
        for (OfNode node : nodes) {
            RowAmount amount = node.tables()
                    .getOrDefault(table.uuid(), Map.of())
                    .entrySet()
                    .stream()
                    .filter(partition -> isCounted.test(partition.getKey()))
                    .map(Map.Entry::getValue)
                    .reduce(RowAmount.NONE, RowAmount::plus);
            shards.merge(ShardPaths.isSharded(table) ? node.shard() : "", amount,
                    (one, other) -> one.rowCount() >= other.rowCount() ? one : other);
        }
        return shards;
    }

    public RowAmount total(TableEntry table, Predicate<String> isCounted) {
        return byShard(table, isCounted).values().stream().reduce(RowAmount.NONE, RowAmount::plus);
    }
}
