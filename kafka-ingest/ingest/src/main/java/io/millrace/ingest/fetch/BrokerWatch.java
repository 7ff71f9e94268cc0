package io.millrace.ingest.fetch;

import io.millrace.ingest.connection.BrokerLink;
import io.millrace.ingest.connection.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The long poll of an {@link IdleLogWatcher} at one broker. Owned by the thread {@code kafka-lookout-<broker>}. */
final class BrokerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerWatch.class);
    static final String CLIENT_ID = "millrace-lookout";
    private static final int MAX_WAIT_MS = 1000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    record Request(LogEnd log, LogSubscription subscription) {}

    /** Several tables may read one topic. */
    private record Watched(LogEnd log, FetchRequest.PartitionData question, List<LogSubscription> alarms) {}

    private final BrokerLink link;
    private final Node broker;
    private final IsolationLevel isolation;
    private final FetchSessionHandler session;
    private final Map<TopicPartition, Watched> logs = new HashMap<>();

    BrokerWatch(BrokerLink link, Node broker, IsolationLevel isolation) {
        this.link = link;
        this.broker = broker;
        this.isolation = isolation;
        this.session = new FetchSessionHandler(new LogContext("[lookout] "), broker.id());
    }

    boolean isEmpty() {
        return logs.isEmpty();
    }

    /** Asks once, and wakes the readers of the logs that have changed. */
    void poll(List<Request> added) {
        logs.values().forEach(watched -> watched.alarms().removeIf(LogSubscription::isOver));
        logs.values().removeIf(watched -> watched.alarms().isEmpty());
        added.forEach(this::add);
        if (logs.isEmpty()) {
            return;
        }
        try {
            ask();
        } catch (RuntimeException e) {
            LOG.debug("broker {} cannot be watched; its readers ask for themselves", broker, e);
            session.handleError(e);
            logs.values().forEach(watched -> watched.alarms().forEach(LogSubscription::goOff));
        }
    }

    private void add(Request wanted) {
        LogEnd log = wanted.log();
        // One byte ends the wait. The broker then sends one batch, and only the new ends of the other logs.
        Watched watched = logs
                .computeIfAbsent(log.partition(),
                        _ -> new Watched(log,
                                new FetchRequest.PartitionData(log.topicId(), log.bounds().endOffsetExclusive(),
                                        FetchRequest.INVALID_LOG_START_OFFSET, 1, log.leaderEpoch()),
                                new ArrayList<>()));
        if (watched.log().equals(log)) {
            watched.alarms().add(wanted.subscription());
            wanted.subscription().watched();
        } else {
            wanted.subscription().goOff();
        }
    }

    private void ask() {
        FetchSessionHandler.Builder builder = session.newBuilder(logs.size(), false);
        logs.forEach((partition, watched) -> builder.add(partition, watched.question()));
        FetchSessionHandler.FetchRequestData data = builder.build();
        FetchRequest.Builder request = new FetchRequest.Builder(IdleLogWatcher.FIRST_VERSION_WITH_IDS,
                ApiKeys.FETCH.latestVersion(), FetchRequest.CONSUMER_REPLICA_ID, -1, MAX_WAIT_MS, 1, data.toSend())
                .isolationLevel(isolation)
                .metadata(data.metadata())
                .removed(data.toForget())
                .replaced(data.toReplace());
        FetchResponse answer = (FetchResponse) link.ask(broker, Lane.WAITS, CLIENT_ID, request, TIMEOUT);
        if (answer.throttleTimeMs() > 0) {
            throw new KafkaException("the broker throttles fetches");
        }
        if (!session.handleResponse(answer, IdleLogWatcher.FIRST_VERSION_WITH_IDS)) {
            if (data.metadata().isFull()) {
                throw new KafkaException("the broker refuses a new fetch session: " + answer.error());
            }
            return; // the next request starts a new session
        }
        answer.responseData(session.sessionTopicNames(), IdleLogWatcher.FIRST_VERSION_WITH_IDS)
                .forEach((partition, told) -> {
                    Watched watched = logs.get(partition);
                    if (watched != null && hasChanged(watched.log().bounds(), told)) {
                        watched.alarms().forEach(LogSubscription::goOff);
                    }
                });
    }

    private boolean hasChanged(LogBounds known, FetchResponseData.PartitionData told) {
        long end = isolation == IsolationLevel.READ_COMMITTED && told.lastStableOffset() >= 0 ? told.lastStableOffset()
                : told.highWatermark();
        return told.errorCode() != Errors.NONE.code() || FetchResponse.recordsSize(told) > 0
                || FetchResponse.isPreferredReplica(told) || end != known.endOffsetExclusive()
                || told.logStartOffset() > known.startOffset();
    }

    void endSession() {
        FetchSessions.end(link, broker, session.sessionId());
    }
}
