package io.millrace.server.identity;

import io.millrace.api.configfile.ConfigException;
import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.distributed.ReplicaSearch;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.distributed.ShardRemains;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.store.PartStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the data directory may run in the shard that the configuration names. Rows never change their shard this way. Used by the thread
 * {@code startup}, before any table is opened.
 */
public record ShardIdentity(Znodes znodes, WriterFence fence, ClusterMemory memory, PartStore store, Catalog onDisk,
        Macros macros) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardIdentity.class);

    /**
     * Changes nothing, so call it before the fence is raised. Enters rescue mode if the directory's rows were given up with their shard.
     *
     * @return what to do once the fence is raised; it may be repeated
     * @throws ConfigException    the node must not start
     * @throws RetriableException not known now
     */
    public Runnable check() {
        String shard = macros.shard();
        ConfirmedRead.passThroughLeader(znodes); // on a lagging ZooKeeper server, znodes seem to be missing
        List<KnownWriter> writers = KnownWriter.list(znodes);
        List<KnownWriter> own = writers.stream()
                .filter(each -> each.installationId().equals(fence.installationId()))
                .toList();
        List<Shard> entered = Topologies.entered(znodes);
        if (own.stream().noneMatch(each -> each.node().equals(fence.node()))) {
            requireNameFree(entered);
        }
        Optional<String> former = memory.shard().or(() -> searched(own));
        if (former.isPresent() && !former.get().equals(shard)) {
            return change(former.get(), own, entered);
        }
        if (own.isEmpty() && isGone(entered)) {
            return afterDrop();
        }
        boolean hasRows = tablesWithRows().isPresent();
        boolean isBack = hasRows && !entered.isEmpty() && entered.stream().noneMatch(each -> each.name().equals(shard));
        return () -> {
            if (isBack) {
                remainsOf(shard).endEnforcement();
                new MissedRebuilds(store).keepRows(onDisk, new LoggedCatalog(znodes, fence), new Tables(znodes),
                        new ShardPaths(znodes, macros));
            }
            if (former.isPresent() || !hasRows) { // a guess would later lock out the right shard
                memory.rememberShard(shard);
            }
        };
    }

    /** The name's former shard may have rows, and this directory cannot tell. */
    private void requireNameFree(List<Shard> entered) {
        boolean hasOtherNodes = entered.stream()
                .flatMap(ShardIdentity::names)
                .anyMatch(node -> !node.equals(fence.node()));
        for (Shard other : entered) {
            if (hasOtherNodes && !other.name().equals(macros.shard()) && names(other).anyMatch(fence.node()::equals)) {
                throw new ConfigException("The macro shard is '" + macros.shard() + "', but the cluster has node "
                        + fence.node() + " in shard '" + other.name()
                        + "'. Set the macro back, choose another display_name,"
                        + " or run SYSTEM DROP REPLICA '" + fence.node() + "' on another node first");
            }
        }
    }

    /** For the directory of a release that stored no shard: by the replicas of the names under which it has run. */
    private Optional<String> searched(List<KnownWriter> own) {
        List<String> found = new ReplicaSearch(znodes, macros, () -> onDisk).shardsOf(own)
                .values()
                .stream()
                .sorted()
                .toList();
        return found.contains(macros.shard()) ? Optional.of(macros.shard()) : found.stream().findFirst();
    }

    private Runnable change(String former, List<KnownWriter> own, List<Shard> entered) {
        String refusal = "The macro shard is '" + macros.shard() + "', but the data directory belongs to shard '"
                + former + "'";
        String toEmpty = "empty the shard with `millrace admin rebalance start --remove " + former + "` first";
        tablesWithRows().ifPresent(tables -> {
            throw new ConfigException(refusal + " and has rows of " + tables
                    + ". Set the macro back. To move this node to"
                    + " another shard, remove it with SYSTEM DROP REPLICA and start it with an empty path; if it is the"
                    + " last node of its shard, " + toEmpty);
        });
        // A copy of a directory has the id of a node that may still run.
        Set<String> names = own.stream().anyMatch(each -> each.node().equals(fence.node())) ? Set.of(fence.node())
                : own.stream()
                        .map(KnownWriter::node)
                        .filter(node -> !isLive(node, entered))
                        .collect(Collectors.toSet());
        ShardRemains remains = remainsOf(former);
        Optional<Shard> left = entered.stream().filter(each -> each.name().equals(former)).findFirst();
        boolean isLast = !names.isEmpty() && !remains.hasReplicasBesides(names)
                && left.stream().flatMap(ShardIdentity::names).allMatch(names::contains);
        if (isLast && left.filter(Shard::isEmptied).isEmpty()) {
            remains.loss().ifPresent(loss -> {
                throw new ConfigException(
                        refusal + ", which has no other node and " + loss + ". Set the macro back, and " + toEmpty);
            });
        }
        return () -> {
            try {
                remains.removeReplicasOf(names);
            } catch (ConflictException e) {
                throw new RetriableException("the last session of this node has not ended yet", e);
            }
            if (isLast) {
                remains.deleteLogs();
            }
            beginAnew();
            LOG.info("This node has no rows, and moves from shard {} to shard {}", former, macros.shard());
        };
    }

    /** Whether the shard, with its logs, was removed with its last node. */
    private boolean isGone(List<Shard> entered) {
        ShardPaths paths = new ShardPaths(znodes, macros);
        return !entered.isEmpty() && entered.stream().noneMatch(each -> each.name().equals(macros.shard()))
                && onDisk.tables().anyMatch(table -> paths.own(table).isPresent())
                && !remainsOf(macros.shard()).hasLogs();
    }

    private Runnable afterDrop() {
        tablesWithRows().ifPresent(tables -> {
            throw fence.rescue()
                    .enter("it has rows of " + tables + ", but the cluster has"
                            + " neither this node nor a shard '" + macros.shard()
                            + "': they were removed with SYSTEM DROP REPLICA");
        });
        return this::beginAnew;
    }

    /** The tables' positions in their former logs do not apply to the new ones. */
    private void beginAnew() {
        shardTables().forEach(table -> Replicas.deleteClosed(store, ShardRemains.logId(table)));
        memory.rememberShard(macros.shard());
    }

    private Optional<String> tablesWithRows() {
        Set<UUID> withParts = store.tablesWithParts();
        return ShardRemains.named(shardTables().filter(table -> withParts.contains(ShardRemains.logId(table))));
    }

    private Stream<TableEntry> shardTables() {
        return onDisk.storedTables().filter(table -> !ShardPaths.isOneLog(table));
    }

    private ShardRemains remainsOf(String shard) {
        return new ShardRemains(znodes, new Placements(znodes, Ticker.SYSTEM), macros, onDisk, shard);
    }

    private static boolean isLive(String node, List<Shard> entered) {
        return entered.stream().flatMap(shard -> shard.liveNodes().stream()).anyMatch(live -> live.name().equals(node));
    }

    private static Stream<String> names(Shard shard) {
        return shard.nodes().stream().map(ShardNode::name);
    }
}
