package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.session.QueryService;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.Collection;
import java.util.UUID;
import java.util.function.Supplier;

/** What mirrors use of their node. Any thread. */
record MirrorNode(Supplier<Catalog> catalog, LiveTables tables, TableServices services, QueryService statements) {
    private static final Duration LEASE_WAIT = Duration.ofSeconds(2);

    ReplicaContext context() {
        return services.storage().context();
    }

    DefinerStatements asDefinerOf(TableEntry view) {
        return new DefinerStatements(statements, services.server().definers().of(view), view.database());
    }

    /** @throws RetriableException it is not open with this definition */
    KafkaEngine engineOf(TableEntry table) {
        if (tables.engine(table.uuid()).orElse(null) instanceof KafkaEngine kafka && kafka.entry().equals(table)) {
            return kafka;
        }
        throw new RetriableException("table " + table.name() + " is not open");
    }

    /** The offsets that a mirror has passed over unread, and when it last did. */
    record Gaps(long offsetCount, long lastMs) {}

    Gaps gapsOf(TableEntry queue) {
        Collection<LedgerState> ledgers = engineOf(queue).access().ledgers().values();
        return new Gaps(ledgers.stream().mapToLong(ledger -> ledger.counters().gap()).sum(),
                ledgers.stream()
                        .flatMap(ledger -> ledger.gaps().stream())
                        .mapToLong(Gap::recordedAtMs)
                        .max()
                        .orElse(0));
    }

    /** Does the work unless another node has the lease of the table. */
    void withLease(UUID table, Runnable work) {
        Leases leases = new Leases(context().znodes(), context().ephemerals());
        String name = "mirror-" + table;
        if (leases.holder(name).filter(holder -> !holder.equals(services.storage().nodeName())).isPresent()) {
            return; // each try for it would write a line to the log
        }
        try (Hold lease = leases.contend(name, services.storage().nodeName())) {
            var _ = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(50))
                    .await(Deadline.after(context().ticker(), LEASE_WAIT),
                            () -> lease.state() == HoldState.HELD || !lease.blockedBy().isEmpty(), () -> {});
            if (lease.state() == HoldState.HELD) {
                work.run();
            }
        }
    }
}
