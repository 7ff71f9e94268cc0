package io.millrace.database.cut;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Shard;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The cluster at one instant. The files of its parts stay on their nodes until it is closed, or this node dies. For any thread.
 *
 * @param id         names it to {@link io.millrace.storage.cut.HeldCuts}
 * @param time       by ZooKeeper's clock
 * @param shards     in the order of their numbers, with the nodes that were live
 * @param placements of the wanted tables that have one
 * @param ledgers    of all Kafka tables of the catalog. They fit only the cut's tables. A topic partition that is not here had no ledger: no
 *                   message of it was committed, whatever offset its group may have in Kafka later
 * @param tables     each wanted table that has a replica, for each shard, also if it is empty; an outbox only where there is one
 * @param mayRepeat  the tables that may have rows of messages after these ledgers
 * @param notices    for the user: what the cut lacks
 * @param release    releases the files; idempotent
 */
public record Cut(String id, Instant time, Catalog catalog, List<Shard> shards, Map<UUID, Placement> placements,
        List<CutLedger> ledgers, List<CutTable> tables, Set<UUID> mayRepeat, List<String> notices,
        Runnable release) implements AutoCloseable {
    public Cut {
        shards = List.copyOf(shards);
        placements = Map.copyOf(placements);
        ledgers = List.copyOf(ledgers);
        tables = List.copyOf(tables);
        mayRepeat = Set.copyOf(mayRepeat);
        notices = List.copyOf(notices);
    }

    Cut noting(List<String> more) {
        return new Cut(id, time, catalog, shards, placements, ledgers, tables, mayRepeat,
                Stream.concat(notices.stream(), more.stream()).toList(), release);
    }

    @Override
    public void close() {
        release.run();
    }
}
