package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.PolledRecords;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.block.UnknownSchemaPolicy;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.block.VirtualColumns;
import io.millrace.ingest.connection.RefusedAnswers;
import io.millrace.ingest.fetch.ListedRun;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.KafkaLogProbe;
import io.millrace.ingest.source.NarrowingPoll;
import io.millrace.ingest.source.SelectCommit;
import io.millrace.ingest.source.ViewDeserializer;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.UnknownSchemaException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * A direct SELECT from a Kafka table: the messages from where the group stands to where the topics end when the reader is opened.
 * It does not join the group, and only {@link #commit} moves its offsets. Owned by
 * one thread, which closes it.
 */
public final class KafkaTableReader implements AutoCloseable {
    /** Small, so that a LIMIT ends early. */
    private static final int BLOCK_ROWS = 8192;
    private static final int FETCH_BYTES = 1 << 20;
    private static final Duration POLL = Duration.ofMillis(100);

    private final KafkaTableSettings settings;
    private final String table;
    private final Schema columns;
    private final Set<VirtualColumn> virtuals;
    private final RecordDecoder decoder;
    private final Consumer<ByteBuffer, ByteBuffer> client;
    private final ViewDeserializer values;
    private final Duration timeout;
    private final PolledRecords polled = new PolledRecords();
    /** Where to stop; a topic partition that is read to there is removed. */
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final Schema schema;
    private final UnknownSchemaPolicy doubt = new UnknownSchemaPolicy();
    private long broken;
    private @Nullable SelectCommit positions;

    private KafkaTableReader(KafkaTableSettings settings, String table, Schema columns, Set<VirtualColumn> virtuals,
            RecordDecoder decoder, Consumer<ByteBuffer, ByteBuffer> client, ViewDeserializer values, Duration timeout) {
        this.settings = settings;
        this.table = table;
        this.columns = columns;
        this.virtuals = virtuals;
        this.decoder = decoder;
        this.client = client;
        this.values = values;
        this.timeout = timeout;
        List<Field> fields = new ArrayList<>(columns.fields());
        virtuals.forEach(column -> fields.add(new Field(column.columnName(), column.type())));
        this.schema = new Schema(fields);
    }

    /**
     * Finds out where to start and where to end.
     *
     * @param columns  the table's columns
     * @param wanted   columns that the query reads; virtual ones that are not in it are not built
     * @param ledgers  where the group stands is what its ledgers say, then what Kafka says
     * @param timeout  wait for an answer of the brokers
     * @throws UserException no broker answers, no such topic, unknown format
     */
    public static KafkaTableReader open(KafkaTableSettings settings, KafkaClientConfig config, String table,
            Schema columns,
            Set<String> wanted, FormatSettings baseFormat, Ledgers ledgers, Duration timeout) {
        return open(settings, config, table, columns, wanted,
                decoder(columns, settings, baseFormat), ledgers, timeout);
    }

    static KafkaTableReader open(KafkaTableSettings settings, KafkaClientConfig config, String table, Schema columns,
            Set<String> wanted, RecordDecoder decoder, Ledgers ledgers, Duration timeout) {
        Set<VirtualColumn> virtuals = VirtualColumn.among(wanted, columns, settings.errorMode() == ErrorMode.STREAM);
        Map<String, Object> properties = KafkaConnection.consumerProperties(config, "millrace-select-" + table,
                settings.pollMaxBatch());
        // Kafka's client asks all brokers at once, and keeps all answers.
        properties.merge(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES,
                (given, _) -> Math.min(FETCH_BYTES, Integer.parseInt(given.toString().strip())));
        if (!settings.group().isEmpty()) {
            properties.put(ConsumerConfig.GROUP_ID_CONFIG, settings.group()); // to read its offsets
        }
        try {
            ViewDeserializer values = new ViewDeserializer();
            KafkaTableReader reader = new KafkaTableReader(settings, table, columns, virtuals, decoder,
                    new KafkaConsumer<>(properties, new ViewDeserializer(), values), values, timeout);
            try {
                reader.start(config, ledgers);
                return reader;
            } catch (RuntimeException e) {
                reader.close();
                throw e;
            }
        } catch (KafkaException e) {
            throw unreachable(RefusedAnswers.about(properties).map(why -> new KafkaException(why, e)).orElse(e));
        }
    }

    /** Decodes messages as the consumers of such a table do. */
    public static RecordDecoder decoder(Schema columns, KafkaTableSettings settings, FormatSettings baseFormat) {
        return KafkaTableConsumer.decoders(columns, settings, baseFormat).get();
    }

    /** Those that a pattern finds are the ones that are there now. */
    private Collection<String> topics() {
        if (settings.topics().stream().noneMatch(TopicPattern::isPattern)) {
            return settings.topics();
        }
        Set<String> found = new TreeSet<>(client.listTopics(timeout).keySet());
        found.removeIf(TopicPattern.of(settings.topics()).asMatchPredicate().negate());
        return found;
    }

    private void start(KafkaClientConfig config, Ledgers ledgers) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : topics()) {
            List<PartitionInfo> found = client.partitionsFor(topic, timeout);
            if (found == null || found.isEmpty()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Topic " + topic + " does not exist on " + settings.brokerList());
            }
            found.stream()
                    .filter(info -> settings.reading().share().covers(info.partition()))
                    .forEach(info -> partitions.add(new TopicPartition(topic, info.partition())));
        }
        client.assign(partitions);
        SelectCommit found = new SelectCommit(ledgers);
        positions = found;
        Map<TopicPartition, Long> begins = client.beginningOffsets(partitions, timeout);
        ends.putAll(client.endOffsets(partitions, timeout));
        Map<TopicPartition, OffsetAndMetadata> committed = settings.group().isEmpty() ? Map.of()
                : client.committed(Set.copyOf(partitions), timeout);
        Map<TopicPartition, Long> byTime = settings.positions()
                .startTime()
                .map(time -> KafkaLogProbe.offsetsAt(client, partitions, time, timeout))
                .orElse(Map.of());
        for (TopicPartition partition : partitions) {
            long begin = begins.getOrDefault(partition, 0L);
            long end = ends.getOrDefault(partition, begin);
            long from = byTime.getOrDefault(partition, config.autoOffsetReset().equals("latest") ? end : begin);
            OffsetAndMetadata told = committed.get(partition);
            if (told != null) {
                from = told.offset();
            }
            if (!settings.group().isEmpty()) {
                LedgerKey key = ledgers.names()
                        .find(values.cluster(), settings.group(), partition.topic(), partition.partition());
                from = found.add(key, end).orElse(from);
            }
            from = Math.clamp(from, begin, end);
            client.seek(partition, from);
            finishIfRead(partition, from);
        }
    }

    private void finishIfRead(TopicPartition partition, long next) {
        Long end = ends.get(partition);
        if (end != null && next >= end) {
            ends.remove(partition);
        }
    }

    /** The table's columns, then the virtual ones that were asked for. */
    public Schema schema() {
        return schema;
    }

    /**
     * The next rows, in the order of topic partition and offset only within a topic partition.
     *
     * @return null at the end
     * @throws UserException a message is broken or cannot be decoded now, or no broker answers any more
     */
    public @Nullable Block next() {
        BlockBuilder rows = new BlockBuilder(columns, 256);
        VirtualColumns extra = new VirtualColumns(virtuals, table, 256);
        int idlePolls = 0;
        try {
            while (rows.rowCount() < BLOCK_ROWS && !(polled.isEmpty() && ends.isEmpty())) {
                if (polled.isEmpty()) {
                    ConsumerRecords<ByteBuffer, ByteBuffer> more = NarrowingPoll.poll(client, ends.keySet(), POLL);
                    polled.add(ListedRun.of(more));
                    if (more.nextOffsets().isEmpty()) {
                        if (rows.rowCount() > 0) {
                            break;
                        }
                        if (++idlePolls > timeout.toMillis() / POLL.toMillis()) {
                            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "No message came from "
                                    + settings.brokerList() + " within " + timeout + ", but " + ends
                                    + " were expected");
                        }
                    }
                } else {
                    take(rows, extra);
                }
            }
        } catch (OffsetOutOfRangeException e) {
            throw new UserException(ErrorCode.CANNOT_READ_ALL_DATA,
                    "Offsets were deleted from the topic while it was read: " + e.offsetOutOfRangePartitions(), e);
        } catch (InterruptException e) {
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "The query was cancelled", e);
        } catch (KafkaException e) {
            throw unreachable(e);
        }
        return rows.rowCount() == 0 ? null : extra.buildWith(rows);
    }

    /** Moves the group behind all that was read. Call it when {@link #next} has returned null. */
    public void commit(Instant now) {
        if (positions != null) {
            positions.commit(client, timeout, now);
            positions = null;
        }
    }

    private void take(BlockBuilder rows, VirtualColumns extra) {
        MessageRun run = polled.first();
        if (run == null) {
            return;
        }
        TopicPartition partition = run.topicPartition();
        extra.enter(partition.topic(), partition.partition());
        while (run.hasNext() && rows.rowCount() < BLOCK_ROWS) {
            Message message = run.next();
            if (message.offset() < ends.getOrDefault(partition, 0L)) {
                decode(partition, message, rows, extra);
            }
        }
        if (!run.hasNext()) {
            polled.removeFirst();
            OffsetAndMetadata next = run.nextPosition();
            if (next != null) {
                finishIfRead(partition, next.offset());
            }
        }
    }

    private void decode(TopicPartition partition, Message message, BlockBuilder rows, VirtualColumns extra) {
        try {
            int appended = decodePatiently(partition, message, rows);
            if (appended > 0) {
                extra.append(message, appended);
            }
        } catch (UserException e) {
            if (settings.errorMode() == ErrorMode.STREAM) {
                extra.appendBroken(message, String.valueOf(e.getMessage()), rows);
            } else if (settings.errorMode() == ErrorMode.DEFAULT && broken++ >= settings.skipBrokenMessages()) {
                throw BlockFiller.named(partition, message, e);
            }
        } catch (DecoderUnavailableException e) {
            throw e.toUser(BlockFiller.place(partition, message));
        }
    }

    /** All messages that are to be read were there at the start, so one wait for a registry that lags serves them all. */
    private int decodePatiently(TopicPartition partition, Message message, BlockBuilder rows) {
        while (true) {
            try {
                return decoder.decode(partition.topic(), message, rows);
            } catch (UserException e) {
                UnknownSchemaException unknown = UnknownSchemaException.behind(e);
                boolean failsQuery = settings.errorMode() == ErrorMode.DEFAULT
                        && broken >= settings.skipBrokenMessages();
                Duration pause = unknown == null || failsQuery ? Duration.ZERO
                        : doubt.pauseAfter(unknown, 0, Long.MAX_VALUE, System.nanoTime());
                if (pause.isZero()) {
                    throw e;
                }
                Allowance.checkCurrent();
                try {
                    Thread.sleep(pause);
                } catch (InterruptedException interrupt) {
                    throw new InterruptException(interrupt); // sets the thread's flag again
                }
            }
        }
    }

    private static UserException unreachable(KafkaException e) {
        return new UserException(ErrorCode.NETWORK_ERROR, "Kafka cannot be read: " + e.getMessage(), e);
    }

    /** Waits a moment at most. */
    @Override
    public void close() {
        client.close(CloseOptions.timeout(Duration.ofMillis(500)));
    }
}
