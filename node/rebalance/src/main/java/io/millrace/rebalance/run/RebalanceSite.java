package io.millrace.rebalance.run;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.rebalance.move.MoveWatch;
import io.millrace.rebalance.run.Rebalance.RemovedShard;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.UUID;

/**
 * The cluster as the runner sees it. What may work later throws {@link RetriableException}; what will not, {@link UserException}. A
 * watch is called several times a second while a method waits, and what it throws is passed on.
 */
interface RebalanceSite {
    /** Fails once a statement comes that this node has not applied by now. POPULATE, REBUILD and REPROCESS write to a leaving shard. */
    ZnodeOp checkOfCatalog();

    /** @param tables empty for all */
    RebalancePlan plan(List<UUID> tables, MoveWatch watch);

    /** @return the bytes that have moved */
    long take(RebalanceStep step, MoveWatch watch);

    /** Afterwards no commit that began while the shard was active can add rows to it, and no INSERT can add rows to its outboxes. */
    void seal(String shard, MoveWatch watch);

    /** @param conditions go into the same transaction */
    RemovedShard remove(String shard, ZnodeOp... conditions);
}
