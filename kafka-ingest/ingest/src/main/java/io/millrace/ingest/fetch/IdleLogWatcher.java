package io.millrace.ingest.fetch;

import io.millrace.coordination.thread.Threads;
import io.millrace.ingest.connection.BrokerLink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;

/**
 * Watches the logs of idle readers, with one long poll for each broker. It passes no messages on and handles no errors: whatever happens,
 * it wakes the reader, which then fetches by itself. For any thread.
 */
public final class IdleLogWatcher {
    /** Of the fetch request: Kafka 3.1. */
    public static final short FIRST_VERSION_WITH_IDS = 13;

    private final BrokerLink link;
    private final IsolationLevel isolation;
    /** The brokers that have a thread, and what it has yet to take up. Guarded by this. */
    private final Map<Node, List<BrokerWatch.Request>> wishes = new HashMap<>();

    public IdleLogWatcher(BrokerLink link, IsolationLevel isolation) {
        this.link = link;
        this.isolation = isolation;
    }

    /** The caller cancels the subscription when it is no longer needed. */
    public synchronized LogSubscription watch(List<LogEnd> logs, Runnable onChange) {
        LogSubscription subscription = new LogSubscription(logs.size(), onChange);
        for (LogEnd log : logs) {
            wishes.computeIfAbsent(log.broker(), broker -> {
                var _ = Threads.PLATFORM.start("kafka-lookout-" + broker.id(), () -> run(broker));
                return new ArrayList<>();
            }).add(new BrokerWatch.Request(log, subscription));
        }
        return subscription;
    }

    private void run(Node broker) {
        BrokerWatch watch = new BrokerWatch(link, broker, isolation);
        while (true) {
            List<BrokerWatch.Request> added;
            synchronized (this) {
                added = Objects.requireNonNull(wishes.remove(broker));
                if (added.isEmpty() && watch.isEmpty()) {
                    break;
                }
                wishes.put(broker, new ArrayList<>());
            }
            watch.poll(added);
        }
        watch.endSession();
    }
}
