package io.millrace.pipelines.mirror;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.KafkaTableReader;
import io.millrace.ingest.fetch.Message;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the oldest of a source table's changes that its copy, the mirror, has not committed yet, by reading the first uncommitted change of
 * each topic partition (step 1 in {@code package-info}). An instance is used once, by one thread.
 */
final class TopicHeads {
    /**
     * Limits how many messages without a row, such as tombstones, are skipped in the search for the first change of each topic partition.
     * The topic partitions share one limit: this number times the count of those that have unread messages.
     */
    private static final int MAX_SKIPPED_MESSAGES = 10_000;

    /**
     * The first uncommitted change of one topic partition.
     *
     * @param event what has happened to the source, such as a new column, that must be handled before the change can be read; empty if a
     *     consumer can read the change as it is
     */
    record Head(ChangePosition position, Optional<SourceEvent> event) {}

    private final KafkaEngine queue;
    private final TableServices services;
    private final RecordDecoder decoder;
    private final BlockBuilder rows;
    private final List<Head> heads = new ArrayList<>();
    private int skippedCount;

    TopicHeads(KafkaEngine queue, TableServices services) {
        this.queue = queue;
        this.services = services;
        this.decoder = KafkaTableReader.decoder(queue.access().columns(), queue.settings(),
                services.server().formats());
        this.rows = new BlockBuilder(queue.access().columns(), 2);
    }

    /**
     * Returns the oldest uncommitted change among all topic partitions of the mirror, or empty if all changes are committed.
     *
     * @throws RetriableException if the brokers or the schema registry do not answer
     */
    Optional<Head> oldest() {
        try (HistoryReader topics = queue.access().newHistoryReader()) {
            TopicLedgers ledgers = new TopicLedgers(queue, services);
            List<SourceRange> unread = ledgers.unread(ledgers.holdings(topics));
            skippedCount = -MAX_SKIPPED_MESSAGES * (unread.size() - 1);
            topics.peek(unread, this::examine);
        }
        return heads.stream().min(Comparator.comparing(Head::position));
    }

    /**
     * Decodes one message, and records it as the first uncommitted change of its topic partition if it is a change. Returns true if the
     * search must go on with the next message, because this one has no change. Once too many messages have been skipped, the search ends,
     * and records a stand-in that is older than every real change, so that no later change is taken for the oldest.
     */
    private boolean examine(String topic, Message message) {
        DebeziumDecoder changes = (DebeziumDecoder) decoder.rows();
        rows.clear();
        try {
            if (decoder.decode(topic, message, rows) > 0) {
                heads.add(new Head(changes.position(), Optional.empty()));
                return false;
            }
        } catch (DecoderUnavailableException e) {
            heads.add(new Head(changes.position(), Optional.of(changes.awaited().orElseThrow(() -> e))));
            return false;
        } catch (UserException _) {
            // A broken message has no position, so it is skipped here. The consumer reports the error.
        }
        if (++skippedCount > MAX_SKIPPED_MESSAGES) {
            heads.add(new Head(ChangePosition.START, Optional.empty()));
            return false;
        }
        return true;
    }
}
