package io.millrace.ingest.fetch;

import io.millrace.ingest.connection.BrokerLink;
import io.millrace.ingest.connection.Lane;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends fetch sessions. A session belongs to no connection, so any will do. */
public final class FetchSessions {
    private static final Logger LOG = LoggerFactory.getLogger(FetchSessions.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private FetchSessions() {}

    /** One try; the broker drops the session by itself when it needs the room. */
    public static void end(BrokerLink link, Node broker, int sessionId) {
        if (sessionId == FetchMetadata.INVALID_SESSION_ID) {
            return;
        }
        try {
            var _ = link.ask(broker, Lane.QUESTIONS, BrokerWatch.CLIENT_ID,
                    FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), 0, 0, Map.of())
                            .metadata(new FetchMetadata(sessionId, FetchMetadata.FINAL_EPOCH)),
                    TIMEOUT);
        } catch (KafkaException | IllegalStateException e) { // IllegalStateException: the link was closed meanwhile
            LOG.debug("fetch session {} stays open at broker {}", sessionId, broker, e);
        }
    }
}
