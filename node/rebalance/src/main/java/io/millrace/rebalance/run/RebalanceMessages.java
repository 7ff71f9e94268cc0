package io.millrace.rebalance.run;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.rebalance.move.MoveRequest;
import io.millrace.storage.call.Service;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The messages between the runner and the nodes that work for it. */
final class RebalanceMessages {
    static final Service<Question, Answer> SERVICE = new Service<>("rebalance-2",
            JsonCodec.of("rebalance-question", 1, Question.class), JsonCodec.of("rebalance-answer", 1, Answer.class),
            Duration.ofSeconds(3));

    private RebalanceMessages() {}

    sealed interface Question {}

    /** Answered by {@link Survey}. */
    record SurveyTables(List<UUID> tables) implements Question {}

    /** Answered by {@link SlotCounts}. */
    record CountSlots(UUID table, String key, int slotCount) implements Question {}

    /** Answered by {@link Moved}, after any number of {@link Sent}. */
    record Move(MoveRequest request) implements Question {}

    /** Answered by {@link Sealed}. */
    record Seal() implements Question {}

    /** The reply to {@link Sent}. The runner delays it to limit the rate. */
    record Proceed() implements Question {}

    sealed interface Answer {}

    /** @param shares lacks the tables that the node cannot report on; {@code problems} says why */
    record Survey(long freeBytes, long totalBytes, Map<UUID, TableShare> shares,
            Map<UUID, String> problems) implements Answer {}

    /** @param isMutating a mutation may still change the rows' slots */
    record SlotCounts(Map<Integer, Long> rowsBySlot, boolean isMutating) implements Answer {}

    record Sent(long sizeBytes) implements Answer {}

    record Moved(long sizeBytes) implements Answer {}

    record Sealed() implements Answer {}
}
