package io.millrace.storage.cut;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.log.MutationList;
import io.millrace.storage.call.Service;
import io.millrace.storage.part.BinaryCodec;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** The messages of a cut's call. */
sealed interface CutMessage {
    BinaryCodec<CutMessage> CODEC = BinaryCodec.of(CutMessage.class,
            new StoredAs<>(MutationList.class, byte[].class, MutationList::encode, MutationList::decode))
            .withVersion(1);
    Service<CutMessage, CutMessage> SERVICE = new Service<>("cut-2", CODEC, CODEC, Duration.ofSeconds(3));

    /** Step 1, from the coordinator. */
    record Arm(String cutId, List<UUID> tables) implements CutMessage {}

    /** The marker is created; from the coordinator. */
    record Collect() implements CutMessage {}

    /** Some parts of a capture. The pieces of one capture follow each other. */
    record Piece(Capture capture, boolean isLast) implements CutMessage {}

    /** @param why follows the node's name */
    record Missed(UUID table, String why) implements CutMessage {}

    /** Ends the answer to {@link Arm}, and that to {@link Collect}. */
    record Done(LedgerHistory history) implements CutMessage {}
}
