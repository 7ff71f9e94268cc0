package io.millrace.ingest.produce;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.formats.layout.SchemalessLayout;
import io.millrace.formats.output.OutputFormats;
import io.millrace.ingest.connection.ClockWatch;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the topic of one Kafka table. For any thread: INSERTs share one client, which is made at the first of them, and another
 * one for large messages, made at the first of these.
 */
public final class KafkaTableProducer implements TransactionalTopic, AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RULES_LIFETIME = Duration.ofMinutes(1);
    /** More than it takes to narrow the timestamps down to the present. */
    private static final int MAX_TRIES = 12;

    private final KafkaTableSettings settings;
    private final KafkaClientConfig config;
    private final Schema schema;
    private final FormatSettings format;
    private final String clientId;
    private final KeyPartitioner partitioner;
    private final TopicTimestamps timestamps;
    private final ClockWatch clock = ClockWatch.ofSystem();
    private @Nullable Producer<byte[], byte[]> client;
    private @Nullable Producer<byte[], byte[]> largeClient;
    private boolean isClosed;
    /** The topic's existence is checked once; the client reports later changes. */
    private volatile boolean isTopicKnown;
    private volatile @Nullable KnownRules rules;

    private record KnownRules(TopicRules topic, Map<String, Object> producer, Deadline expiry) {}

    /**
     * Contacts no broker.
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
        this.timestamps = new TopicTimestamps(String.join(",", settings.topics()),
                () -> brokers().readRules(topic()).map(TopicRules::timestamps), InstantSource.system());
    }

    /**
     * Begins one INSERT; for one thread, which closes it.
     *
     * @throws UserException NOT_IMPLEMENTED (48) if the table has several topics, UNKNOWN_FORMAT (73), BAD_ARGUMENTS (36) if the
     *                       topic does not exist
     */
    public KafkaInsert begin() {
        String topic = topic();
        MessageWriter writer = newWriter();
        requireTopic(); // first, since a client that is refused at its start is of no use later
        return new KafkaInsert(client(), this::largeClient, topic, writer, partitioner, timestamps, this::discard);
    }

    /**
     * Sends a view's rows at least once, and returns when the brokers have them. A refusal of timestamps is followed by another try
     * that replaces more of them.
     *
     * @throws UserException as an INSERT does
     */
    public void deliver(Block rows, Runnable beforeFlush) {
        for (int tries = 1;; tries++) {
            TopicTimestamps.Delivery delivery = timestamps.begin();
            try {
                KafkaInsert insert = begin();
                insert.deliver(rows, delivery);
                beforeFlush.run();
                insert.finish();
                delivery.succeeded();
                return;
            } catch (UserException e) {
                if (!delivery.learnFromFailure() || tries == MAX_TRIES) {
                    throw e;
                }
            }
        }
    }

    public Restamped restamped() {
        return timestamps.restamped();
    }

    /** The next INSERT gets a new client. */
    private void discard(Producer<byte[], byte[]> refused) {
        synchronized (this) {
            client = refused.equals(client) ? null : client;
            largeClient = refused.equals(largeClient) ? null : largeClient;
        }
        isTopicKnown = false;
        refused.close(Duration.ZERO);
    }

    private String topic() {
        return onlyTopic(settings);
    }

    /**
     * Needs no broker and no schema of the format.
     *
     * @throws UserException why a table with these settings and columns could write no row at all
     */
    public static void checkWritable(KafkaTableSettings settings, Schema schema) {
        var _ = onlyTopic(settings);
        if (!OutputFormats.isKnown(settings.format())) {
            throw new UserException(ErrorCode.UNKNOWN_FORMAT, "The format " + settings.format() + " cannot be written");
        }
        SchemalessLayout.checkFormat(settings.format(), schema, false);
    }

    private static String onlyTopic(KafkaTableSettings settings) {
        if (settings.topics().size() != 1 || TopicPattern.isPattern(settings.topics().getFirst())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Can't write to Kafka table with multiple topics!");
        }
        return settings.topics().getFirst();
    }

    private MessageWriter newWriter() {
        MessageColumns columns = new MessageColumns(schema, settings.output().mapsVirtualColumns());
        return new MessageWriter(columns, settings.format(),
                OutputFormats.encoder(settings.format(), columns.payloadSchema(), format),
                settings.maxRowsPerMessage());
    }

    private TopicCheck brokers() {
        return new TopicCheck(config, clientId, settings.brokerList());
    }

    private void requireTopic() {
        if (!isTopicKnown) {
            brokers().require(topic());
            isTopicKnown = true;
        }
    }

    /** Encodes rows as {@link PackedMessages}. */
    public Block pack(Block rows) {
        PackedMessages packed = new PackedMessages();
        newWriter().write(rows, packed::add);
        return packed.build();
    }

    /**
     * Refuses packed messages that are known not to fit the topic. Once committed, they would hold up all later ones.
     *
     * @throws UserException with the reason
     */
    @Override
    public void requireSendable(Block packed, Ticker ticker) {
        KnownRules known = rules;
        if (known == null || known.expiry().isPassed()
                || known.topic().refusal(topic(), packed, known.producer()).isPresent()) {
            known = new KnownRules(
                    brokers().readRules(topic()).orElse(known == null ? TopicRules.UNKNOWN : known.topic()),
                    ProducerProperties.ofLarge(config, clientId), Deadline.after(ticker, RULES_LIFETIME));
            rules = known;
            known.topic().refusal(topic(), packed, known.producer()).ifPresent(refusal -> { throw refusal; });
        }
    }

    /**
     * Tries a transaction with this id, and returns why there can be none.
     *
     * @throws UserException the topic cannot be written to at all now, so nothing is known
     */
    @Override
    public Optional<String> probeTransactions(String id) {
        String topic = topic();
        if (!ProducerProperties.isIdempotent(ProducerProperties.of(config, clientId))) {
            return Optional.of(
                    "acks, retries, max_in_flight or enable_idempotence in the <kafka> section rule transactions out");
        }
        try {
            requireTopic();
            var _ = client().partitionsFor(topic); // waits for the brokers, and lets them create the topic
        } catch (KafkaException e) {
            throw new UserException(
                    e instanceof TimeoutException ? ErrorCode.TIMEOUT_EXCEEDED : ErrorCode.NETWORK_ERROR,
                    "Topic " + topic + " on " + settings.brokerList() + " is not available: " + e.getMessage(), e);
        }
        Optional<String> obstacle = brokers().whyNoTransactionLog()
                .or(() -> KafkaTransactions.probe(config, clientId, topic, id, timestamps, brokers()));
        if (obstacle.isPresent() && !brokers().isReachable()) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "No answer from " + settings.brokerList());
        }
        return obstacle;
    }

    /** A new client for messages up to this size. The caller closes it. */
    @Override
    public TopicTransactions openTransactions(String id, int largestBytes) {
        return KafkaTransactions.open(config, clientId, topic(), id, largestBytes, timestamps, brokers());
    }

    /**
     * What would go wrong at the first INSERT, as far as settings tell. Contacts no broker.
     *
     * @throws UserException INVALID_CONFIG_PARAMETER (318)
     */
    public void check() {
        var _ = ProducerProperties.of(config, clientId);
    }

    private synchronized Producer<byte[], byte[]> client() {
        requireOpen();
        if (clock.wasSetBack()) {
            takeClients().forEach(each -> each.close(Duration.ZERO));
        }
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
            open = takeClients();
        }
        open.forEach(each -> each.close(CLOSE_TIMEOUT));
    }

    /** Returns the open clients for the caller to close. The next INSERT gets new ones. */
    private synchronized List<Producer<byte[], byte[]>> takeClients() {
        List<Producer<byte[], byte[]>> open = Stream.of(Optional.ofNullable(largeClient), Optional.ofNullable(client))
                .flatMap(Optional::stream)
                .toList();
        largeClient = null;
        client = null;
        return open;
    }
}
