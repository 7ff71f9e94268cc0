package io.millrace.ingest.fetch;

import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/** The connections of one fetcher. {@code versions} are those that the client finds out. */
record FetchNetwork(KafkaClient client, ApiVersions versions, Metrics metrics) implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 100;

    static FetchNetwork open(ConsumerConfig config, TopicMetadata metadata, LogContext log) {
        ApiVersions versions = new ApiVersions();
        Metrics metrics = new Metrics();
        return new FetchNetwork(ClientUtils.createNetworkClient(config, metrics, "consumer", log, versions, Time.SYSTEM,
                MAX_IN_FLIGHT, metadata, null, null), versions, metrics);
    }

    @Override
    public void close() {
        Utils.closeQuietly(client, "connections to brokers");
        Utils.closeQuietly(metrics, "metrics of fetching");
    }
}
