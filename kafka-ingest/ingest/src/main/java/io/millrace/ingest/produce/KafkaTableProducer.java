package io.millrace.ingest.produce;

import io.millrace.formats.output.OutputFormats;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the topic of one Kafka table. For any thread: INSERTs share one client, which is made at the first of them, and another
 * one for large messages, made at the first of these.
 */
public final class KafkaTableProducer implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final KafkaTableSettings settings;
    private final KafkaClientConfig config;
    private final Schema schema;
    private final FormatSettings format;
    private final String clientId;
    private final KeyPartitioner partitioner;
    private @Nullable Producer<byte[], byte[]> client;
    private @Nullable Producer<byte[], byte[]> largeClient;
    private boolean isClosed;
    /** Asked for once; what happens to it later the client tells. */
    private volatile boolean isTopicKnown;

    /**
     * Contacts nobody.
     *
     * @param schema     the table's columns
     * @param baseFormat format settings of the server; those of the table are laid over them
     * @param clientId   for the brokers' logs, unless the configuration names another
     */
    public KafkaTableProducer(KafkaTableSettings settings, KafkaClientConfig config, Schema schema,
            FormatSettings baseFormat, String clientId) {
        this.settings = settings;
        this.config = config;
        this.schema = schema;
        this.format = baseFormat.with(settings.formatSettings());
        this.clientId = clientId;
        this.partitioner = KeyPartitioner.byName(config.partitioner());
    }

    /**
     * Begins one INSERT; for one thread, which closes it.
     *
     * @throws UserException NOT_IMPLEMENTED (48) if the table has several topics, UNKNOWN_FORMAT (73), BAD_ARGUMENTS (36) if the
     *                       topic does not exist
     */
    public KafkaInsert begin() {
        if (settings.topics().size() != 1 || TopicPattern.isPattern(settings.topics().getFirst())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Can't write to Kafka table with multiple topics!");
        }
        MessageColumns columns = new MessageColumns(schema, settings.output().mapsVirtualColumns());
        MessageWriter writer = new MessageWriter(columns, settings.format(),
                OutputFormats.encoder(settings.format(), columns.payloadSchema(), format),
                settings.maxRowsPerMessage());
        String topic = settings.topics().getFirst();
        Producer<byte[], byte[]> open = client();
        if (!isTopicKnown) {
            new TopicCheck(config, clientId, settings.brokerList()).require(topic);
            isTopicKnown = true;
        }
        return new KafkaInsert(open, this::largeClient, topic, writer, partitioner);
    }

    /**
     * What would go wrong at the first INSERT, as far as settings tell. Contacts nobody.
     *
     * @throws UserException INVALID_CONFIG_PARAMETER (318)
     */
    public void check() {
        var _ = ProducerProperties.of(config, clientId);
    }

    private synchronized Producer<byte[], byte[]> client() {
        requireOpen();
        if (client == null) {
            client = newClient(ProducerProperties.of(config, clientId));
        }
        return client;
    }

    private synchronized Producer<byte[], byte[]> largeClient() {
        requireOpen();
        if (largeClient == null) {
            largeClient = newClient(ProducerProperties.ofLarge(config, clientId));
        }
        return largeClient;
    }

    private void requireOpen() {
        if (isClosed) {
            throw new UserException(ErrorCode.ABORTED, "The Kafka table is being detached");
        }
    }

    private Producer<byte[], byte[]> newClient(Map<String, Object> properties) {
        try {
            return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
        } catch (KafkaException e) {
            throw new UserException(ErrorCode.NETWORK_ERROR, "No Kafka producer for " + settings.brokerList() + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    /** Ends the clients; INSERTs that are not flushed fail. Waits a moment at most. */
    @Override
    public void close() {
        List<Producer<byte[], byte[]>> open;
        synchronized (this) {
            isClosed = true;
            open = Stream.of(Optional.ofNullable(largeClient), Optional.ofNullable(client))
                    .flatMap(Optional::stream)
                    .toList();
            largeClient = null;
            client = null;
        }
        open.forEach(each -> each.close(CLOSE_TIMEOUT));
    }
}
