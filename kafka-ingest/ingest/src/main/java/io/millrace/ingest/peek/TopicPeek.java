package io.millrace.ingest.peek;

import io.millrace.coordination.thread.Threads;
import io.millrace.ingest.connection.RefusedAnswers;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.utils.Utils;

/**
 * Asks the brokers about their topics. Each call has connections and a thread of its own, since Kafka's client, a login and the lookup
 * of a name cannot be cancelled in another way. Any thread.
 *
 * <p>Its methods throw a {@link UserException}: NETWORK_ERROR (210) if no broker answers, AUTHENTICATION_FAILED (516) for a refused login,
 * ACCESS_DENIED (497) for a topic that the login may not read, and BAD_ARGUMENTS (36) for one that does not exist.
 *
 * @param checkRunning is called while the caller waits, and ends the call by throwing
 */
public record TopicPeek(KafkaClientConfig config, Runnable checkRunning) {
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);
    static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final long CHECK_INTERVAL_MS = 50;

    /** By name, without Kafka's internal ones. */
    public List<TopicSummary> topics() {
        return ask(TopicQuestions::topics);
    }

    /** Up to {@code limit} messages, spread evenly over the topic partitions: the newest, or the first ones since a time. */
    public TopicSample sample(String topic, int limit, Optional<Instant> since) {
        return ask(questions -> questions.sample(topic, limit, since));
    }

    private <T> T ask(Function<TopicQuestions, T> question) {
        FutureTask<T> answer = new FutureTask<>(() -> {
            try (TopicQuestions questions = new TopicQuestions(config)) {
                try {
                    return question.apply(questions);
                } catch (KafkaException e) {
                    throw explained(e, questions.advertised());
                }
            }
        });
        var _ = Threads.PLATFORM.start("kafka-peek", answer);
        try {
            while (true) {
                try {
                    return answer.get(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    checkRunning.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "The query was cancelled", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } finally {
            answer.cancel(true);
        }
    }

    private UserException explained(KafkaException e, List<Node> advertised) {
        String kafka = "Kafka at " + config.admin().get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        String reason = RefusedAnswers.about(config.admin(), advertised).orElseGet(() -> reasonOf(e));
        return switch (e) {
            case AuthenticationException _ -> new UserException(ErrorCode.AUTHENTICATION_FAILED, kafka
                    + " has refused the login: " + reason
                    + ". Check the user, the password, the mechanism and the certificates", e);
            case AuthorizationException _ -> new UserException(ErrorCode.ACCESS_DENIED,
                    kafka + " does not allow this login to read: " + reason, e);
            case RetriableException _ -> new UserException(ErrorCode.NETWORK_ERROR,
                    kafka + " does not answer: " + reason + ". " + advice(advertised), e);
            default -> new UserException(ErrorCode.NETWORK_ERROR, kafka + " cannot be read: " + reason, e);
        };
    }

    /** "Failed to construct kafka consumer" has the reason in its cause. */
    private static String reasonOf(KafkaException e) {
        Throwable told = e.getClass() == KafkaException.class && e.getCause() != null ? e.getCause() : e;
        return String.valueOf(told.getMessage()).replaceFirst("\\.$", "");
    }

    private static String advice(List<Node> advertised) {
        return advertised.isEmpty()
                ? "Check the address as the node sees it, and whether the brokers need kafka_security_protocol"
                : advertised.stream()
                        .limit(3)
                        .map(broker -> Utils.formatAddress(broker.host(), broker.port()))
                        .collect(Collectors.joining(", ", "The brokers give their addresses as ",
                                ": check that the node can reach these (advertised.listeners)"));
    }
}
