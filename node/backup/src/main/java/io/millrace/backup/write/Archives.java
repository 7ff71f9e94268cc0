package io.millrace.backup.write;

import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupReaders;
import io.millrace.backup.format.BackupSite;
import io.millrace.backup.operation.BackupSettings;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.database.cut.Cuts;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.mergetree.PartitionClause;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.cut.HeldCuts;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/** Writes, lists, verifies and deletes backups. One for each node; for any thread. Failures are {@link UserException}s. */
public final class Archives {
    private final ArchiveNode node;
    private final Cuts cuts;
    private final UncutState uncut;
    private final Macros macros;
    private final CopySource files;
    private final PlaceLocks locks;

    /** Begins to copy for other nodes. */
    public Archives(BackupReaders readers, Cuts cuts, HeldCuts held, TableServices services, NodeInfo self) {
        this(nodeOf(readers, services.storage(), self), cuts, held,
                new ZooKeeperState(services.storage().context(), services.kafka().ledgers()),
                services.storage().macros());
    }

    Archives(ArchiveNode node, Cuts cuts, HeldCuts held, UncutState uncut, Macros macros) {
        this.node = node;
        this.cuts = cuts;
        this.uncut = uncut;
        this.macros = macros;
        this.files = new CopySource(node, held);
        this.locks = new PlaceLocks(node);
        node.calls().serve(CopyService.NAME, new CopyService(node, files)::serve);
    }

    private static ArchiveNode nodeOf(BackupReaders readers, StorageServices storage, NodeInfo self) {
        return new ArchiveNode(self, readers, storage.calls(), storage.context().threads(), storage.ticker(),
                storage.context().failpoints(),
                storage.merging().merges()::isInsertingFast, BackupKey.ITERATIONS);
    }

    /**
     * Writes a backup, or resumes the one that is unfinished there.
     *
     * @param elements each name with its database
     */
    public BackupHead backup(List<BackupElement> elements, BackupPlace place, Optional<BackupPlace> base,
            BackupSettings settings,
            QueryContext context, BackupWatch watch) {
        return backup(new BackupRequest(elements, place, base, settings,
                context.settings().get(QuerySettings.MAX_BACKUP_BANDWIDTH),
                (table, partition) -> new PartitionClause(MergeTreeDefinition.of(table, macros), context)
                        .id(partition),
                context.principal()),
                watch);
    }

    BackupHead backup(BackupRequest order, BackupWatch watch) {
        try (BackupSite site = node.sites().open(order.place())) {
            requireFree(site);
            node.failpoints().reach(BackupFailpoints.BEFORE_LOCK);
            try (PlaceLocks.Held lock = locks.take(site, watch)) { // step 1
                node.failpoints().reach(BackupFailpoints.AFTER_LOCK);
                requireFree(site);
                return new BackupRun(node, files, order, site, lock, watch).run(cuts, uncut);
            }
        }
    }

    private static void requireFree(BackupSite site) {
        if (site.isTaken()) {
            throw BackupRun.taken(site.place());
        }
    }

    /** The backups at and below a place, by path. */
    public List<ListedBackup> list(BackupPlace folder) {
        return BackupListing.of(node.sites(), folder);
    }

    /**
     * Reads every byte that a RESTORE would, also in bases.
     *
     * @return the files that are damaged or missing; a manifest that is, is thrown
     */
    public List<BackupFault> verify(BackupPlace place, Optional<String> password, Optional<BackupPlace> base,
            BackupWatch watch) {
        try (BackupReader reader = node.readers().openAlone(place, password, base)) {
            return new BackupCheck(reader, files, node.threads(), watch).run();
        }
    }

    /**
     * Deletes a backup, also an unfinished one, but for the files that increments need. After a failure, call it again.
     *
     * @return false if the place has nothing of a backup
     */
    public boolean delete(BackupPlace place, BackupWatch watch) {
        try (BackupSite site = node.sites().open(place)) {
            if (site.ids().isEmpty() && !PlaceLocks.isLocked(site.store(), "") && site.head().isEmpty()) {
                return false;
            }
        }
        // Opened again, because an open .zip does not see that it was replaced before the lock was taken.
        try (BackupSite site = node.sites().open(place); PlaceLocks.Held lock = locks.take(site, watch)) {
            watch.phase("deleting files");
            node.failpoints().reach(BackupFailpoints.DROP_BEFORE_NOTE);
            new BackupRemoval(node, site, lock, watch).dropAll();
            return true;
        }
    }
}
