package io.millrace.ingest.block;

import io.millrace.coordination.ledger.DeliveredOffsets;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Set;

/**
 * What follows for a block from a RESTORE that has taken its ledgers back.
 *
 * @param outputs   the topics and lakes that have all of the block's messages already, by the texts of {@link DeliveredOffsets}
 * @param deletions for the block's commit: they delete the records whose offsets it passes
 */
public record Withholding(Set<String> outputs, List<ZnodeOp> deletions) {
    public static final Withholding NONE = new Withholding(Set.of(), List.of());

    public Withholding {
        outputs = Set.copyOf(outputs);
        deletions = List.copyOf(deletions);
    }
}
