package io.millrace.ingest.fetch;

import io.millrace.ingest.connection.AnswerLimit;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/** The connections of one fetcher. {@code versions} are those that the client finds out; {@code selector} is null without sockets. */
record FetchNetwork(KafkaClient client, ApiVersions versions, Metrics metrics,
        @Nullable Selector selector) implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 100;

    static FetchNetwork open(ConsumerConfig config, TopicMetadata metadata, AnswerMemory memory, Time time,
            LogContext log) {
        ApiVersions versions = new ApiVersions();
        Metrics metrics = new Metrics();
        // The memory has the table's own limit.
        Selector selector = new Selector(AnswerLimit.MAX_BYTES,
                config.getLong(ConsumerConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG), metrics,
                time, "consumer", Map.of(), true, false,
                ClientUtils.createChannelBuilder(config, time, log), memory, log);
        return new FetchNetwork(
                new NetworkClient(selector, metadata, config.getString(ConsumerConfig.CLIENT_ID_CONFIG), MAX_IN_FLIGHT,
                        config.getLong(ConsumerConfig.RECONNECT_BACKOFF_MS_CONFIG),
                        config.getLong(ConsumerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                        config.getInt(ConsumerConfig.SEND_BUFFER_CONFIG),
                        config.getInt(ConsumerConfig.RECEIVE_BUFFER_CONFIG),
                        config.getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG),
                        config.getLong(ConsumerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                        config.getLong(ConsumerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG), time, true,
                        versions, log,
                        config.getLong(CommonClientConfigs.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG),
                        MetadataRecoveryStrategy
                                .forName(config.getString(CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG)),
                        BootstrapConfiguration.DISABLED,
                        config.getBoolean(CommonClientConfigs.METADATA_CLUSTER_CHECK_ENABLE_CONFIG)),
                versions, metrics, selector);
    }

    /** Of the answers that have memory and are not complete yet. */
    long receivingBytes() {
        long bytes = 0;
        if (selector != null) {
            for (KafkaChannel channel : selector.channels()) {
                NetworkReceive receive = channel.currentReceive();
                bytes += receive != null && receive.memoryAllocated() ? receive.size() : 0;
            }
        }
        return bytes;
    }

    /** Handles what has come. The selector would keep the answers until its next poll. */
    void poll(long timeoutMs, long nowMs) {
        var _ = client.poll(timeoutMs, nowMs);
        if (selector != null) {
            selector.clearCompletedReceives();
        }
    }

    @Override
    public void close() {
        Utils.closeQuietly(client, "connections to brokers");
        Utils.closeQuietly(metrics, "metrics of fetching");
    }
}
