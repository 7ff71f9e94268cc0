package io.millrace.ingest.consume;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Why a consumer does not reach an offset that a query waits for.
 *
 * @param text      follows the name of the table. It quotes no message and no error, so anybody may read it
 * @param isLasting somebody has to act
 */
public record Hindrance(String text, boolean isLasting) {
    /** A lasting one if there is any. */
    static Optional<Hindrance> among(List<ConsumerStatus> consumers, Map<TopicPartition, Long> endOffsets,
            PauseSwitch pauses, boolean skipsBroken) {
        List<Hindrance> found = new ArrayList<>();
        for (ConsumerStatus consumer : consumers) {
            for (ConsumerStatus.Assignment each : consumer.assignedAndUnowned()) {
                TopicPartition partition = new TopicPartition(each.topic(), each.topicPartition());
                if (each.committedOffset().orElse(0) < endOffsets.getOrDefault(partition, 0L)) {
                    found.add(pauses.isPaused(partition) ? new Hindrance("is paused", true)
                            : of(consumer.state(), each, skipsBroken));
                }
            }
        }
        return found.stream().max(Comparator.comparing(Hindrance::isLasting));
    }

    private static Hindrance of(ConsumerState state, ConsumerStatus.Assignment partition, boolean skipsBroken) {
        String place = " offset " + partition.nextOffset() + " of partition " + partition.topicPartition();
        return switch (partition.phase()) {
            case BROKEN_MESSAGE -> new Hindrance("is blocked by a broken message at" + place, !skipsBroken);
            case OFFSET_LOST -> new Hindrance("misses" + place, true);
            case DECODER_UNAVAILABLE ->
                new Hindrance("waits for a schema, or for a change or question in system.mirrors, at" + place, false);
            case ACQUIRING, FENCED, OFFSET_GAP, WAITING_FOR_SHARD, UNOWNED ->
                new Hindrance("does not read partition " + partition.topicPartition() + " yet", false);
            case RUNNING -> state == ConsumerState.STALLED ? new Hindrance("is stalled at" + place, true)
                    : new Hindrance("is " + state.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " at" + place,
                            false);
        };
    }
}
