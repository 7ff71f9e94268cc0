package io.millrace.ingest.produce;

import io.millrace.ingest.settings.ClientIds;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.ValueTranslation;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/** What a table's producer is made with: our defaults, the user's settings, and what follows from these. */
final class ProducerProperties {
    /** librdkafka's, too. Some brokers hang up on requests of more than 1,046,528 bytes. */
    private static final int MAX_REQUEST_BYTES = 1_000_000;
    /** Key and value of a message that surely fits into such a request with all that goes around them. */
    static final int MAX_USUAL_BYTES = MAX_REQUEST_BYTES - 1000;
    private static final int MAX_LARGE_REQUEST_BYTES = 16 << 20;
    private static final int REQUEST_TIMEOUT_MS = 30_000;
    private static final int LINGER_MS = 5;
    private static final int MOST_IN_FLIGHT_IN_ORDER = 5;

    /** For each request to the coordinators of transactions and groups. */
    static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(15);
    /** Enough for a large block on a slow link. After a crash, the next writer ends the transaction sooner. */
    private static final int TRANSACTION_TIMEOUT_MS = 300_000;

    private ProducerProperties() {}

    /** @throws UserException INVALID_CONFIG_PARAMETER (318): settings that contradict each other */
    static Map<String, Object> of(KafkaClientConfig config, String clientId) {
        Map<String, Object> properties = new HashMap<>();
        properties.put(ProducerConfig.CLIENT_ID_CONFIG, clientId);
        properties.put(ProducerConfig.LINGER_MS_CONFIG, LINGER_MS);
        properties.put(ProducerConfig.BATCH_SIZE_CONFIG, 256 << 10);
        properties.put(ProducerConfig.BUFFER_MEMORY_CONFIG, 64L << 20);
        properties.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, MAX_REQUEST_BYTES);
        properties.put(ProducerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        properties.put(ProducerConfig.METRIC_REPORTER_CLASSES_CONFIG, ""); // as for consumers: no JMX beans
        // With more, the first batches to a topic that was just created can arrive out of order and block each other for ever:
        // broker and client 4.3.1, seen.
        properties.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        properties.put(ProducerConfig.ACKS_CONFIG, "all");
        properties.putAll(config.producer());
        decideIdempotence(properties);
        fitTimes(properties);
        return properties;
    }

    /** Those of a second producer for messages that are larger than usual; the user's own limit counts for it, too. */
    static Map<String, Object> ofLarge(KafkaClientConfig config, String clientId) {
        Map<String, Object> properties = of(config, clientId);
        properties.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
                config.producer().getOrDefault(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, MAX_LARGE_REQUEST_BYTES));
        return properties;
    }

    /** Overrides the user's settings that rule transactions out. */
    static Map<String, Object> ofTransactions(KafkaClientConfig config, String clientId, String id,
            boolean isForLarge) {
        Map<String, Object> properties = isForLarge ? ofLarge(config, clientId) : of(config, clientId);
        properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
        properties.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, TRANSACTION_TIMEOUT_MS);
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, TRANSACTION_TIMEOUT.toMillis());
        if (!isIdempotent(properties)) {
            properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true");
            properties.put(ProducerConfig.ACKS_CONFIG, "all");
            properties.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
            properties.remove(ProducerConfig.RETRIES_CONFIG);
        }
        return properties;
    }

    /** Of the consumer that reads a producer's progress, with the producer's credentials. */
    static Map<String, Object> ofProgress(KafkaClientConfig config, String clientId, String group) {
        Map<String, Object> properties = new HashMap<>(config.producerAdmin());
        properties.putIfAbsent(ConsumerConfig.CLIENT_ID_CONFIG, ClientIds.withSuffix(clientId, "-progress"));
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        properties.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        properties.put(ConsumerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        // Brokers before Kafka 2.5 may answer with the offset before the last transaction.
        properties.put("internal.throw.on.fetch.stable.offset.unsupported", true);
        return properties;
    }

    static boolean isIdempotent(Map<String, Object> properties) {
        return String.valueOf(properties.get(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG)).equals("true");
    }

    static long maxMessageBytes(Map<String, Object> properties) {
        return Math.min(number(properties, ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 0),
                number(properties, ProducerConfig.BUFFER_MEMORY_CONFIG, 0));
    }

    /** On, unless a setting of the user's rules it out; brokers before Kafka 2.8 may require an ACL for it. */
    private static void decideIdempotence(Map<String, Object> properties) {
        String against = "";
        Object acks = properties.getOrDefault(ProducerConfig.ACKS_CONFIG, "all");
        if (!acks.equals("all")) {
            against = "acks = " + acks;
        } else if (number(properties, ProducerConfig.RETRIES_CONFIG, 1) == 0) {
            against = "retries = 0";
        } else if (number(properties, ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION,
                1) > MOST_IN_FLIGHT_IN_ORDER) {
            against = "max_in_flight > " + MOST_IN_FLIGHT_IN_ORDER;
        }
        Object asked = properties.putIfAbsent(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
                Boolean.toString(against.isEmpty()));
        if ("true".equals(asked) && !against.isEmpty()) {
            throw new UserException(ErrorCode.INVALID_CONFIG_PARAMETER,
                    "The settings enable_idempotence = true and " + against
                            + " of the <kafka> section exclude each other");
        }
    }

    /** The Java client wants the time for a message to be no less than what it may linger and one request may take. */
    private static void fitTimes(Map<String, Object> properties) {
        if (properties.containsKey(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG)) {
            long whole = Math.max(2, number(properties, ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 0));
            long linger = Math.min(number(properties, ProducerConfig.LINGER_MS_CONFIG, LINGER_MS), whole / 2);
            long request = Math.min(number(properties, ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS),
                    whole - linger);
            properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, (int) Math.min(Integer.MAX_VALUE, whole));
            properties.put(ProducerConfig.LINGER_MS_CONFIG, linger);
            properties.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) request);
        }
    }

    private static long number(Map<String, Object> properties, String name, long ifAbsent) {
        return ValueTranslation.whole(name, String.valueOf(properties.getOrDefault(name, ifAbsent)).strip());
    }
}
