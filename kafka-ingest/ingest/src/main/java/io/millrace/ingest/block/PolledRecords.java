package io.millrace.ingest.block;

import io.millrace.ingest.fetch.BatchSlice;
import io.millrace.ingest.fetch.MessageRun;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** What polls brought and no block has taken yet. Owned by the consumer's thread. */
public final class PolledRecords {
    private final Deque<MessageRun> runs = new ArrayDeque<>();
    private final IdentityHashMap<MessageRun, DecodedSlice> decoded = new IdentityHashMap<>();

    public void add(Collection<MessageRun> polled) {
        runs.addAll(polled);
    }

    /** Puts what was split off the first run back in front of it. */
    public void addFirst(List<BatchSlice> slices) {
        slices.reversed().forEach(runs::addFirst);
    }

    public void decoded(MessageRun slice, DecodedSlice rows) {
        decoded.put(slice, rows);
    }

    /** What was decoded ahead of a run, once. */
    public @Nullable DecodedSlice takeDecoded(MessageRun run) {
        return decoded.remove(run);
    }

    public boolean hasDecoded() {
        return !decoded.isEmpty();
    }

    @Nullable
    public MessageRun first() {
        return runs.peekFirst();
    }

    /** Moves the runs of these topic partitions to the front, in their order. Returns false if there are none. */
    public boolean moveToFront(Predicate<TopicPartition> isWanted) {
        Map<Boolean, List<MessageRun>> divided = runs.stream()
                .collect(Collectors.partitioningBy(run -> isWanted.test(run.topicPartition())));
        List<MessageRun> wanted = divided.getOrDefault(true, List.of());
        runs.clear();
        runs.addAll(wanted);
        runs.addAll(divided.getOrDefault(false, List.of()));
        return !wanted.isEmpty();
    }

    public void removeFirst() {
        decoded.remove(runs.removeFirst());
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    public List<TopicPartition> topicPartitions() {
        return runs.stream().map(MessageRun::topicPartition).toList();
    }

    public void clear() {
        runs.clear();
        decoded.clear();
    }

    public void drop(Collection<TopicPartition> partitions) {
        runs.removeIf(run -> partitions.contains(run.topicPartition()));
        decoded.keySet().removeIf(run -> partitions.contains(run.topicPartition()));
    }
}
