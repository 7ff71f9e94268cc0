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
     * The commit was applied: the ledgers have advanced, and at least one target got the block, unless the commit had no targets.
     *
     * @param targets in the order of the commit's targets
     * @param ledgerVersions the versions that the next commit of each ledger expects
     */
    record Committed(List<TargetResult> targets, Map<LedgerKey, Integer> ledgerVersions) implements CommitOutcome {
        public Committed {
            targets = List.copyOf(targets);
            ledgerVersions = Map.copyOf(ledgerVersions);
        }
    }

    /**
     * Every target table had the block already, so no rows were added. The ledgers, if any, have advanced.
     *
     * @param targets in the order of the commit's targets
     * @param ledgerVersions the versions that the next commit of each ledger expects
     */
    record Duplicate(List<TargetResult.AlreadyThere> targets, Map<LedgerKey, Integer> ledgerVersions)
            implements
                CommitOutcome {
        public Duplicate {
            targets = List.copyOf(targets);
            ledgerVersions = Map.copyOf(ledgerVersions);
        }
    }

    /** Nothing was applied, because another consumer has taken over these ledgers and has written to them. */
    record Fenced(Set<LedgerKey> ledgers) implements CommitOutcome {
        public Fenced {
            ledgers = Set.copyOf(ledgers);
        }
    }

    /**
     * The outcome can no longer be read from ZooKeeper: other consumers have written all ledgers of the commit since it was sent, and the
     * logs were truncated past the place where its entries would be.
     *
     * <p>The consumer treats the ledgers as it does after {@link Fenced}, since they record what was consumed either way. It must keep the
     * prepared parts until each table's state has reached the log index in {@code decidedBy}. That state lists the parts if the commit was
     * applied.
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
