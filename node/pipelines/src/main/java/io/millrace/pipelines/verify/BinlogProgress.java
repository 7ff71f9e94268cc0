package io.millrace.pipelines.verify;

import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.KafkaTableReader;
import io.millrace.ingest.peek.TopicPeek;
import io.millrace.pipelines.source.BinlogSearch;
import io.millrace.pipelines.source.LogPlace;
import io.millrace.pipelines.source.MySqlConnection;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether MySQL's connector has sent a table's changes up to a place. MySQL keeps no record of its readers, so the messages must show it. The
 * connector's latest message must lie beyond the place, or the binary log must have no change of the table between the two. And the connector must have gone
 * on for some seconds since, because the rest of that message's event, and earlier messages for other topic partitions, reach Kafka a moment later.
 * It belongs to the verification's thread.
 */
final class BinlogProgress {

    private static final long SETTLE_MS = 5000;
    private static final String HEARTBEATS = "__debezium-heartbeat.";
    /** The end of a topic partition may have a tombstone and the marker of a transaction. */
    private static final int LAST_OFFSETS = 3;

    private final TablePair pair;
    private final LogPlace place;
    /** The connector's time when it was first seen to have passed the place; 0 if it has not, or has gone back since. */
    private long passedAtMs;
    private @Nullable BinlogSearch search;

    BinlogProgress(TablePair pair, LogPlace place) {
        this.pair = pair;
        this.place = place;
    }

    Optional<String> whyNotSent() {
        KafkaEngine listing = pair.node()
                .engineOf(pair.mirror().listingIn(pair.node().catalog().get()).orElse(pair.mirror().queue()));
        String prefix = pair.mirror().topicPrefix();
        long heartbeatMs = lastHeartbeatMs(listing, prefix);
        ChangePosition latest = latestChange(listing, prefix);
        if (latest.file() == 0) {
            return Optional.of("The messages do not say where in the binary log they are from.");
        }
        BinlogSearch rest = search != null && search.sent().equals(latest) ? search
                : new BinlogSearch(pair.table().name(), latest, place);
        search = rest;
        Optional<String> unsent = pair.source().use(connection -> rest.whyNotAllSent((MySqlConnection) connection));
        if (unsent.isPresent()) {
            passedAtMs = 0;
            return unsent;
        }
        long nowMs = Math.max(heartbeatMs, latest.timeMs());
        passedAtMs = passedAtMs == 0 ? nowMs : passedAtMs;
        return Optional.of(
                "The connector has given no sign of life. While the source is idle, it does that only with heartbeat.interval.ms = 5000.")
                .filter(_ -> nowMs < passedAtMs + SETTLE_MS);
    }

    private long lastHeartbeatMs(KafkaEngine listing, String prefix) {
        TopicPeek peek = new TopicPeek(listing.access().config(), pair.stored().allowance()::checkRunning);
        return peek.topics()
                .stream()
                .filter(topic -> topic.name().equals(HEARTBEATS + prefix))
                .flatMap(topic -> peek.sample(topic.name(), topic.partitionCount(), Optional.empty())
                        .messages()
                        .stream())
                .mapToLong(message -> message.content().timestampMs())
                .max()
                .orElse(0);
    }

    /** Returns the latest change in the topics of the connector that this Kafka table reads. */
    private ChangePosition latestChange(KafkaEngine listing, String prefix) {
        RecordDecoder decoder = KafkaTableReader.decoder(listing.access().columns(), listing.settings(),
                pair.node().services().server().formats());
        BlockBuilder rows = new BlockBuilder(listing.access().columns(), 2);
        List<ChangePosition> positions = new ArrayList<>(List.of(ChangePosition.START));
        try (HistoryReader topics = listing.access().newHistoryReader()) {
            topics.peek(topics.holdings()
                    .stream()
                    .filter(held -> held.topic().startsWith(prefix + ".")
                            && held.firstOffset() < held.endOffsetExclusive())
                    .map(held -> new SourceRange(held.topicId(), held.topic(), held.topicPartition(),
                            Math.max(held.firstOffset(), held.endOffsetExclusive() - LAST_OFFSETS),
                            held.endOffsetExclusive()))
                    .toList(), (topic, message) -> {
                        try {
                            rows.clear();
                            var _ = decoder.decode(topic, message, rows);
                        } catch (UserException | DecoderUnavailableException _) {
                            // Only the position is wanted, which the decoder has read first. If it could not, it still has that of an earlier message.
                        }
                        return positions.add(((DebeziumDecoder) decoder.rows()).position());
                    });
        }
        return positions.stream()
                .filter(position -> position.file() > 0)
                .max(Comparator.naturalOrder())
                .orElse(ChangePosition.START);
    }
}
