package io.millrace.clustertests.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Which reads have shown which rows. Immutable. */
final class Sightings {
    /** By table and id, in the order in which the reads have ended. */
    private final Map<String, Map<Long, List<Read>>> reads = new HashMap<>();

    Sightings(List<Read> all) {
        all.stream()
                .sorted(Comparator.comparingLong(Read::endNs))
                .forEach(read -> read.rows().forEach((table, rows) -> {
                    Map<Long, List<Read>> ofTable = reads.computeIfAbsent(table, _ -> new HashMap<>());
                    rows.forEach(row -> ofTable.computeIfAbsent(row.id(), _ -> new ArrayList<>()).add(read));
                }));
    }

    Set<String> tables() {
        return reads.keySet();
    }

    /** When the first read that had the row ended, or {@link Call#NEVER}. */
    long firstNs(String table, long id) {
        return of(table, id).findFirst().map(Read::endNs).orElse(Call.NEVER);
    }

    /** The reads of a node's own table that had the row. They tell its shard. */
    Stream<Read> inOwnShard(String table, long id) {
        return of(table, id).filter(read -> read.scope() == Read.Scope.OWN_SHARD);
    }

    private Stream<Read> of(String table, long id) {
        return reads.getOrDefault(table, Map.of()).getOrDefault(id, List.of()).stream();
    }
}
