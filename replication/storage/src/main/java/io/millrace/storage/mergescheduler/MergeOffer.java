package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.call.Service;
import io.millrace.storage.part.BinaryCodec;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Asks another replica to merge these parts. It is the only message of the caller. */
record MergeOffer(UUID tableId, List<PartId> sources) {
    static final Service<MergeOffer, Answer> SERVICE = new Service<>("merge-1", BinaryCodec.of(MergeOffer.class),
            BinaryCodec.of(Answer.class), Duration.ofSeconds(5));

    /** The callee's only message, when its merge is over, or at once if it does not begin one. */
    record Answer(boolean isCommitted) {}
}
