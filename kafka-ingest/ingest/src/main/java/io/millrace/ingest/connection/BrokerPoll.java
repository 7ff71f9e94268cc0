package io.millrace.ingest.connection;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks several brokers at once, each once. A broker that fails or is late is left out of the result. For any thread. */
public final class BrokerPoll {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerPoll.class);

    private final KnownBrokers brokers;
    private final Duration timeout;

    public BrokerPoll(KnownBrokers brokers, Duration timeout) {
        this.brokers = brokers;
        this.timeout = timeout;
    }

    public MetadataAnswers metadata(Collection<Node> asked, MetadataRequest.Builder request) {
        return new MetadataAnswers(askEach(asked, _ -> request, MetadataResponse.class));
    }

    /** The offsets at one of Kafka's special times. A leader answers only for the epoch that it is asked about. */
    public Map<TopicPartition, Long> offsets(Map<TopicPartition, PartitionLeader> leaders, long timeMs,
            IsolationLevel isolation) {
        Map<Node, Map<TopicPartition, ListOffsetsPartition>> questions = new HashMap<>();
        leaders.forEach((partition, leader) -> leader.node()
                .ifPresent(node -> questions.computeIfAbsent(node, _ -> new HashMap<>())
                        .put(partition, new ListOffsetsPartition().setPartitionIndex(partition.partition())
                                .setCurrentLeaderEpoch(leader.epoch())
                                .setTimestamp(timeMs))));
        Map<Node, ListOffsetsResponse> answers = askEach(questions.keySet(),
                node -> ListOffsetsRequest.Builder.forConsumer(true, isolation)
                        .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(questions.get(node)))
                        .setTimeoutMs((int) timeout.toMillis()),
                ListOffsetsResponse.class);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (ListOffsetsResponse answer : answers.values()) {
            for (var topic : answer.topics()) {
                for (var found : topic.partitions()) {
                    if (found.errorCode() == Errors.NONE.code() && found.offset() >= 0) {
                        offsets.put(new TopicPartition(topic.name(), found.partitionIndex()), found.offset());
                    }
                }
            }
        }
        return offsets;
    }

    private <T> Map<Node, T> askEach(Collection<Node> asked, Function<Node, AbstractRequest.Builder<?>> question,
            Class<T> kind) {
        Map<Node, T> answers = new ConcurrentHashMap<>();
        List<Task> tasks = new ArrayList<>();
        for (Node broker : asked) {
            tasks.add(Threads.PLATFORM.startLight("kafka-ask-" + broker.id(), () -> {
                try {
                    answers.put(broker,
                            kind.cast(brokers.ask(broker, Lane.QUESTIONS, question.apply(broker), timeout)));
                } catch (KafkaException | IllegalStateException e) { // IllegalStateException: the link was closed meanwhile
                    LOG.debug("broker {} gives no answer", broker, e);
                }
            }));
        }
        try {
            for (Task task : tasks) {
                boolean _ = task.join(timeout.multipliedBy(2));
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e); // sets the flag again
        }
        return Map.copyOf(answers);
    }
}
