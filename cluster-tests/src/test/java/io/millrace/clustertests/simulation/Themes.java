package io.millrace.clustertests.simulation;

import java.util.EnumSet;
import java.util.Set;

/** Gives some worlds to quorum inserts and some to TTL. Their checks hold only beside certain faults. */
final class Themes {
    private Themes() {}

    static void choose(Set<FaultKind> faults, Dice dice) {
        faults.removeAll(Set.of(FaultKind.QUORUM, FaultKind.QUORUM_WIPED, FaultKind.TTL));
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
        }
    }
}
