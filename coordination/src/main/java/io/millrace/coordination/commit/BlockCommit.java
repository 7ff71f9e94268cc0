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
 * One block to be committed: everything in it, or nothing.
 *
 * @param token   random and new for each block; the same when the same commit is repeated
 * @param ledgers the topic partitions it advances; empty for an INSERT
 * @param targets the tables it goes into, in the caller's order; may be empty if no row is left
 * @param others  more operations for the same multi. Asked before each try; after a conflict in them the commit tries again
 * @param spread  the hashes that count in all shards, each with the logs of its table there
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

    /** The value of a target's hash znode. A hash that counts in all shards lists the table partitions of all, so each sees their drop. */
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
