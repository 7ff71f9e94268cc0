package io.millrace.pipelines.proposal;

import io.millrace.ingest.block.KeptMessage;
import io.millrace.values.type.Block;
import java.util.List;

/**
 * What a Kafka table makes of a sample.
 *
 * @param rows     with the table's virtual columns after its own
 * @param accepted in the order of the rows, each with its count of them
 */
public record ParsedSample(Block rows, List<KeptMessage> accepted, List<RejectedMessage> rejected) {
    public ParsedSample {
        accepted = List.copyOf(accepted);
        rejected = List.copyOf(rejected);
    }
}
