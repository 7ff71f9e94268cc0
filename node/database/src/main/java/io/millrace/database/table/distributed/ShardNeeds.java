package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the views of a Kafka table need of the node's own shard. Tables that every shard holds whole do not count.
 *
 * @param keyed     the keyed tables that they write
 * @param read      the tables that they read besides their source
 * @param writesOwn whether they write any table or outbox of the shard
 */
public record ShardNeeds(List<TableEntry> keyed, List<TableEntry> read, boolean writesOwn) {
    public static ShardNeeds of(TableEntry kafka, KeyedTables catalog) {
        Predicate<TableEntry> isOfShard = table -> !ShardPaths.isOneLog(table);
        return new ShardNeeds(catalog.keyedFrom(kafka).stream().filter(isOfShard).toList(),
                catalog.readFrom(kafka).stream().filter(isOfShard).toList(),
                catalog.fillsOutbox(kafka) || catalog.reachedFrom(kafka)
                        .stream()
                        .filter(table -> table.kind().has(TableKind.Feature.REPLICA))
                        .anyMatch(isOfShard));
    }

    /** A table for which topic partitions must stay with their shard. */
    public Optional<TableEntry> pinnedBy() {
        return Stream.concat(keyed.stream(), read.stream()).findFirst();
    }
}
