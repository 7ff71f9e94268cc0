package io.millrace.ingest.block;

import io.millrace.ingest.fetch.MessageRun;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** What polls brought and no block has taken yet. Owned by the consumer's thread. */
public final class PolledRecords {
    private final Deque<MessageRun> runs = new ArrayDeque<>();

    public void add(Collection<MessageRun> polled) {
        runs.addAll(polled);
    }

    @Nullable
    public MessageRun first() {
        return runs.peekFirst();
    }

    public void removeFirst() {
        runs.removeFirst();
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    public List<TopicPartition> topicPartitions() {
        return runs.stream().map(MessageRun::topicPartition).toList();
    }

    public void clear() {
        runs.clear();
    }

    public void drop(Collection<TopicPartition> partitions) {
        runs.removeIf(run -> partitions.contains(run.topicPartition()));
    }
}
