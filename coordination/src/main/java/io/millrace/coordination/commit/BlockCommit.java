package io.millrace.coordination.commit;

import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The request to commit one block: its parts enter the logs of all target tables and its Kafka offsets advance, or nothing happens.
 *
 * @param token a random identifier that is new for each block. A retry of the commit must use the same token
 * @param ledgers the Kafka offsets to advance, one for each topic partition; empty for an INSERT
 * @param targets the tables that get the block, in the caller's order; may be empty if no row is left
 * @param others supplies more operations for the ZooKeeper multi. The committer calls the supplier before each attempt, and tries again if
 *     one of these operations conflicts
 * @param guard adds the checks that must hold when the multi is applied
 * @param spread the block hashes that must be looked up in all shards to recognise a repeated insert, each with its table's paths there
 */
public record BlockCommit(String token, List<LedgerAdvance> ledgers, List<TargetCommit> targets,
        Supplier<List<ZnodeOp>> others, CommitGuard guard, Map<BlockHash, List<TablePath>> spread) {
    public BlockCommit(String token, List<LedgerAdvance> ledgers, List<TargetCommit> targets,
            Supplier<List<ZnodeOp>> others) {
        this(token, ledgers, targets, others, CommitGuard.NONE, Map.of());
    }

    public BlockCommit(String token, List<LedgerAdvance> ledgers, List<TargetCommit> targets) {
        this(token, ledgers, targets, List::of);
    }

    public BlockCommit {
        ledgers = List.copyOf(ledgers);
        targets = List.copyOf(targets);
        spread = Map.copyOf(spread);
        if (token.isEmpty() || (ledgers.isEmpty() && targets.isEmpty())) {
            throw new IllegalArgumentException("a commit has a token and something to commit: token='" + token + "'");
        }
        Set<Object> keys = new HashSet<>();
        for (LedgerAdvance each : ledgers) {
            if (!keys.add(each.key()) || !each.next().token().equals(token)) {
                throw new IllegalArgumentException(
                        "ledger " + each.key() + " appears twice or without the commit's token " + token);
            }
        }
        for (TargetCommit each : targets) {
            if (!each.entry().token().equals(token)
                    || (each.hash().isPresent() && !keys.add(List.of(each.table(), each.hash().get())))) {
                throw new IllegalArgumentException("target " + each.table()
                        + " has the same block hash twice or not the commit's token " + token);
            }
        }
    }

    /**
     * Returns the value of the znode that records that a target table has had this block. If repeats of the block are recognised across
     * shards, the value lists the table partitions that the block has in any shard, so that each shard notes it when one of those
     * partitions is dropped.
     */
    BlockRecord recordOf(TargetCommit target) {
        if (target.hash().filter(spread::containsKey).isEmpty()) {
            return BlockRecord.of(target.entry());
        }
        List<String> partitions = targets.stream()
                .filter(each -> each.hash().equals(target.hash()))
                .flatMap(each -> each.entry().parts().stream())
                .map(PartFact::tablePartition)
                .distinct()
                .toList();
        return new BlockRecord(token, partitions, List.of(), 0, "");
    }
}
