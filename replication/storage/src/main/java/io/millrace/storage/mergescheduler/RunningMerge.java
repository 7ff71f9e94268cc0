package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import io.millrace.storage.merge.MergeProgress;
import java.util.List;
import java.util.UUID;

/**
 * A merge in progress on this node.
 *
 * @param sources     the parts that it reads, in block order
 * @param startedAtMs by the wall clock
 * @param startedAtNs by the node's ticker
 */
public record RunningMerge(UUID tableId, Reason reason, List<PartFact> sources, long startedAtMs, long startedAtNs,
        MergeProgress progress) {
    /** Who wants the merge. */
    public enum Reason {
        /** The merge policy. */
        BACKGROUND,
        /** A caller, such as OPTIMIZE. */
        REQUESTED,
        /** The one source lacks a mutation. */
        MUTATION,
        /** No live replica has the part that the sources stand in for. */
        REPAIR
    }

    public RunningMerge {
        sources = List.copyOf(sources);
    }

    public String partition() {
        return sources.getFirst().tablePartition();
    }

    public String resultName() {
        int level = sources.stream().mapToInt(PartFact::level).max().orElseThrow() + 1;
        return partition() + "_" + sources.getFirst().minBlock() + "_" + sources.getLast().maxBlock() + "_" + level;
    }

    /** The size of the sources' files. */
    public long sourceBytes() {
        return sources.stream().mapToLong(PartFact::sizeBytes).sum();
    }

    public long sourceRows() {
        return sources.stream().mapToLong(PartFact::rowCount).sum();
    }
}
