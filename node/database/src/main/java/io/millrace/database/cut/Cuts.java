package io.millrace.database.cut;

import io.millrace.catalog.definition.Catalog;
import io.millrace.values.error.UserException;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Takes cuts. For any thread; several may be taken and held at once. */
public interface Cuts {
    /**
     * Nothing pauses meanwhile. In rescue mode it has what this node's disk has, as the only node of the only shard.
     *
     * @param tables         chooses the wanted tables by their UUIDs, and is asked again if the catalog changes meanwhile. A Kafka table
     *                       stands for its outbox; other tables without a replica add nothing
     * @param checkCancelled called often; it throws to end the attempt
     * @throws UserException a shard is down, no live replica has a part, a table is detached, or the cluster keeps changing. It names them
     */
    Cut take(Function<Catalog, Set<UUID>> tables, Runnable checkCancelled);
}
