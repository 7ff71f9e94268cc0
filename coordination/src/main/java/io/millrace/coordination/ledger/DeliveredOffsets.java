package io.millrace.coordination.ledger;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How far topics and lakes had got the messages of one topic partition when a restore took its ledger back. A consumer that reads those
 * messages again leaves these outputs out.
 *
 * @param topicId Kafka's id of the topic that the offsets belong to
 * @param ends    for each output, by a text that names it, the offset below which it has all messages
 */
public record DeliveredOffsets(String topicId, Map<String, Long> ends) {
    public DeliveredOffsets {
        ends = Collections.unmodifiableMap(new TreeMap<>(ends));
    }

    public Set<String> outputsThatHave(long offset) {
        return ends.entrySet()
                .stream()
                .filter(end -> offset < end.getValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns the first offset above this one for which {@link #outputsThatHave} differs; {@code Long.MAX_VALUE} if there is none. */
    public long nextEndAfter(long offset) {
        return ends.values().stream().filter(end -> offset < end).min(Comparator.naturalOrder()).orElse(Long.MAX_VALUE);
    }

    /** Adds what a later restore has found. That one may have come before the consumer had reached these offsets again. */
    public DeliveredOffsets plus(DeliveredOffsets later) {
        Map<String, Long> all = new TreeMap<>(topicId.equals(later.topicId) ? ends : Map.of());
        later.ends.forEach((output, end) -> all.merge(output, end, Math::max));
        return new DeliveredOffsets(later.topicId, all);
    }
}
