package io.millrace.ingest.produce;

import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Tells at once what a producer finds out only after a minute: that there is no such topic, or that the brokers refuse us. */
final class TopicCheck {
    private static final int TIMEOUT_MS = 5000;
    private static final String CREATES_TOPICS = "auto.create.topics.enable";

    private final Map<String, Object> properties;
    private final String brokers;

    TopicCheck(KafkaClientConfig config, String clientId, String brokers) {
        this.properties = new HashMap<>(config.producerAdmin());
        this.brokers = brokers;
        properties.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, clientId + "-admin");
        properties.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        properties.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        properties.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        properties.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    }

    /**
     * Returns if messages may be sent, also when that cannot be told: the producer has more patience.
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
        }
    }

    /** Many brokers create a topic as soon as a producer asks for it. */
    private static boolean mayCreateTopics(Admin admin) {
        try {
            Collection<Node> nodes = answer(admin.describeCluster().nodes());
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER,
                    nodes.iterator().next().idString());
            return answer(admin.describeConfigs(List.of(broker)).all()).values()
                    .stream()
                    .map(config -> config.get(CREATES_TOPICS))
                    .noneMatch(entry -> entry != null && "false".equals(entry.value()));
        } catch (KafkaException e) {
            return true; // Not allowed to ask, or not known there.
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
