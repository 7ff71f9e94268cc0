package io.millrace.ingest.consume;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.fetch.ListedRun;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.RangeClient;
import io.millrace.ingest.source.TopicIds;
import io.millrace.storage.partrepair.NotReplayableException;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Reads the block of some offset ranges again, outside the consumer group. Used once, by one thread. */
public final class RangeReader {
    private static final Duration POLL = Duration.ofMillis(100);

    /** Only the ranges of a merged part can be this large. */
    private static final long MAX_BYTES = 3L
            * Math.max(Tuning.DEFAULT.maxBlockBytes(), ConsumerMemory.blockBytesFor(Runtime.getRuntime().maxMemory()));

    private final KafkaTableSettings settings;
    private final MessageRows rows;
    private final BlockTrace trace = new BlockTrace(Integer.MAX_VALUE);
    private final Duration timeout;

    /**
     * @param table   the value of {@code _table}
     * @param wanted  the columns that the views read
     * @param timeout for each answer of the brokers
     */
    public RangeReader(KafkaTableSettings settings, String table, Schema columns, Set<String> wanted,
            FormatSettings baseFormat, Duration timeout) {
        this.settings = settings;
        this.rows = newRows(settings, table, columns, wanted, baseFormat);
        this.timeout = timeout;
    }

    /** Decodes messages as the table's consumers do. */
    public static MessageRows newRows(KafkaTableSettings settings, String table, Schema columns, Set<String> wanted,
            FormatSettings baseFormat) {
        boolean hasErrorRows = settings.errorMode() == ErrorMode.STREAM;
        Set<VirtualColumn> virtuals = VirtualColumn.among(wanted, columns, hasErrorRows);
        RecordDecoder decoder = KafkaTableReader.decoder(columns, settings, baseFormat);
        return new MessageRows(decoder, columns, virtuals, table, hasErrorRows);
    }

    /** Of the block that was read. It is off if no consumer could have traced so large a block. */
    public BlockTrace trace() {
        return trace;
    }

    /**
     * The rows in the order of a {@link SourceBlock}.
     *
     * @throws NotReplayableException the brokers say that messages are gone
     * @throws RetriableException      the brokers, or a service that the format needs, do not answer
     */
    public Block read(KafkaClientConfig config, String clientId, List<SourceRange> ranges) {
        try (KafkaConnection topics = new KafkaConnection(config, settings.group(), clientId, clientId, 1,
                settings.pollMaxBatch(), timeout)) {
            Map<String, Object> properties = KafkaConnection.consumerProperties(config, clientId,
                    settings.pollMaxBatch());
            try (RangeClient client = new RangeClient(properties)) {
                return read(client, topics, ranges);
            }
        } catch (KafkaException | DecoderUnavailableException e) {
            throw new RetriableException(
                    "messages cannot be read from " + settings.brokerList() + " now: " + e.getMessage(), e);
        }
    }

    Block read(RangeClient client, TopicIds topics, List<SourceRange> ranges) {
        Map<String, Optional<String>> topicIds = new HashMap<>();
        for (SourceRange range : ranges.stream()
                .sorted(Comparator.comparing(SourceRange::topic).thenComparingInt(SourceRange::topicPartition))
                .toList()) {
            if (topicIds.computeIfAbsent(range.topic(), topics::lookup)
                    .filter(id -> !TopicIds.areOfTwo(id, range.topicId()))
                    .isEmpty()) {
                throw new NotReplayableException("topic " + range.topic() + " was deleted");
            }
            try {
                append(client, range);
            } catch (OffsetOutOfRangeException e) {
                throw new NotReplayableException("Kafka no longer has the offsets " + e.offsetOutOfRangePartitions(),
                        e);
            }
        }
        return rows.build();
    }

    private void append(RangeClient client, SourceRange range) {
        TopicPartition partition = new TopicPartition(range.topic(), range.topicPartition());
        client.consumer().assign(List.of(partition));
        client.consumer().seek(partition, range.firstOffset());
        long idlePolls = 0;
        while (client.consumer().position(partition, timeout) < range.endOffsetExclusive()) {
            List<MessageRun> runs = ListedRun.of(client.poll(POLL));
            idlePolls = runs.isEmpty() ? idlePolls + 1 : 0;
            if (idlePolls > timeout.dividedBy(POLL)) {
                throw new RetriableException("no message of " + partition + " came from " + settings.brokerList()
                        + " within " + timeout.toSeconds() + " s");
            }
            for (MessageRun run : runs) {
                while (run.hasNext()) {
                    Message message = run.next();
                    if (message.offset() < range.endOffsetExclusive()) {
                        decode(partition, message);
                    }
                }
            }
            if (Math.max(rows.sizeBytes(), trace.sizeBytes()) > MAX_BYTES) {
                throw new NotReplayableException("its messages are too many for one block");
            }
        }
    }

    private void decode(TopicPartition partition, Message message) {
        try {
            int appended = rows.add(partition.topic(), partition.partition(), message);
            if (appended > 0) {
                trace.add(partition, message, appended);
            }
        } catch (UserException e) {
            // In mode default the message was skipped, or else the range would have ended before it.
            if (settings.errorMode() == ErrorMode.DEAD_LETTER_QUEUE) {
                trace.addUnparsed(partition, message, e);
            }
        }
        if (trace.sizeBytes() > 2L * Tuning.DEFAULT.maxBlockBytes()) {
            trace.turnOff();
        }
    }
}
