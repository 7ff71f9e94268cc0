package io.millrace.clustertests.simulation;

import java.util.EnumSet;
import java.util.Set;

/** Gives some worlds to quorum inserts, some to TTL and some to shards. Their checks hold only beside certain faults. */
final class Themes {
    private Themes() {}

    static void choose(Set<FaultKind> faults, Dice dice) {
        faults.removeAll(
                Set.of(FaultKind.QUORUM, FaultKind.QUORUM_WIPED, FaultKind.TTL, FaultKind.SHARDS, FaultKind.MOVE));
        if (dice.oneIn(7)) {
            // Only the wipes of the quorum may destroy copies, so that it can count them.
            faults.retainAll(EnumSet.range(FaultKind.KILL_ONE, FaultKind.MERGES_STOPPED));
            faults.removeAll(Plan.DAMAGE);
            faults.remove(FaultKind.TWIN);
            faults.add(FaultKind.QUORUM);
            if (dice.oneIn(2)) {
                faults.add(FaultKind.QUORUM_WIPED);
            }
        } else if (dice.oneIn(10)) {
            faults.retainAll(EnumSet.range(FaultKind.KILL_ONE, FaultKind.DISK_WIPED));
            faults.addAll(Set.of(FaultKind.TTL, FaultKind.MERGE));
        } else if (dice.oneIn(7)) {
            // A shard may have one replica, so no copy may be destroyed.
            faults.retainAll(EnumSet.range(FaultKind.KILL_ONE, FaultKind.MERGE));
            faults.removeAll(Plan.DAMAGE);
            faults.addAll(Set.of(FaultKind.SHARDS, FaultKind.MOVE, FaultKind.MERGE));
        }
    }
}
