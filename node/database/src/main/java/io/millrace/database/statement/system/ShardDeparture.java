package io.millrace.database.statement.system;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.AwayShards;
import io.millrace.database.table.distributed.ShardRemains;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What SYSTEM DROP REPLICA does for a node of another shard. That shard is removed with its last node. Any thread. */
record ShardDeparture(StorageServices storage, Catalog catalog, boolean isForced, Consumer<String> notices) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardDeparture.class);

    /**
     * Call it for a stopped node, before its fence is deleted. May be repeated after any failure.
     *
     * @throws ConflictException nothing was changed, because the cluster needs the shard
     */
    void release(String node) {
        Topology topology = storage.topologies().fresh();
        Shard shard = topology.shardOf(node).orElse(topology.own());
        if (shard.name().equals(topology.ownShard())) {
            return;
        }
        Znodes znodes = storage.context().znodes();
        ShardRemains remains = new ShardRemains(znodes, storage.placements(), storage.macros(), catalog, shard.name());
        // A node that is still starting is live, but not yet in the topology.
        if (shard.nodes().size() > 1
                || Members.live(znodes).stream().anyMatch(live -> live.shard().equals(shard.name()))) {
            remains.removeReplicasOf(Set.of(node));
            return;
        }
        List<Shard> heirs = heirsOf(shard.name(), topology);
        if (!shard.isEmptied()) {
            if (heirs.isEmpty()) {
                throw new ConflictException("its shard " + shard.name() + " is the last one that takes new rows");
            }
            if (!isForced) {
                leaveLogs(shard.name(), node, remains);
                remains.giveOutboxHashesTo(heirs.getFirst(), storage.context()::newUuid);
                return;
            }
            if (hasShadowsAtWork()) {
                tell("A running REPROCESS fails, because its new rows in shard " + shard.name()
                        + " are lost. See system.jobs, and send it again");
            }
            remains.loss().ifPresent(loss -> tell("Shard " + shard.name() + " is given up, although it " + loss));
            remains.giveDoubtfulHashesTo(heirs.getFirst());
            storage.topologies().remove(shard.name()); // first, so that no new placement names it
        }
        remains.giveSlotsTo(heirs);
        remains.deleteLogs();
        LOG.info("Shard {} goes with its last node {}", shard.name(), node);
    }

    /**
     * With FORCE, gives up the shards that an earlier statement has let leave with this node. Returns whether there were any.
     *
     * @throws ConflictException nothing was changed, because a node of such a shard is running
     */
    boolean giveUpAwayShardsOf(String node) {
        List<ShardRemains> away = isForced ? new AwayShards(storage, catalog).leftWith(node) : List.of();
        for (ShardRemains remains : away) {
            if (Members.live(storage.context().znodes())
                    .stream()
                    .anyMatch(live -> live.shard().equals(remains.shard()))) {
                throw new ConflictException("a node of its shard " + remains.shard() + " is starting");
            }
            remains.loss().ifPresent(loss -> tell("Shard " + remains.shard() + " is given up, although it " + loss));
            List<Shard> heirs = heirsOf(remains.shard(), storage.topologies().fresh());
            heirs.stream().findFirst().ifPresent(remains::giveDoubtfulHashesTo);
            remains.giveSlotsTo(heirs);
            remains.deleteLogs();
        }
        return !away.isEmpty();
    }

    private static List<Shard> heirsOf(String shard, Topology topology) {
        return topology.shards()
                .stream()
                .filter(heir -> heir.state() == ShardState.ACTIVE && !heir.name().equals(shard))
                .toList();
    }

    /** The shard is removed with the node's fence. Nothing of its tables is deleted, so the node can come back with its rows. */
    private void leaveLogs(String shard, String node, ShardRemains remains) {
        remains.tablesWithSlots().ifPresent(tables -> {
            throw new ConflictException("it is the last node of shard " + shard
                    + ", which is the place for some keys of "
                    + tables + ". Start the node, and empty the shard with `millrace admin rebalance start --remove "
                    + shard
                    + "`. If the node is lost, give up the shard's rows with SYSTEM DROP REPLICA '" + node + "' FORCE");
        });
        if (hasShadowsAtWork() || catalog.tables().anyMatch(TableEntry::isFilling)) {
            throw new ConflictException("it is the last node of shard " + shard
                    + ", and a job may need its rows; see system.jobs. Start the node, cancel the job, or add FORCE");
        }
        remains.tablesWithRows()
                .ifPresent(tables -> tell("Shard " + shard + " leaves the cluster with its last node " + node
                        + ", and so do its rows of " + tables + ". They are still in that node's data directory."
                        + " Jobs on these tables are refused until it returns, or you repeat this statement with FORCE."
                        + " No ON CLUSTER statement that is sent meanwhile will reach those rows."));
    }

    private boolean hasShadowsAtWork() {
        return catalog.jobs().stream().anyMatch(job -> !job.isSwapped());
    }

    private void tell(String text) {
        LOG.warn("{}", text);
        notices.accept(text);
    }
}
