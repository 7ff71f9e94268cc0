package io.millrace.pipelines.mirror;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.session.QueryService;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The services of this node that are needed to maintain mirrors, which are copies of source tables: the catalog, the open tables, locks in
 * ZooKeeper, and the running of statements. Thread-safe.
 */
public record MirrorNode(Supplier<Catalog> catalog, LiveTables tables, TableServices services,
        QueryService statements) {
    private static final Duration LEASE_WAIT = Duration.ofSeconds(2);
    private static final Duration CATALOG_WAIT = Duration.ofSeconds(30);

    public ReplicaContext context() {
        return services.storage().context();
    }

    /** Returns a catalog with all statements that were logged before. It waits a while for this node to apply them. */
    public Catalog awaitCatalog() {
        return Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(200))
                .call(Deadline.after(context().ticker(), CATALOG_WAIT), List.of(RetriableException.class),
                        currentCatalog()::require, (last, _) -> last);
    }

    public CurrentCatalog currentCatalog() {
        return services.storage().currentOf(catalog);
    }

    /** Whether all nodes can read {@link io.millrace.formats.debezium.SourceNotes}. */
    boolean takesNotes() {
        return new ClusterLevel(context().znodes()).behind().isEmpty();
    }

    DefinerStatements asDefinerOf(TableEntry view) {
        return new DefinerStatements(statements, services.server().definers().of(view), view.database());
    }

    /**
     * Returns the open engine of a Kafka table.
     *
     * @throws RetriableException if this node has not opened the table with exactly this definition yet
     */
    public KafkaEngine engineOf(TableEntry table) {
        if (tables.engine(table.uuid()).orElse(null) instanceof KafkaEngine kafka && kafka.entry().equals(table)) {
            return kafka;
        }
        throw new RetriableException("table " + table.name() + " is not open");
    }

    /**
     * The messages that a mirror has skipped without reading them, because of Kafka's retention or a seek.
     *
     * @param offsetCount how many offsets were skipped, in all topic partitions
     * @param lastMs the Unix time at which the latest gap was recorded; 0 if there is none
     */
    public record Gaps(long offsetCount, long lastMs) {}

    public Gaps gapsOf(TableEntry queue) {
        Collection<LedgerState> ledgers = engineOf(queue).access().ledgers().values();
        return new Gaps(ledgers.stream().mapToLong(ledger -> ledger.counters().gap()).sum(),
                ledgers.stream()
                        .flatMap(ledger -> ledger.gaps().stream())
                        .mapToLong(Gap::recordedAtMs)
                        .max()
                        .orElse(0));
    }

    /**
     * Runs {@code work} while this node holds the lease (a lock in ZooKeeper) of a mirror's Kafka table, so that only one node works on the
     * mirror at a time. If another node has the lease, or the lease is not granted within a short wait, nothing is run.
     *
     * @return whether it was run
     */
    boolean withLease(UUID table, Runnable work) {
        Leases leases = new Leases(context().znodes(), context().ephemerals());
        String name = "mirror-" + table;
        if (leases.holder(name).filter(holder -> !holder.equals(services.storage().nodeName())).isPresent()) {
            return false; // contending for a lease that is taken would write a line to the log each time
        }
        try (Hold lease = leases.contend(name, services.storage().nodeName())) {
            var _ = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(50))
                    .await(Deadline.after(context().ticker(), LEASE_WAIT),
                            () -> lease.state() == HoldState.HELD || !lease.blockedBy().isEmpty(), () -> {});
            if (lease.state() != HoldState.HELD) {
                return false;
            }
            work.run();
            return true;
        }
    }
}
