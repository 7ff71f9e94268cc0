package io.millrace.storage.move;

import io.millrace.coordination.log.MutationCommand;
import java.util.Set;
import java.util.function.Predicate;

/** Which rows of the source shard move. */
public sealed interface MovedRows {
    MergeEffect mergeEffect();

    /** The parts that come closest to this size on disk, as far as one transaction takes them. */
    record Parts(long aboutBytes, MergeEffect mergeEffect) implements MovedRows {}

    /**
     * All rows of some slots. The two programs are run by the table's {@code Mutator}.
     *
     * @param key       with {@code slotCount}: the placement that the programs were made for
     * @param selection deletes all other rows. It is applied while reading, and never logged
     * @param deletion  deletes just these rows; from {@link MutationCommand#ofMove}
     * @param mayRekey  whether a mutation may change the slot of a row. The move waits for such a one, since it could still be killed
     */
    record OfSlots(String key, int slotCount, Set<Integer> slots, MutationCommand selection, MutationCommand deletion,
            Predicate<MutationCommand> mayRekey, MergeEffect mergeEffect) implements MovedRows {
        public OfSlots {
            slots = Set.copyOf(slots);
            if (!deletion.isMove() || slots.stream().anyMatch(slot -> slot < 0 || slot >= slotCount)) {
                throw new IllegalArgumentException(
                        "isMove=" + deletion.isMove() + " slotCount=" + slotCount + " slots=" + slots);
            }
        }
    }
}
