package io.millrace.ingest.connection;

import java.time.Duration;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** Sends requests to brokers. For any thread. */
@FunctionalInterface
public interface BrokerLink {
    /**
     * Sends the request once and waits for the answer.
     *
     * @throws KafkaException a {@link RetriableException} if there is no connection, or no answer in time
     */
    AbstractResponse ask(Node broker, Lane lane, String clientId, AbstractRequest.Builder<?> request, Duration timeout);
}
