package io.millrace.server.zkrecovery;

import io.millrace.catalog.ddl.CatalogSnapshot;
import io.millrace.catalog.ddl.CatalogStore;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ddl.DdlSeed;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.Macros;
import io.millrace.server.identity.ClusterMemory;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.zkrecovery.ClusterSuccessor;
import io.millrace.storage.zkrecovery.DiskSurvey.Seat;
import io.millrace.storage.zkrecovery.LogAdoption;
import io.millrace.storage.zkrecovery.ZkRecoveryFailpoints;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Step 8. Used by the thread {@code startup}, before connections are checked and before any table is opened. */
public record Adoption(Znodes znodes, PartStore store, ClusterMemory memory, CatalogStore catalogs, String node,
        Macros macros,
        Failpoints failpoints) {
    private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);

    /** The recoveries that lead from this disk's cluster id to the one in ZooKeeper; empty if there is nothing to adopt. */
    static List<ClusterSuccessor> due(Znodes znodes, ClusterMemory memory, String node, Supplier<Catalog> own) {
        return memory.clusterId()
                .or(() -> ofEarlierRelease(znodes, node, own))
                .flatMap(former -> Members.readClusterId(znodes)
                        .map(present -> ClusterSuccessor.between(znodes, former, present)))
                .orElse(List.of());
    }

    /** An earlier release stored no cluster id. If its node was left out of a recovery, the tree knows its name and its tables. */
    private static Optional<String> ofEarlierRelease(Znodes znodes, String node, Supplier<Catalog> own) {
        return ClusterSuccessor.firstId(znodes)
                .filter(_ -> KnownWriter.read(znodes, List.of(node)).stream().anyMatch(KnownWriter::isUnclaimed))
                .filter(_ -> DdlSeed.read(znodes)
                        .map(CatalogSnapshot::catalog)
                        .filter(next -> !Collections.disjoint(CatalogLogs.of(next).keySet(),
                                CatalogLogs.of(own.get()).keySet()))
                        .isPresent());
    }

    /**
     * Harmless to repeat.
     *
     * @return present if there was a tree to adopt: the warnings for the operator
     * @throws RetriableException ZooKeeper cannot be read now, or the disk is full
     */
    public Optional<List<String>> run() {
        List<ClusterSuccessor> steps = due(znodes, memory, node, () -> catalogs.load().orElse(Catalog.EMPTY));
        if (steps.isEmpty()) {
            return Optional.empty();
        }
        failpoints.reach(ZkRecoveryFailpoints.BEFORE_ADOPTION);
        // After the first recovery the disk has a prefix of the new history, so for the later ones it merely lags.
        List<String> warnings = steps.stream()
                .filter(step -> step.kind() != ClusterSuccessor.Kind.MOVED)
                .findFirst()
                .map(this::fit)
                .orElse(List.of());
        failpoints.reach(ZkRecoveryFailpoints.AFTER_ADOPTION);
        memory.adopt(steps.getLast().nextId(), ClusterSuccessor.formerIds(znodes));
        LOG.info("This node has adopted the rebuilt ZooKeeper, and belongs to cluster {} now",
                steps.getLast().nextId());
        return Optional.of(warnings);
    }

    private List<String> fit(ClusterSuccessor step) {
        Catalog own = catalogs.load().orElse(Catalog.EMPTY);
        Catalog next = CatalogSnapshot.catalog(DdlSeed.read(znodes)
                .orElseThrow(() -> new RetriableException("the rebuilt tree has no snapshot of the DDL log")));
        Map<UUID, TableEntry> nextLogs = CatalogLogs.of(next);
        LogAdoption logs = new LogAdoption(znodes, store, node, step);
        boolean isNotAhead = step.kind() == ClusterSuccessor.Kind.EMPTIED && own.ddlIndex() <= step.ddlIndex();
        List<String> warnings = new ArrayList<>();
        CatalogLogs.of(own).forEach((id, table) -> {
            Optional<TableEntry> kept = Optional.ofNullable(nextLogs.get(id));
            if (kept.isEmpty() && (isNotAhead || logs.wasRecovered(id))) { // so the table was dropped
                store.looseFiles().ifPresent(files -> new DetachedParts(files, id).deleteAll());
                Replicas.deleteClosed(store, id);
                return;
            }
            Optional<Seat> seat = kept.flatMap(entry -> CatalogLogs.seat(entry, macros));
            if (kept.isEmpty() && !table.kind().has(TableKind.Feature.OUTBOX)) {
                warn(warnings, "Node " + node + " had table " + table.name() + ", which the recovered cluster has not");
            }
            if (kept.isEmpty() || seat.isPresent()) {
                logs.adopt(new LogAdoption.Table(id, table.name().toString(), seat.map(Seat::path), columnIds(table)))
                        .forEach(note -> warn(warnings, note));
            }
        });
        logs.forgetOtherHistory(InstantSource.system().millis());
        catalogs.save(next);
        return warnings;
    }

    private static void warn(List<String> warnings, String text) {
        LOG.warn("{}", text);
        warnings.add(text);
    }

    private static Map<String, Integer> columnIds(TableEntry table) {
        return table.columns()
                .stream()
                .filter(CatalogColumn::isStored)
                .collect(Collectors.toMap(CatalogColumn::name, CatalogColumn::id));
    }
}
