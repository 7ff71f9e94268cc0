package io.millrace.ingest.memory;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.produce.PackedValues;
import io.millrace.ingest.produce.TopicTransactions;
import io.millrace.ingest.produce.TransactionalTopic;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/**
 * An output topic with transactions, as a reader with {@code read_committed} sees it. Opening a transactional id fences its earlier
 * writers. The messages of a transaction and its progress become visible together. For any thread.
 */
public final class SimulatedOutput {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final List<String> committed = new ArrayList<>();
    private final Map<String, Integer> epochs = new HashMap<>();
    private final Map<String, TopicTransactions.Progress> progresses = new HashMap<>();

    /** The values of the committed messages, in order. */
    public synchronized List<String> values() {
        return List.copyOf(committed);
    }

    /** The topic as one process reaches it. Each call can fail before or after it has had its effect. */
    public TransactionalTopic from(SimulatedRecordSources process) {
        return new TransactionalTopic() {
            @Override
            public void requireSendable(Block packed, Ticker ticker) {
                // The topic has no limits.
            }

            @Override
            public Optional<String> probeTransactions(String id) {
                return call(process, Optional::empty);
            }

            @Override
            public TopicTransactions openTransactions(String id, int largestBytes) {
                return new Writer(process, id, call(process, () -> epochs.merge(id, 1, Integer::sum)));
            }
        };
    }

    private <T> T call(SimulatedRecordSources process, Supplier<T> effect) {
        try {
            return process.askCoordinator(BrokerCall.COMMIT_SYNC, TIMEOUT, () -> {
                synchronized (this) {
                    return effect.get();
                }
            });
        } catch (KafkaException e) {
            throw new RetriableException("the brokers have not answered: " + e.getMessage(), e);
        }
    }

    /** Owned by one thread. */
    private final class Writer implements TopicTransactions {
        private final SimulatedRecordSources process;
        private final String id;
        private final int epoch;
        private final List<String> open = new ArrayList<>();

        Writer(SimulatedRecordSources process, String id, int epoch) {
            this.process = process;
            this.id = id;
            this.epoch = epoch;
        }

        @Override
        public Optional<TopicTransactions.Progress> readProgress() {
            return call(process, () -> Optional.ofNullable(progresses.get(id)));
        }

        @Override
        public String readTopicIdentity() {
            return call(process, () -> "simulated");
        }

        @Override
        public boolean isReusable() {
            return true; // no request is under way after its call has returned
        }

        @Override
        public boolean isFor(int messageBytes) {
            return true;
        }

        @Override
        public void send(Block packed) {
            open.addAll(PackedValues.of(packed));
        }

        @Override
        public void commit(TopicTransactions.Progress progress) {
            var _ = call(process, () -> {
                if (epochs.get(id) != epoch) {
                    throw new RetriableException("a later writer has fenced epoch " + epoch + " of " + id);
                }
                progresses.put(id, progress);
                return committed.addAll(open);
            });
            open.clear();
        }

        @Override
        public void close() {
            open.clear();
        }
    }
}
