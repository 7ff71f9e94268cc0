package io.millrace.server.identity;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.table.Tables;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.detached.PartLabel;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the rows of a shard that returns after a REBUILD in which it had no part. Release 0.4 ran such jobs. The node is about to apply the
 * swap and to drop the former table, so its parts become detached parts of the table that has taken its place. For any thread.
 */
public record MissedRebuilds(PartStore store) {
    private static final Logger LOG = LoggerFactory.getLogger(MissedRebuilds.class);
    /** Has a key for each table that has got such parts, which is its UUID. */
    private static final String SPACE = "missed-rebuilds";
    private static final String WARNING = "Table {} was rebuilt while this node's shard was away, and lacks that shard's rows. They are"
            + " in system.detached_parts on this node. To add them, create a table with the former definition, which the node has"
            + " logged. Move the parts' folders to that table's folder in store/detached, attach them, and copy the rows with INSERT";

    /**
     * Call it before any table is opened. Harmless to repeat.
     *
     * @throws RetriableException ZooKeeper cannot be read now
     */
    void keepRows(Catalog onDisk, LoggedCatalog log, Tables logs, ShardPaths paths) {
        // By the UUID that a table has now, the table of this disk whose place it has taken.
        Map<UUID, TableEntry> formers = new HashMap<>();
        Set<List<UUID>> seen = new HashSet<>();
        swapsIn(onDisk).forEach(swapped -> seen.add(List.of(swapped.table().uuid(), swapped.of())));
        log.successorsOf(onDisk).forEach(catalog -> {
            for (ShadowJob.Shadow swapped : swapsIn(catalog)) {
                UUID outgoing = swapped.table().uuid();
                boolean isRollback = seen.contains(List.of(swapped.of(), outgoing));
                if (seen.add(List.of(outgoing, swapped.of()))) {
                    Optional.ofNullable(formers.remove(outgoing))
                            .or(() -> onDisk.byUuid(outgoing)
                                    .filter(table -> !isRollback && hadNoPart(table, catalog.ddlIndex(), logs, paths)))
                            .ifPresent(former -> formers.put(swapped.of(), former));
                }
            }
        });
        formers.forEach((present, former) -> {
            if (!present.equals(former.uuid())) { // otherwise the rebuild was rolled back
                detach(former, present);
            }
        });
    }

    /** Returns the former tables of rebuilds, each with the UUID of the table that has its place. */
    private static List<ShadowJob.Shadow> swapsIn(Catalog catalog) {
        return catalog.jobs().stream().filter(ShadowJob::isSwapped).flatMap(job -> job.shadows().stream()).toList();
    }

    /** A swap writes its index of the DDL log into the former table's log in each shard that takes part. */
    private static boolean hadNoPart(TableEntry table, long swapIndex, Tables logs, ShardPaths paths) {
        return paths.own(table)
                .flatMap(path -> logs.head(path, table.uuid().toString()))
                .filter(head -> head.value().jobs().viewsSince() < swapIndex)
                .isPresent();
    }

    private void detach(TableEntry former, UUID present) {
        DetachedParts detached = new DetachedParts(store.looseFiles().orElseThrow(), present);
        Map<String, Integer> columns = former.columns()
                .stream()
                .filter(CatalogColumn::isStored)
                .collect(Collectors.toMap(CatalogColumn::name, CatalogColumn::id));
        LOG.warn(
                "Table {} was rebuilt while this shard was away, so its parts are detached. Its former definition is: {}",
                former.name(), SqlText.format(former.create()));
        for (PartRecord part : store.records(former.uuid())) {
            PartLabel label = new PartLabel(former.uuid() + "/away", part.partId(), part.fact().fileChecksum(),
                    columns);
            if (part.state().hasBytes()) {
                store.space(SPACE).put(present.toString(), new byte[0]);
                keep(part, label, detached);
            }
        }
    }

    private void keep(PartRecord part, PartLabel label, DetachedParts detached) {
        if (part.fact().isCold()) {
            detached.keepCold(part.fact(), label);
            return;
        }
        // A file that cannot be opened is in quarantine by now.
        store.retain(part.partId()).or(() -> store.openPart(part)).ifPresent(stored -> {
            try {
                // The rows of a prepared part may never have been committed.
                var _ = detached.keep(List.of(new PartFolder.Source(part.fact().at(0).name(), stored, label)),
                        part.state() == PartState.PREPARED);
            } finally {
                stored.release();
            }
        });
    }

    /** Returns a warning for each table that still has such parts, and forgets the others. */
    public List<ShardWarning> warnings(Catalog catalog) {
        List<ShardWarning> warnings = new ArrayList<>();
        for (String key : store.space(SPACE).scan("").keySet()) {
            UUID id = UUID.fromString(key);
            DetachedParts detached = new DetachedParts(store.looseFiles().orElseThrow(), id);
            if (detached.list().isEmpty() && detached.keptCold().isEmpty()) {
                store.space(SPACE).delete(key);
            } else {
                catalog.byUuid(id)
                        .ifPresent(table -> warnings.add(ShardWarning.of(WARNING, table.name())));
            }
        }
        return warnings;
    }
}
