package io.millrace.database.gauge;

import static java.util.stream.Collectors.groupingBy;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.system.NodeFacts;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.FetchState;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Gauges of the parts that the replicated tables have on this node, and of those that they lack. Any thread. */
public final class TableGauges {
    private final NodeFacts node;
    private final Ticker ticker;

    private record Replicated(TableEntry entry, TableReplica replica) {}

    private TableGauges(NodeFacts node, Ticker ticker) {
        this.node = node;
        this.ticker = ticker;
    }

    /** Registers the gauges in {@code meters}, for as long as the node runs. */
    public static void showIn(Meters meters, NodeFacts node, Ticker ticker) {
        TableGauges gauges = new TableGauges(node, ticker);
        gauges.sizes(meters);
        gauges.missing(meters);
    }

    private void sizes(Meters meters) {
        ToLongFunction<VisiblePart> rows = part -> part.fact().rowCount();
        ToLongFunction<VisiblePart> bytes = part -> part.fact().sizeBytes();
        meters.gauges("millrace_table_parts", "Active parts on this node.", ofTables(t -> sum(t, _ -> 1)));
        meters.gauges("millrace_table_rows", "Rows in active parts on this node.", ofTables(t -> sum(t, rows)));
        meters.gauges("millrace_table_bytes", "Bytes of active parts on this node's own disk.",
                ofTables(t -> sum(t, part -> part.fact().isCold() ? 0 : part.fact().sizeBytes())));
        meters.gauges("millrace_table_cold_bytes", "Bytes of active parts on cold disks, which all replicas share.",
                ofTables(t -> sum(t, part -> part.fact().isCold() ? part.fact().sizeBytes() : 0)));
        meters.gauge("ClickHouseMetrics_PartsActive", "Active parts on this node, in all tables.",
                () -> tables().mapToDouble(t -> sum(t, _ -> 1)).sum());
        meters.gauge("ClickHouseAsyncMetrics_TotalPartsOfMergeTreeTables",
                "Active parts on this node, in all tables.",
                () -> tables().mapToDouble(t -> sum(t, _ -> 1)).sum());
        meters.gauge("ClickHouseAsyncMetrics_TotalRowsOfMergeTreeTables",
                "Rows in active parts on this node, in all tables.",
                () -> tables().mapToDouble(t -> sum(t, rows)).sum());
        meters.gauge("ClickHouseAsyncMetrics_TotalBytesOfMergeTreeTables",
                "Bytes of active parts on this node, in all tables.",
                () -> tables().mapToDouble(t -> sum(t, bytes)).sum());
        meters.gauge("ClickHouseAsyncMetrics_NumberOfDatabases", "Databases.", () -> node.catalog().databases().size());
        meters.gauge("ClickHouseAsyncMetrics_NumberOfTables", "Tables and views.",
                () -> node.catalog().tables().count());
    }

    private void missing(Meters meters) {
        meters.gauges("millrace_replication_queue_parts", "Parts waiting to be fetched.",
                ofTables(t -> t.replica().view().queueSize()));
        meters.gauges("millrace_replication_delay_seconds",
                "Age of the oldest part waiting to be fetched; 0 when there is none.",
                ofFetches(fetches -> fetches.stream().mapToDouble(this::ageSeconds).max().orElse(0)));
        meters.gauges("millrace_lost_parts",
                "Parts with no valid copy on any node. Query results do not include their rows.",
                ofFetches(fetches -> fetches.stream().filter(Fetch::isLost).count()));
        meters.gauge("ClickHouseMetrics_ReplicatedFetch", "Parts that are being fetched now.",
                () -> node.fetches().stream().filter(fetch -> fetch.state() == FetchState.FETCHING).count());
        meters.gauge("ClickHouseMetrics_ReadonlyReplica", "Tables that currently reject inserts.",
                () -> tables().filter(t -> !t.replica().view().reason().isEmpty()).count());
        meters.gauge("ClickHouseAsyncMetrics_ReplicasMaxQueueSize", "Size of the largest fetch queue of any table.",
                () -> tables().mapToInt(t -> t.replica().view().queueSize()).max().orElse(0));
        meters.gauge("ClickHouseAsyncMetrics_ReplicasSumQueueSize",
                "Parts waiting to be fetched, in all tables.",
                () -> tables().mapToInt(t -> t.replica().view().queueSize()).sum());
        meters.gauge("ClickHouseAsyncMetrics_ReplicasMaxAbsoluteDelay",
                "Age in seconds of the oldest part waiting to be fetched.",
                () -> node.fetches().stream().mapToDouble(this::ageSeconds).max().orElse(0));
    }

    private Meters.Series ofTables(ToDoubleFunction<Replicated> question) {
        return to -> tables().forEach(table -> to.value(question.applyAsDouble(table), "database",
                table.entry().database(), "table", table.entry().name().name()));
    }

    /** The fetches of each table. All are read in one pass, as there may be many tables and many fetches. */
    private Meters.Series ofFetches(ToDoubleFunction<List<Fetch>> question) {
        return to -> {
            Map<TableReplica, List<Fetch>> fetches = node.fetches().stream().collect(groupingBy(Fetch::table));
            ofTables(t -> question.applyAsDouble(fetches.getOrDefault(t.replica(), List.of()))).tell(to);
        };
    }

    private Stream<Replicated> tables() {
        return node.catalog().tables().flatMap(entry -> {
            Optional<TableReplica> replica = entry.isDetached() ? Optional.empty() : node.replica(entry.uuid());
            return replica.map(found -> new Replicated(entry, found)).stream();
        });
    }

    /** {@link Double#NaN} for a table that is just being dropped, and when the node is stopping. */
    private static double sum(Replicated table, ToLongFunction<VisiblePart> of) {
        try (PartSnapshot snapshot = table.replica().storage().snapshot()) {
            List<VisiblePart> parts = snapshot.parts();
            return (double) parts.stream().mapToLong(of).sum();
        } catch (RetriableException closed) {
            return Double.NaN;
        }
    }

    private double ageSeconds(Fetch fetch) {
        return Math.max(0, ticker.nanoTime() - fetch.queuedAtNs()) / 1e9;
    }
}
