package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.system.ShardWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What can still go wrong on several shards although topic partitions stay with their shard. Pure. */
public final class ShardWarnings {
    private static final String SEVERAL_SOURCES = "Table {} is fed from the Kafka tables {}, whose topic partitions may be in"
            + " different shards. Rows of one key from different topics then do not replace or cancel each other."
            + " Write through a Distributed table";
    private static final String READS_OWN = "The views of Kafka table {} read table {}, of which each shard has only its own rows."
            + " Topic partitions without messages may go to a shard that has none. Read a Distributed table instead";

    private ShardWarnings() {}

    public static List<ShardWarning> of(Catalog catalog, Topology topology) {
        if (topology.shards().size() < 2) {
            return List.of();
        }
        KeyedTables tables = new KeyedTables(catalog);
        List<ShardWarning> warnings = new ArrayList<>();
        Map<String, List<String>> sources = new TreeMap<>();
        for (TableEntry kafka : catalog.tables()
                .filter(each -> each.kind() == TableKind.KAFKA && !each.isDetached())
                .toList()) {
            ShardNeeds needs = ShardNeeds.of(kafka, tables);
            needs.read().forEach(read -> warnings.add(ShardWarning.of(READS_OWN, kafka.name(), read.name())));
            for (TableEntry keyed : needs.keyed()) {
                sources.computeIfAbsent(keyed.name().toString(), _ -> new ArrayList<>()).add(kafka.name().toString());
            }
        }
        sources.forEach((keyed, kafkas) -> {
            if (kafkas.size() > 1) {
                warnings.add(ShardWarning.of(SEVERAL_SOURCES, keyed, kafkas));
            }
        });
        return warnings;
    }
}
