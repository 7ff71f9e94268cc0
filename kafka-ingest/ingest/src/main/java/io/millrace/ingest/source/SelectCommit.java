package io.millrace.ingest.source;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.znode.Versioned;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Moves a group behind what a SELECT has read, for {@code kafka_commit_on_select}. Owned by the SELECT's thread. */
public final class SelectCommit {
    private static final String OWNER = "select";

    private final Ledgers ledgers;
    private final List<Move> moves = new ArrayList<>();

    private record Move(LedgerKey key, Optional<Versioned<LedgerState>> ledger, long nextOffset) {}

    public SelectCommit(Ledgers ledgers) {
        this.ledgers = ledgers;
    }

    /** Notes a topic partition that will be read up to an offset. Returns the position in its ledger, if it has one. */
    public Optional<Long> add(LedgerKey key, long endOffsetExclusive) {
        Optional<Versioned<LedgerState>> ledger = ledgers.read(key);
        moves.add(new Move(key, ledger, endOffsetExclusive));
        return ledger.map(found -> found.value().nextOffset());
    }

    /**
     * The brokers come first: they refuse while the group has members, so a SELECT takes no messages from running views. A ledger moves
     * only if nobody has written it since {@link #add}. Without a ledger, the next consumer starts at the brokers' offset.
     */
    public void commit(Consumer<?, ?> client, Duration timeout, Instant now) {
        if (moves.isEmpty()) {
            return;
        }
        try {
            client.commitSync(moves.stream()
                    .collect(Collectors.toMap(
                            move -> new TopicPartition(move.key().topic(), move.key().topicPartition()),
                            move -> new OffsetAndMetadata(move.nextOffset()))),
                    timeout);
            for (Move move : moves) {
                move.ledger().filter(ledger -> ledger.value().nextOffset() < move.nextOffset()).ifPresent(ledger -> {
                    String token = ledgers.newToken();
                    Gap gap = new Gap(ledger.value().nextOffset(), move.nextOffset(),
                            "SELECT: read with kafka_commit_on_select", now.toEpochMilli());
                    ledgers.replace(move.key(), ledger.version(),
                            ledger.value().takenBy(OWNER, token).skippedTo(token, gap));
                });
            }
        } catch (CommitFailedException e) {
            throw new UserException(ErrorCode.CANNOT_COMMIT_OFFSET,
                    "The SELECT cannot commit its offsets, because the group has consumers. Give this table its own kafka_group_name",
                    e);
        } catch (KafkaException | ConflictException | RetriableException | UnknownOutcomeException e) {
            throw new UserException(ErrorCode.CANNOT_COMMIT_OFFSET,
                    "The SELECT may have committed only some of its offsets: " + e.getMessage(), e);
        }
    }
}
