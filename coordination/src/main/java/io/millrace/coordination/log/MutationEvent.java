package io.millrace.coordination.log;

import java.util.List;

/** What a log entry says about mutations. A mutation's id is the log index of its submission. */
public sealed interface MutationEvent {
    /** A new mutation. It concerns the rows that were inserted before this entry. */
    record Submitted(MutationCommand command) implements MutationEvent {}

    /** No mutation up to {@code dataVersion} changes these parts, so they get that data version. */
    record Unchanged(List<PartId> parts, long dataVersion) implements MutationEvent {
        public Unchanged {
            parts = List.copyOf(parts);
        }
    }

    /** The mutation failed on a part, and will be tried again. {@code code} is the name of an error code. */
    record Failed(long id, String partName, String code, String reason, long atMs) implements MutationEvent {}

    /** The mutation will never be applied to the spared blocks. All others have had it. */
    record Killed(long id, List<Blocks> spared) implements MutationEvent {
        public Killed {
            spared = List.copyOf(spared);
        }
    }

    /** The entry's writer has no rows from before these mutations on its disk. {@code replicas} are all that the table has. */
    record Purged(List<Long> ids, List<String> replicas) implements MutationEvent {
        public Purged {
            ids = List.copyOf(ids);
            replicas = List.copyOf(replicas);
        }
    }

    /** A range of block numbers in one table partition. */
    record Blocks(String partition, long minBlock, long maxBlock) {
        boolean overlaps(PartFact part) {
            return part.minBlock() <= maxBlock && minBlock <= part.maxBlock()
                    && partition.equals(part.tablePartition());
        }
    }
}
