package io.millrace.storage.zkrecovery;

import io.millrace.coordination.table.TablePath;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.store.PartStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** Reads a node's {@link DiskReport} from its store. It needs neither ZooKeeper nor open tables. For any thread. */
public final class DiskSurvey {

    /** Where the node's replica of a table or an outbox belongs. Only the catalog and the macros determine that. */
    public record Seat(TablePath path, String replica) {}

    private DiskSurvey() {}

    /**
     * While tables change, the report is not of one instant: good for showing a plan, not for applying it.
     *
     * @param seats by the uuid that the store has the table under. Other tables are left out
     */
    public static DiskReport read(PartStore store, String node, String installationId, Map<UUID, Seat> seats) {
        Journal journal = new Journal(store);
        Map<UUID, Replicas.Stored> states = new TreeMap<>();
        seats.forEach((table, seat) -> states.put(table, Replicas.stored(store, table, seat.replica())));
        Journal.Records records = journal.records();
        Map<UUID, List<TailPiece>> tails = records.tails().stream().collect(Collectors.groupingBy(TailPiece::tableId));
        List<ReplicaReport> replicas = new ArrayList<>();
        states.forEach((table, state) -> {
            Seat seat = Objects.requireNonNull(seats.get(table));
            List<TailPiece> tail = tails.getOrDefault(table, List.of())
                    .stream()
                    .filter(piece -> piece.path().equals(seat.path()) && piece.toIndex() <= state.appliedIndex())
                    .sorted(Comparator.comparingLong(TailPiece::toIndex))
                    .toList();
            replicas.add(new ReplicaReport(table, seat.path(), seat.replica(), state.appliedIndex(), state.stateHash(),
                    state.publishedIndex(), store.records(table), tail));
        });
        return new DiskReport(node, installationId, replicas, records.intents(), journal.floor(), journal.znodeCopy());
    }
}
