package io.millrace.ingest.peek;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.PooledLink;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.KafkaLogProbe;
import io.millrace.ingest.source.RangeClient;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/** The connections of one look into topics. Owned by the thread {@code kafka-peek}. Methods throw Kafka's exceptions. */
final class TopicQuestions implements AutoCloseable {
    private static final String CLIENT_ID = "millrace-peek";
    private static final int POLL_MESSAGES = 500;
    private static final int FETCH_BYTES = 2 << 20;
    private static final int PARTITION_FETCH_BYTES = 256 << 10;

    private final KafkaClientConfig config;
    private @Nullable PooledLink link;
    private @Nullable KnownBrokers brokers;
    private @Nullable RangeClient client;
    private List<Node> advertised = List.of();

    TopicQuestions(KafkaClientConfig config) {
        this.config = config;
    }

    /** The addresses that the brokers gave for themselves; empty before their first answer. */
    List<Node> advertised() {
        return advertised;
    }

    List<TopicSummary> topics() {
        List<MetadataResponseTopic> topics = allTopics();
        return summaries(topics, bounds(topics));
    }

    TopicSample sample(String name, int limit, Optional<Instant> since) {
        List<MetadataResponseTopic> topic = List.of(topic(name));
        Map<TopicPartition, LogBounds> bounds = bounds(topic);
        if (bounds.isEmpty()) {
            throw Errors.LEADER_NOT_AVAILABLE.exception("no partition of topic " + name + " has a leader");
        }
        TopicSummary summary = summaries(topic, bounds).getFirst();
        since.ifPresent(time -> KafkaLogProbe.offsetsAt(client(), bounds.keySet(), time, TopicPeek.ANSWER_TIMEOUT)
                .forEach((partition, start) -> bounds.computeIfPresent(partition,
                        (_, log) -> new LogBounds(Math.min(start, log.endOffsetExclusive()),
                                log.endOffsetExclusive()))));
        return new SampleReader(reader(), bounds, since.isEmpty(),
                Deadline.after(Ticker.SYSTEM, TopicPeek.READ_TIMEOUT))
                .read(summary, limit);
    }

    private List<MetadataResponseTopic> allTopics() {
        return metadata(MetadataRequest.Builder.allTopics()).stream()
                .filter(topic -> !topic.isInternal())
                .sorted(Comparator.comparing(MetadataResponseTopic::name))
                .toList();
    }

    private MetadataResponseTopic topic(String name) {
        MetadataResponseTopic topic = metadata(MetadataRequest.Builder.forTopicNames(List.of(name), false)).getFirst();
        Errors error = Errors.forCode(topic.errorCode());
        if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION || error == Errors.INVALID_TOPIC_EXCEPTION) {
            List<String> near = NearestNames.of(name, allTopics().stream().map(MetadataResponseTopic::name).toList());
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Topic '" + name + "' does not exist"
                    + (near.isEmpty() ? "" : ". Maybe you meant '" + near.getFirst() + "'?"));
        }
        if (error != Errors.NONE) {
            throw error.exception("topic " + name + ": " + error.message());
        }
        return topic;
    }

    private List<MetadataResponseTopic> metadata(MetadataRequest.Builder request) {
        MetadataResponse answer = (MetadataResponse) ask(request);
        advertised = List.copyOf(answer.brokers());
        return List.copyOf(answer.data().topics());
    }

    /** Leaves out topic partitions without a leader, so that they do not hide the others. */
    private Map<TopicPartition, LogBounds> bounds(List<MetadataResponseTopic> topics) {
        List<TopicPartition> partitions = topics.stream()
                .flatMap(topic -> topic.partitions()
                        .stream()
                        .filter(partition -> partition.leaderId() >= 0)
                        .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())))
                .toList();
        Map<TopicPartition, LogBounds> bounds = new LinkedHashMap<>();
        if (!partitions.isEmpty()) {
            client().assign(partitions); // or the client warns about each
            Map<TopicPartition, Long> starts = client().beginningOffsets(partitions, TopicPeek.ANSWER_TIMEOUT);
            Map<TopicPartition, Long> ends = client().endOffsets(partitions, TopicPeek.ANSWER_TIMEOUT);
            for (TopicPartition partition : partitions) {
                long end = ends.getOrDefault(partition, 0L);
                bounds.put(partition, new LogBounds(Math.min(end, starts.getOrDefault(partition, end)), end));
            }
        }
        return bounds;
    }

    private List<TopicSummary> summaries(List<MetadataResponseTopic> topics, Map<TopicPartition, LogBounds> bounds) {
        Map<String, Long> counts = new HashMap<>();
        Map<String, Long> removed = new HashMap<>();
        bounds.forEach((partition, log) -> {
            counts.merge(partition.topic(), log.endOffsetExclusive() - log.startOffset(), Long::sum);
            removed.merge(partition.topic(), log.startOffset(), Long::sum);
        });
        List<String> names = topics.stream().map(MetadataResponseTopic::name).toList();
        Map<String, Map<String, String>> configs = names.isEmpty() ? Map.of()
                : KafkaConnection.cleanupSettings(names, this::ask);
        return topics.stream().map(topic -> {
            Map<String, String> own = configs.getOrDefault(topic.name(), Map.of());
            String policy = own.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "");
            return new TopicSummary(topic.name(), topic.partitions().size(), counts.getOrDefault(topic.name(), 0L),
                    removed.getOrDefault(topic.name(), 0L),
                    policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                    Optional.ofNullable(own.get(TopicConfig.RETENTION_MS_CONFIG))
                            .filter(ms -> policy.contains(TopicConfig.CLEANUP_POLICY_DELETE) && ms.matches("\\d{1,18}"))
                            .map(ms -> Duration.ofMillis(Long.parseLong(ms))));
        }).toList();
    }

    /** A user is waiting, so each broker is tried only once. A refused connection is then an error at once. */
    private AbstractResponse ask(AbstractRequest.Builder<?> request) {
        KnownBrokers known = brokers();
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TopicPeek.READ_TIMEOUT);
        for (int triesLeft = known.known().size() - 1;; triesLeft--) {
            try {
                return known.askAny(request, TopicPeek.ANSWER_TIMEOUT);
            } catch (RetriableException e) {
                if (triesLeft <= 0 || deadline.isPassed()) {
                    throw e;
                }
            }
        }
    }

    private KnownBrokers brokers() {
        if (brokers == null) {
            AdminClientConfig admin = new AdminClientConfig(config.admin());
            link = new PooledLink(admin);
            brokers = new KnownBrokers(link, admin, CLIENT_ID);
        }
        return brokers;
    }

    private Consumer<ByteBuffer, ByteBuffer> client() {
        return reader().consumer();
    }

    private RangeClient reader() {
        if (client == null) {
            Map<String, Object> properties = KafkaConnection.consumerProperties(config, CLIENT_ID, POLL_MESSAGES);
            properties.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false); // whatever the section says
            properties.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES);
            properties.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, PARTITION_FETCH_BYTES);
            client = new RangeClient(properties);
        }
        return client;
    }

    @Override
    public void close() {
        if (link != null) {
            link.close();
        }
        if (client != null) {
            client.close();
        }
    }
}
