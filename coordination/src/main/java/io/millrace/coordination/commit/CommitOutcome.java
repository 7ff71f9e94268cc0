package io.millrace.coordination.commit;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.table.TablePath;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The known outcome of a block commit. An unknown outcome is reported by an exception instead. */
public sealed interface CommitOutcome {
    /**
     * Returns the result for each target table, in the order of the commit's targets. The list is empty unless the rows are known to be
     * stored.
     */
    default List<? extends TargetResult> targets() {
        return List.of();
    }

    /**
     * The commit was applied: the Kafka offsets have advanced, and at least one target table got the block, unless the commit had no
     * targets.
     *
     * @param targets in the order of the commit's targets
     * @param ledgerVersions for each topic partition, the new version of the znode with its offset, which the next commit must expect
     */
    record Committed(List<TargetResult> targets, Map<LedgerKey, Integer> ledgerVersions) implements CommitOutcome {
        public Committed {
            targets = List.copyOf(targets);
            ledgerVersions = Map.copyOf(ledgerVersions);
        }
    }

    /**
     * Every target table had the block already, so no rows were added. The Kafka offsets of the commit, if any, have advanced.
     *
     * @param targets in the order of the commit's targets
     * @param ledgerVersions for each topic partition, the new version of the znode with its offset, which the next commit must expect
     */
    record Duplicate(List<TargetResult.AlreadyThere> targets, Map<LedgerKey, Integer> ledgerVersions)
            implements
                CommitOutcome {
        public Duplicate {
            targets = List.copyOf(targets);
            ledgerVersions = Map.copyOf(ledgerVersions);
        }
    }

    /**
     * Nothing was applied, because another consumer has taken over these topic partitions, and has written their ledgers, the znodes that
     * hold their offsets.
     */
    record Fenced(Set<LedgerKey> ledgers) implements CommitOutcome {
        public Fenced {
            ledgers = Set.copyOf(ledgers);
        }
    }

    /**
     * ZooKeeper can no longer tell whether the commit was applied. Other consumers have since overwritten all of its ledgers, the znodes
     * with the offsets of its topic partitions, and the tables' logs no longer have the range in which its entries would be.
     *
     * <p>The consumer gives up these topic partitions as it does after {@link Fenced}, since the ledgers record what was consumed either
     * way. It must keep the prepared parts until each table's state has reached the log index in {@code decidedBy}. That state lists the
     * parts if the commit was applied.
     */
    record Overtaken(Set<LedgerKey> ledgers, Map<TablePath, Long> decidedBy) implements CommitOutcome {
        public Overtaken {
            ledgers = Set.copyOf(ledgers);
            decidedBy = Map.copyOf(decidedBy);
        }
    }

    /** Nothing was applied: these tables are gone. */
    record TableGone(Set<TablePath> tables) implements CommitOutcome {
        public TableGone {
            tables = Set.copyOf(tables);
        }
    }
}
