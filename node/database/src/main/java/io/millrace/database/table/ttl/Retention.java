package io.millrace.database.table.ttl;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.TableRetention;
import io.millrace.database.table.mergetree.AddedColumns;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.tier.StoragePolicies;
import io.millrace.storage.tier.Tiers;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables with a TTL on this node, and the thread {@code ttl} that looks for expired rows. Cold parts are left to the thread
 * {@code ttl-cold}, so that a slow object store keeps no expired row on the local disk. Any thread.
 */
public final class Retention implements TableRetention, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final ReplicaContext context;
    private final Merges merges;
    private final CurrentCatalog catalog;
    private final Tiers tiers;
    private final Map<UUID, ExpiringTable> tables = new ConcurrentHashMap<>();
    private final Set<UUID> stopped = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;
    private final List<Loop> loops = new CopyOnWriteArrayList<>();
    private final Set<Allowance> rounds = ConcurrentHashMap.newKeySet();

    /** Of a node without storage policies. */
    public Retention(ReplicaContext context, Merges merges, CurrentCatalog catalog) {
        this(context, merges, catalog, new Tiers(context, merges, StoragePolicies.NONE, Meters.NONE));
    }

    /** @param context its clock decides what is expired */
    public Retention(ReplicaContext context, Merges merges, CurrentCatalog catalog, Tiers tiers) {
        this.tiers = tiers;
        this.context = context;
        this.merges = merges;
        this.catalog = catalog;
    }

    @Override
    public Supplier<MergeRecipe> open(TableEntry entry, TableReplica replica, MergeRecipe plain,
            Macros macros, Supplier<QueryContext> contexts) {
        if (!TtlClauses.of(entry).isEmpty()) {
            try {
                TableTtl ttl = new TableTtl(entry, MergeTreeDefinition.of(entry, macros),
                        contexts);
                ExpiringTable table = new ExpiringTable(this, entry, ttl, plain,
                        new AddedColumns(entry, plain.layout(), contexts), replica.storage().index());
                tables.put(entry.uuid(), table);
                return table::recipe;
            } catch (UserException e) {
                // An early release stored the TTL of an added column unchecked.
                LOG.warn("Table {} runs without its TTL: {}", entry.name(), e.describe());
            }
        }
        tables.remove(entry.uuid());
        return () -> plain;
    }

    @Override
    public void place(TableEntry entry, TableReplica replica, Supplier<QueryContext> contexts) {
        try {
            tiers.follow(replica,
                    MoveTimes.rulesOf(new StorageNames(entry, tiers.policies()), replica.storage().layout(),
                            replica.storage().index(), contexts));
        } catch (UserException e) {
            // An early release stored a TTL unchecked.
            LOG.warn("The parts of table {} are not moved: {}", entry.name(), e.describe());
            tiers.follow(replica, Optional.empty());
        }
    }

    @Override
    public Tiers tiers() {
        return tiers;
    }

    @Override
    public void forget(UUID table) {
        tiers.forget(table);
        tables.remove(table);
        stopped.remove(table);
    }

    /** While it is stopped, this node applies the table's TTL only in {@link #materialize}. */
    public void setStopped(UUID table, boolean isStopped) {
        if (isStopped) {
            stopped.add(table);
        } else {
            stopped.remove(table);
        }
    }

    /**
     * Applies the TTL to all that was inserted before the call, on the caller's thread. Throws as {@link TableMerges} does.
     *
     * @param partition empty for all
     * @param maxWait  the timeout of each wait for ZooKeeper, running merges and missing parts
     */
    public void materialize(TableEntry entry, Optional<String> partition, Duration maxWait, Allowance allowance) {
        ExpiringTable table = tables.get(entry.uuid());
        Optional<TableMerges> open = merges.find(entry.uuid());
        if (table == null || open.isEmpty()) {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "Cannot MATERIALIZE TTL: table " + entry.name() + " has no valid TTL");
        }
        table.materialize(open.get(), partition, maxWait, allowance);
    }

    public CurrentCatalog catalog() {
        return catalog;
    }

    boolean isStopped(UUID table) {
        return isClosed || stopped.contains(table);
    }

    long nowSeconds() {
        return context.links().clock().instant().getEpochSecond();
    }

    Deadline deadline(Duration timeout) {
        return Deadline.after(context.ticker(), timeout);
    }

    /** Starts the threads. */
    public void start() {
        start("ttl", false);
        if (!tiers.policies().coldDisks().isEmpty()) {
            start("ttl-cold", true);
        }
    }

    private void start(String name, boolean isCold) {
        loops.add(context.loops()
                .create(LoopSpec.of(name, "applying TTL", OnFailure.STOP_NODE, INTERVAL), _ -> doWork(isCold))
                .start());
    }

    /** One round of a thread. */
    void doWork(boolean isCold) {
        tables.forEach((id, table) -> merges.find(id).ifPresent(open -> {
            Allowance allowance = merges.newAllowance();
            rounds.add(allowance);
            try (allowance) {
                table.expireDue(open, isCold, allowance);
            } finally {
                rounds.remove(allowance);
            }
        }));
    }

    @Override
    public void close() {
        isClosed = true;
        loops.forEach(Loop::signalStop);
        rounds.forEach(Allowance::cancel);
        for (Loop loop : loops) {
            if (!loop.stop(STOP_TIMEOUT)) {
                LOG.info("A TTL merge still waits for another server; it will end in the background");
            }
        }
    }
}
