package io.millrace.ingest.fetch;

import io.millrace.ingest.connection.PartitionLeader;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** What a fetcher learns, and gets done, over other connections than its own. No method waits. For any thread. */
public interface SideChannel {
    /** For a fetcher that is on its own. */
    SideChannel NONE = new SideChannel() {
        @Override
        public Optional<PartitionLeader> leader(TopicPartition partition) {
            return Optional.empty();
        }

        @Override
        public void endSession(Node broker, int sessionId) {}
    };

    /** The leader that several brokers have named lately. */
    Optional<PartitionLeader> leader(TopicPartition partition);

    /** Frees a fetch session. A broker has room for only so many, and keeps an unused one for minutes. */
    void endSession(Node broker, int sessionId);
}
