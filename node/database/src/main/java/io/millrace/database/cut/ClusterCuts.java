package io.millrace.database.cut;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.NotConnectedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Znode;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.storage.cut.CutAttempt;
import io.millrace.storage.cut.LogCut;
import io.millrace.storage.cut.NodeCuts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Takes cuts of the whole cluster, with this node as the coordinator. For any thread. */
public final class ClusterCuts implements Cuts {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final LiveTables live;
    private final TableServices services;
    private final StorageServices storage;
    private final CurrentCatalog catalogs;
    private final DiskCuts disk;

    public ClusterCuts(LiveTables live, TableServices services, CurrentCatalog catalogs, NodeCuts own) {
        this.disk = new DiskCuts(live, services, own);
        this.live = live;
        this.services = services;
        this.storage = services.storage();
        this.catalogs = catalogs;
    }

    @Override
    public Cut take(Function<Catalog, Set<UUID>> tables, Runnable checkCancelled) {
        return Retry.doubling(Duration.ofMillis(10), Duration.ofSeconds(1))
                .call(Deadline.after(storage.ticker(), TIMEOUT), List.of(RetriableException.class),
                        () -> attempt(tables, checkCancelled),
                        (last, _) -> new UserException(
                                last instanceof NotConnectedException ? ErrorCode.NO_ZOOKEEPER
                                        : ErrorCode.CANNOT_BACKUP_TABLE,
                                "Cannot get the tables of one instant; gave up after " + TIMEOUT.toSeconds() + " s: "
                                        + last.getMessage(),
                                last));
    }

    private Cut attempt(Function<Catalog, Set<UUID>> choice, Runnable checkCancelled) {
        checkCancelled.run();
        boolean isAlone = storage.rescue().isOn();
        Catalog catalog = (isAlone ? catalogs.applied().get() : catalogs.require()).withoutStaged();
        Set<UUID> chosen = choice.apply(catalog);
        List<TableEntry> tables = catalog.tables().filter(table -> chosen.contains(table.uuid())).toList();
        Cut cut = isAlone ? disk.take(catalog, tables) : ofCluster(catalog, tables, checkCancelled);
        return cut.noting(tables.stream()
                .filter(table -> table.kind() == TableKind.UNREADABLE)
                .map(table -> "The rows of " + table.name()
                        + " are not saved: this version does not understand its definition")
                .toList());
    }

    private Cut ofCluster(Catalog catalog, List<TableEntry> tables, Runnable checkCancelled) {
        services.kafka().ledgers().restores().finish(); // otherwise ledgers could be missing for restored rows
        Topology topology = storage.topologies().fresh();
        List<CutTarget> targets = tables.stream().flatMap(table -> CutTarget.of(table, topology).stream()).toList();
        requireNodes(targets);
        TableLedgers ledgers = TableLedgers.ofAll(live, services, catalog, topology.withEmptied().toList());
        CutAttempt attempt = new CutAttempt(storage.context(), storage.calls(), checkCancelled);
        try {
            attempt.arm(targets.stream().map(CutTarget::log).toList());
            Znode marker = attempt.mark(ledgers::list, List.of(storage.orders()
                    .settled(Set.copyOf(topology.names()))
                    .orElseThrow(() -> new RetriableException(
                            "some shards have yet to run a statement ON CLUSTER; see system.distributed_ddl_queue"))));
            requireUnchanged(catalog, topology);
            Map<UUID, Placement> placements = placementsAt(marker, tables);
            attempt.collect();
            List<String> notices = new ArrayList<>(ledgers.notices());
            List<CutTable> rows = rowsOf(targets, attempt, notices);
            return new Cut(attempt.id(), Instant.ofEpochMilli(marker.writtenAtMs()), catalog, topology.shards(),
                    placements,
                    ledgers.assign(attempt.ledgers()), rows, ledgers.lackingLedgers(catalog, tables), notices,
                    attempt::close);
        } catch (RuntimeException | Error e) {
            attempt.close();
            throw e;
        }
    }

    private void requireNodes(List<CutTarget> targets) {
        for (CutTarget target : targets) {
            if (target.log().nodes().isEmpty() && (!target.isOutbox() || isLogged(target))) {
                throw new UserException(ErrorCode.ALL_CONNECTION_TRIES_FAILED,
                        "Cannot back up " + target.log().name() + ": no node of that shard is running");
            }
        }
    }

    private boolean isLogged(CutTarget outbox) {
        return storage.context().znodes().exists(TablePath.of(outbox.log().table(), outbox.shard()).log());
    }

    private void requireUnchanged(Catalog catalog, Topology topology) {
        if (catalogs.require().ddlIndex() != catalog.ddlIndex()) {
            throw new RetriableException("definitions keep changing");
        }
        if (!storage.topologies().fresh().names().equals(topology.names())) {
            throw new RetriableException("a shard has come or gone");
        }
    }

    private Map<UUID, Placement> placementsAt(Znode marker, List<TableEntry> tables) {
        List<String> paths = tables.stream().map(table -> Placements.path(table.uuid())).toList();
        List<Optional<Znode>> found = paths.isEmpty() ? List.of() : storage.context().znodes().readAll(paths);
        Map<UUID, Placement> placements = new HashMap<>();
        for (int i = 0; i < paths.size(); i++) {
            Znode znode = found.get(i).orElse(null);
            if (znode != null) {
                if (znode.writtenTxn() > marker.writtenTxn()) {
                    throw new RetriableException("rows of " + tables.get(i).name() + " keep moving between shards");
                }
                // A freeze and a trial belong to a rebalance, which no copy of the table takes part in.
                Placement placement = Placement.decode(znode.text(), paths.get(i)).thawed();
                placements.put(tables.get(i).uuid(), placement.withEnforced(placement.isEnforced()));
            }
        }
        return placements;
    }

    private List<CutTable> rowsOf(List<CutTarget> targets, CutAttempt attempt, List<String> notices) {
        List<CutTable> rows = new ArrayList<>();
        for (CutTarget target : targets) {
            LogCut cut = attempt.cutOf(target.log());
            boolean mayLackLog = target.isOutbox() && !cut.isCaptured();
            if (mayLackLog && !isLogged(target)) {
                continue;
            }
            if (mayLackLog && target.table().isDetached()) {
                notices.add("Messages that wait in " + target.log().name()
                        + " are not saved, because the table is detached");
                continue;
            }
            rows.add(target.with(cut.parts(), cut.mutations()));
            cut.disagreement().ifPresent(notices::add);
        }
        return rows;
    }
}
