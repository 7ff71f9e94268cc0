package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.FetchState;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code system.replication_queue}: the parts that this node lacks. Merges are not queued, so each entry is a GET_PART. */
final class ReplicationQueueTable {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfUnfilteredTables()
            .quoting("new_part_name last_exception postpone_reason");
    private static final String COLUMNS = """
                database String
                table String
                replica_name String
                type String
                new_part_name String
                source_replica String
                state String
                age_seconds UInt64
                num_tries UInt32
                last_exception String
                create_time DateTime
                rows UInt64
                is_damaged UInt8
                is_lost UInt8
                position UInt32
                node_name String
                required_quorum UInt32
                parts_to_merge Array(String)
                is_detach UInt8
                is_currently_executing UInt8
                last_exception_time DateTime
                last_attempt_time DateTime
                num_postponed UInt32
                postpone_reason String
                last_postpone_time DateTime
                merge_type String
                """;

    private ReplicationQueueTable() {}

    static RowTable of(NodeFacts node) {
        return new RowTable("replication_queue", SHOWN, COLUMNS, (sink, scan) -> {
            Map<PartId, Fetch> fetches = new HashMap<>();
            node.fetches().forEach(fetch -> fetches.put(fetch.part().partId(), fetch));
            node.forEachReplica((table, replica) -> addRows(table, replica, fetches, sink));
        });
    }

    /** Oldest first. */
    static List<PartRecord> missingParts(TableReplica replica) {
        return replica.storage()
                .partSet()
                .stream()
                .filter(part -> part.state() == PartState.KNOWN)
                .sorted(Comparator.comparingLong(PartRecord::changedAtMs).thenComparing(PartRecord::partId))
                .toList();
    }

    private static void addRows(TableEntry table, TableReplica replica, Map<PartId, Fetch> fetches, RowSink sink) {
        long nowNs = System.nanoTime();
        int position = 0;
        for (PartRecord part : missingParts(replica)) {
            Optional<Fetch> fetch = Optional.ofNullable(fetches.get(part.partId()));
            Fetch.Postponement recovery = fetch.map(Fetch::postponement).orElse(new Fetch.Postponement(0, "", 0));
            sink.row(table.database(), table.name().name(), replica.replica(), "GET_PART", part.fact().name(),
                    part.origin(), fetch.map(f -> f.state().name()).orElse("WAITING"),
                    fetch.map(f -> Math.max(0, (nowNs - f.queuedAtNs()) / 1_000_000_000)).orElse(0L),
                    fetch.map(Fetch::tries).orElse(0), fetch.map(Fetch::lastError).orElse(""),
                    Instant.ofEpochMilli(part.changedAtMs()), part.fact().rowCount(),
                    replica.storage().damaged().contains(part.partId()), fetch.map(Fetch::isLost).orElse(false),
                    position++, part.partId().toString(), 0, List.of(), false,
                    fetch.filter(f -> f.state() != FetchState.QUEUED).isPresent(),
                    Instant.ofEpochMilli(fetch.map(Fetch::failedAtMs).orElse(0L)),
                    Instant.ofEpochMilli(fetch.map(Fetch::triedAtMs).orElse(0L)), recovery.count(), recovery.reason(),
                    Instant.ofEpochMilli(recovery.atMs()), "");
        }
    }
}
