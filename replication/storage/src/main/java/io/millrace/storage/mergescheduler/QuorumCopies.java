package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.replica.QuorumMark;
import io.millrace.coordination.replica.QuorumMarks;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.TableReplica;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a merge of quorum inserts back until as many replicas as their quorum have all its sources. Unlike {@link SecondCopy} it never
 * gives up. One per table; for any thread.
 */
final class QuorumCopies {
    private static final Duration MOMENT = Duration.ofSeconds(1);
    private static final Duration HOLD = Duration.ofSeconds(5);

    private record Held(long lastBlock, Deadline end) {}

    private final MergeContext context;
    private final TableReplica replica;
    private final QuorumMarks marks;
    private volatile @Nullable Held held;

    QuorumCopies(MergeContext context, TableReplica replica) {
        this.context = context;
        this.replica = replica;
        this.marks = new QuorumMarks(context.replicas().znodes(), replica.path());
    }

    /** Whether the merge may start. A replica that has the only source of a merge covers its result. */
    boolean await(List<PartFact> sources, Runnable checkpoint) {
        QuorumMark mark = sources.size() == 1 ? QuorumMark.NONE : marks.read();
        int copyCount = mark.copiesFrom(sources.getFirst().minBlock());
        if (copyCount == 1) {
            return true;
        }
        int otherCount = Math.min(copyCount, replica.registry().list().size()) - 1;
        List<PartId> ids = sources.stream().map(PartFact::partId).toList();
        Deadline deadline = context.deadline(MOMENT);
        Retry retry = Retry.doubling(Duration.ofMillis(10), Duration.ofMillis(200));
        while (true) {
            List<String> peers = replica.changes().livePeers();
            if (peers.stream()
                    .filter(peer -> replica.changes().localPartsOf(peer).containsAll(ids))
                    .limit(Math.max(0, otherCount))
                    .count() >= otherCount) {
                return true;
            }
            if (peers.size() < otherCount || !retry.pause(deadline)) {
                held = new Held(mark.lastBlock(copyCount), context.deadline(HOLD));
                return false;
            }
            checkpoint.run();
        }
    }

    /** Whether background merges should leave the part out for now, so that later parts are merged without it. */
    boolean isHeld(PartFact part) {
        Held now = held;
        return now != null && part.minBlock() <= now.lastBlock() && !now.end().isPassed();
    }
}
