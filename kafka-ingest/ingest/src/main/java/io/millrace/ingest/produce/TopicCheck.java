package io.millrace.ingest.produce;

import io.millrace.ingest.connection.RefusedAnswers;
import io.millrace.ingest.settings.ClientIds;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects at once what a producer finds out only after a minute: that there is no such topic, or that the brokers refuse us. */
final class TopicCheck {
    private static final Logger LOG = LoggerFactory.getLogger(TopicCheck.class);
    private static final String TRANSACTION_COPIES = "transaction.state.log.replication.factor";
    private static final int TIMEOUT_MS = 5000;
    private static final String CREATES_TOPICS = "auto.create.topics.enable";

    private final Map<String, Object> properties;
    private final String brokers;

    TopicCheck(KafkaClientConfig config, String clientId, String brokers) {
        this.properties = new HashMap<>(config.producerAdmin());
        this.brokers = brokers;
        properties.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, ClientIds.withSuffix(clientId, "-admin"));
        properties.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        properties.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        properties.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        properties.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    }

    /**
     * Returns if messages may be sent, also when that is not known: the producer has a longer timeout.
     *
     * @throws UserException BAD_ARGUMENTS (36): no such topic, and the brokers create none; NETWORK_ERROR (210): refused
     */
    void require(String topic) {
        try (Admin admin = Admin.create(properties)) {
            try {
                var _ = answer(admin.describeTopics(List.of(topic)).allTopicNames());
            } catch (UnknownTopicOrPartitionException e) {
                if (!mayCreateTopics(admin)) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS, "Topic " + topic + " does not exist on " + brokers,
                            e);
                }
            } finally {
                admin.close(Duration.ZERO);
            }
        } catch (AuthenticationException | TopicAuthorizationException e) {
            throw new UserException(ErrorCode.NETWORK_ERROR,
                    "Topic " + topic + " on " + brokers + " cannot be written to: " + e.getMessage(), e);
        } catch (org.apache.kafka.common.errors.RetriableException e) {
            // No answer in time.
            Optional<String> refused = RefusedAnswers.about(properties);
            if (refused.isPresent()) {
                throw new UserException(ErrorCode.NETWORK_ERROR,
                        "Topic " + topic + " cannot be written to: " + refused.get(), e);
            }
        }
    }

    /** Many brokers create a topic as soon as a producer asks for it. */
    private static boolean mayCreateTopics(Admin admin) {
        return !"false".equals(brokerSetting(admin, CREATES_TOPICS).orElse(""));
    }

    /** Empty if we may not ask, or the brokers do not know it. */
    private static Optional<String> brokerSetting(Admin admin, String name) {
        try {
            return answer(admin.describeCluster().nodes()).stream()
                    .findFirst()
                    .map(node -> settings(admin, ConfigResource.Type.BROKER, node.idString()).get(name));
        } catch (KafkaException e) {
            return Optional.empty();
        }
    }

    private static Map<String, String> settings(Admin admin, ConfigResource.Type type, String name) {
        Map<String, String> settings = new HashMap<>();
        answer(admin.describeConfigs(List.of(new ConfigResource(type, name))).all()).values()
                .stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.value() != null)
                .forEach(entry -> settings.put(entry.name(), entry.value()));
        return settings;
    }

    /** Empty if the brokers do not tell. */
    Optional<TopicRules> readRules(String topic) {
        return ask(admin -> settings(admin, ConfigResource.Type.TOPIC, topic)).map(settings -> new TopicRules(
                Optional.ofNullable(settings.get("max.message.bytes")).map(Long::parseLong).orElse(Long.MAX_VALUE),
                settings.getOrDefault("cleanup.policy", "").contains("compact"), TimestampWindow.of(settings)));
    }

    /**
     * Returns the topic's id, which is all zeros if the brokers report none.
     *
     * @throws KafkaException the brokers do not answer, or have no such topic
     */
    String readId(String topic) {
        try (Admin admin = Admin.create(properties)) {
            try {
                return String.valueOf(
                        answer(admin.describeTopics(List.of(topic)).allTopicNames()).values()
                                .iterator()
                                .next()
                                .topicId());
            } finally {
                admin.close(Duration.ZERO);
            }
        }
    }

    boolean isReachable() {
        return ask(admin -> answer(admin.describeCluster().nodes())).isPresent();
    }

    /** Detects at once if there are too few brokers to create the log of transactions. A producer would only time out. */
    Optional<String> whyNoTransactionLog() {
        return ask(admin -> {
            int count = answer(admin.describeCluster().nodes()).size();
            return brokerSetting(admin, TRANSACTION_COPIES)
                    .filter(copies -> Integer.parseInt(copies) > count && !exists(admin, "__transaction_state"))
                    .map(copies -> TRANSACTION_COPIES + " is " + copies + ", but the number of brokers is " + count);
        }).flatMap(reason -> reason);
    }

    private static boolean exists(Admin admin, String topic) {
        try {
            return !answer(admin.describeTopics(List.of(topic)).allTopicNames()).isEmpty();
        } catch (UnknownTopicOrPartitionException e) {
            return false;
        }
    }

    /** Empty without an answer. */
    private <T> Optional<T> ask(Function<Admin, T> question) {
        try (Admin admin = Admin.create(properties)) {
            try {
                return Optional.of(question.apply(admin));
            } finally {
                admin.close(Duration.ZERO);
            }
        } catch (KafkaException e) {
            LOG.debug("No answer from {}", brokers, e);
            return Optional.empty();
        }
    }

    private static <T> T answer(KafkaFuture<T> future) {
        try {
            return future.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new org.apache.kafka.common.errors.InterruptException(e);
        } catch (TimeoutException e) {
            throw new org.apache.kafka.common.errors.TimeoutException("no answer from the brokers", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known
                    : new KafkaException("the brokers did not answer", e.getCause());
        }
    }
}
