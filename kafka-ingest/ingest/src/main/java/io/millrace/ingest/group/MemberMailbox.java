package io.millrace.ingest.group;

import io.millrace.coordination.time.Ticker;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** What a member and its consumer tell each other. For their two threads. */
final class MemberMailbox {
    private final Ticker ticker;
    private final Runnable wakeConsumer;
    /** At most three, because the member does not join before they are handled. */
    private final Queue<Consumer<ConsumerRebalanceListener>> changes = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable RuntimeException> refusal = new AtomicReference<>();
    private final Map<TopicPartition, OffsetAndMetadata> offsets = new ConcurrentHashMap<>();
    private final AtomicBoolean isRejoinAsked = new AtomicBoolean();
    private volatile @Nullable RuntimeException failure;
    private volatile boolean isPolling;
    private volatile long polledNs;

    MemberMailbox(Ticker ticker, Runnable wakeConsumer) {
        this.ticker = ticker;
        this.wakeConsumer = wakeConsumer;
        this.polledNs = ticker.nanoTime();
    }

    void post(Consumer<ConsumerRebalanceListener> change) {
        changes.add(change);
        wakeConsumer.run();
    }

    /** Thrown once; the member goes on. */
    void refuse(RuntimeException why) {
        refusal.set(why);
        wakeConsumer.run();
    }

    /** Thrown from now on. */
    void fail(RuntimeException why) {
        failure = why;
        wakeConsumer.run();
    }

    void askToRejoin() {
        isRejoinAsked.set(true);
    }

    /** True once after each request. */
    boolean takeRejoin() {
        return isRejoinAsked.getAndSet(false);
    }

    boolean hasChanges() {
        return !changes.isEmpty();
    }

    boolean hasNews() {
        return hasChanges() || refusal.get() != null || failure != null;
    }

    void deliver(ConsumerRebalanceListener listener) {
        setPolling(false); // a listener that hangs must not keep the membership
        while (hasChanges()) {
            try {
                changes.element().accept(listener);
            } finally {
                changes.remove();
            }
        }
        RuntimeException thrown = failure != null ? failure : refusal.getAndSet(null);
        if (thrown != null) {
            throw thrown;
        }
    }

    /** The offsets that are not committed to the group yet. Both threads change the map. */
    Map<TopicPartition, OffsetAndMetadata> offsets() {
        return offsets;
    }

    void setPolling(boolean polling) {
        polledNs = ticker.nanoTime();
        isPolling = polling;
    }

    long silentNs() {
        return isPolling ? 0 : ticker.nanoTime() - polledNs;
    }
}
