package io.millrace.server.identity;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.storage.journal.RollbackDetector;
import io.millrace.storage.replica.TableReplica;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether ZooKeeper is the one that this node's disk was written by, and not older: step 1 of {@code coordination.zkrecovery}. Runs on
 * whichever thread first uses a new connection.
 */
public final class ClusterCheck implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCheck.class);

    private final Znodes znodes;
    private final WriterFence fence;
    private final DdlLog log;
    private final ClusterMemory memory;
    private final RollbackDetector witness;
    private final Macros macros;
    private final String zooKeeper;
    private volatile @Nullable String joinedId;
    private volatile Supplier<Catalog> catalog;
    private volatile Supplier<Collection<TableReplica>> replicas = List::of;

    /** @param zooKeeper its servers and root, for messages */
    public ClusterCheck(Znodes znodes, WriterFence fence, ClusterMemory memory, RollbackDetector witness,
            Catalog onDisk,
            Macros macros,
            String zooKeeper) {
        this.znodes = znodes;
        this.fence = fence;
        this.log = new DdlLog(znodes, fence);
        this.memory = memory;
        this.witness = witness;
        this.catalog = () -> onDisk;
        this.macros = macros;
        this.zooKeeper = zooKeeper;
    }

    /** Returns the id of the cluster, which is created if there is none. From now on no other id is accepted. */
    public String join(Members members) {
        String clusterId = members.clusterId(UUID.randomUUID().toString());
        // The tree may have been claimed by a recovery since the connection was checked.
        fence.rescue().enterIfFound(znodes, this::difference);
        joinedId = clusterId;
        memory.remember(clusterId);
        long index = catalog.get().ddlIndex();
        if (index != DdlLog.START) {
            log.tokenAt(index).ifPresent(token -> memory.remember(new ClusterMemory.KnownStatement(index, token)));
        }
        return clusterId;
    }

    /** Call it before a statement is applied or a replica is opened. */
    public void follow(Supplier<Catalog> applied, Supplier<Collection<TableReplica>> open) {
        catalog = applied;
        replicas = open;
    }

    /** Whether the text is the uuid of one of this node's tables. Any thread. */
    public boolean hasTable(String uuid) {
        return catalog.get().tables().anyMatch(table -> table.uuid().toString().equals(uuid));
    }

    @Override
    public void run() {
        fence.rescue().enterIfFound(znodes, this::difference);
        replicas.get().forEach(ClusterCheck::compare);
        judgeTables();
        fence.rescue().enterIfFound(znodes, fence::difference);
        try {
            fence.rescue().enterIfFound(znodes, witness::difference);
        } catch (CorruptionException e) {
            LOG.warn("The ledgers cannot be compared with this node's disk: {}", e.getMessage());
        }
    }

    /**
     * Enters rescue mode if a table has found another log in place of its own. While statements are left to apply, that may be the log of
     * a table that was dropped and created again; until they are applied, the table takes no rows.
     */
    public void judgeTables() {
        fence.rescue()
                .enterIfFound(znodes, () -> replicas.get()
                        .stream()
                        .flatMap(replica -> replica.standing().foreignLog().stream())
                        .findFirst()
                        .filter(_ -> log.lastIndex().orElse(DdlLog.START) <= catalog.get().ddlIndex()));
    }

    private Optional<String> difference() {
        Catalog applied = catalog.get();
        return ofRoot().or(() -> ofIdentity(applied)).or(() -> ofStatements(applied.ddlIndex()));
    }

    private Optional<String> ofRoot() {
        return ClusterRoot.read(znodes).flatMap(root -> switch (root.value()) {
            case ClusterRoot.Live _ -> Optional.empty();
            case ClusterRoot.Moved moved ->
                Optional.of("the cluster has moved from " + zooKeeper + " to " + moved.to());
            case ClusterRoot.Recovering recovering -> {
                String finding = zooKeeper + " is being rebuilt, or its recovery was interrupted";
                if (memory.clusterId().filter(recovering.formerId()::equals).isEmpty() && joinedId == null
                        && catalog.get().ddlIndex() == DdlLog.START) {
                    throw new RetriableException(finding); // a new node joins afterwards
                }
                yield Optional.of(finding);
            }
        });
    }

    private Optional<String> ofIdentity(Catalog applied) {
        String joined = joinedId;
        if (joined == null && applied.ddlIndex() == DdlLog.START) {
            return Optional.empty(); // a directory without tables has nothing to lose, and joins any cluster
        }
        Optional<String> own = Optional.ofNullable(joined).or(memory::clusterId);
        Optional<String> found = Members.readClusterId(znodes);
        if (found.isEmpty()) {
            return Optional.of(zooKeeper + " has no cluster, although this node belongs to one"
                    + own.map(id -> " (" + id + ")").orElse("") + ": ZooKeeper was emptied, or is another one");
        }
        boolean isOwn = own.isPresent() ? own.equals(found) : knowsThisDirectory(applied);
        return isOwn ? Optional.empty()
                : Optional.of(zooKeeper + " has cluster " + found.get() + ", but this node belongs to "
                        + own.orElse("another one"));
    }

    /** For the directory of a release that stored no cluster id. A node that was removed is known by its tables only. */
    private boolean knowsThisDirectory(Catalog applied) {
        return KnownWriter.list(znodes).stream().anyMatch(node -> node.installationId().equals(fence.installationId()))
                || applied.tables()
                        .anyMatch(table -> MergeTreeDefinition.path(table, macros)
                                .flatMap(path -> new Tables(znodes).head(path, table.uuid().toString()))
                                .isPresent());
    }

    private Optional<String> ofStatements(long appliedIndex) {
        if (appliedIndex == DdlLog.START) {
            return Optional.empty();
        }
        if (!log.hasReached(appliedIndex)) {
            return Optional.of("the DDL log in " + zooKeeper + " ends before statement " + appliedIndex
                    + ", which this node has applied: ZooKeeper was restored from an older copy");
        }
        return memory.statement()
                .filter(known -> log.tokenAt(known.index()).filter(token -> !token.equals(known.token())).isPresent())
                .map(known -> "the DDL log in " + zooKeeper + " has another statement " + known.index()
                        + " than this node has applied: ZooKeeper was restored from an older copy");
    }

    private static void compare(TableReplica replica) {
        try {
            replica.standing().compareWithLog();
        } catch (CorruptionException e) {
            // One table that cannot be read stops on its own; it must not keep the others from using ZooKeeper.
            LOG.warn("The log of {} cannot be compared with this node's disk: {}", replica.path(), e.getMessage());
        }
    }
}
