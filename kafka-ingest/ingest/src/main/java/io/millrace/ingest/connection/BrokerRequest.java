package io.millrace.ingest.connection;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** A request on its way. A caller that gives up cancels {@code answer}. */
record BrokerRequest(Route route, String clientId, AbstractRequest.Builder<?> body, long createdMs,
        CompletableFuture<AbstractResponse> answer) {

    record Route(String host, int port, Lane lane) {
        String address() {
            return host + ":" + port;
        }
    }
}
