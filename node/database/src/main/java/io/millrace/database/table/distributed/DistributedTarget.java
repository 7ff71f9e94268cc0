package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Topology;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A Distributed table of one catalog, as writers need it. It is lazy, so a one-shard cluster pays nothing. Any thread. */
public final class DistributedTarget {
    private final Catalog catalog;
    private final TableEntry entry;
    private final Supplier<QueryContext> contexts;
    private final TableEntry table;
    private final Map<String, Optional<ShardingKey>> otherKeys = new ConcurrentHashMap<>();
    private volatile @Nullable Behind behind;
    /** The one shard that has rows of the keyed tables, in that topology. */
    private volatile Map.@Nullable Entry<Topology, String> home;

    /** @param sharded the tables that the rows reach, and of which each shard has its own rows */
    private record Behind(Optional<ShardingKey> key, List<TableEntry> sharded) {}

    public DistributedTarget(Catalog catalog, TableEntry entry, Supplier<QueryContext> contexts) {
        this.catalog = catalog;
        this.entry = entry;
        this.contexts = contexts;
        this.table = ShardingKey.tableBehind(catalog, entry).orElse(entry);
    }

    Catalog catalog() {
        return catalog;
    }

    QualifiedName name() {
        return entry.name();
    }

    /** See {@link ShardingKey#tableBehind}. */
    TableEntry table() {
        return table;
    }

    private Behind behind() {
        Behind known = behind;
        if (known == null) {
            known = new Behind(ShardingKey.of(catalog, entry, contexts),
                    table.kind() == TableKind.KAFKA ? List.of() // a Kafka table's views see what is consumed
                            : new KeyedTables(catalog).reachedFrom(table)
                                    .stream()
                                    .filter(ShardPaths::isSharded)
                                    .toList());
            behind = known;
        }
        return known;
    }

    Optional<ShardingKey> key() {
        return behind().key();
    }

    boolean reachesShards() {
        return !behind().sharded().isEmpty();
    }

    /** One of the tables that need all rows of a key in one shard. */
    Optional<TableEntry> keyed() {
        return behind().sharded().stream().filter(KeyedTables::isKeyed).findFirst();
    }

    /** The key of the table's placement; empty if these rows do not tell it. */
    Optional<ShardingKey> keyOf(Placement placement) {
        return otherKeys.computeIfAbsent(placement.key(), text -> {
            try {
                return Optional.of(ShardingKey.parse(text, entry, table, contexts))
                        .filter(ShardingKey::isDeterministic);
            } catch (UserException e) {
                return Optional.empty(); // a column of the key is gone, which the caller reports
            }
        });
    }

    Optional<String> homeIn(Topology topology) {
        return Optional.ofNullable(home).filter(known -> known.getKey().equals(topology)).map(Map.Entry::getValue);
    }

    void noteHome(Topology topology, String shard) {
        home = Map.entry(topology, shard);
    }
}
