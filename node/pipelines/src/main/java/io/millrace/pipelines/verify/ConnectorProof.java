package io.millrace.pipelines.verify;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.pipelines.mirror.TopicLedgers;
import io.millrace.pipelines.source.LogPlace;
import io.millrace.pipelines.source.PostgreSqlConnection;
import io.millrace.pipelines.source.SourceConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The proof that a mirror has committed all changes up to the place that the source's log had reached when this object was made. First the connector must
 * have sent them. Then the ledgers must pass the offsets at which the topic ended after that. It belongs to the verification's thread.
 */
final class ConnectorProof {

    private final TablePair pair;
    private final LogPlace place;
    private final BinlogProgress binlog;
    /** The topic's partitions by their ledgers, as they were when the connector had passed the place; null until then. */
    private @Nullable Map<LedgerKey, SourceRange> ends;
    private Optional<String> obstacle = Optional.of("");

    ConnectorProof(TablePair pair) {
        this.pair = pair;
        this.place = pair.source().use(SourceConnection::place);
        this.binlog = new BinlogProgress(pair, place);
    }

    LogPlace place() {
        return place;
    }

    /** Looks again, and returns what is still lacking; empty if the proof is given. */
    Optional<String> obstacle() {
        if (obstacle.isPresent() && ends == null) {
            obstacle = place.file().isEmpty()
                    ? pair.source().use(connection -> ((PostgreSqlConnection) connection).whyNotSentUpTo(place))
                    : binlog.whyNotSent();
            if (obstacle.isPresent()) {
                return obstacle;
            }
            obstacle = Optional.of("The mirror has not read all messages that the connector has sent.");
        }
        if (obstacle.isPresent() && hasReadAll()) {
            obstacle = Optional.empty();
        }
        return obstacle;
    }

    /** An offset without a message, such as the marker of a transaction, need not be in the ledger. */
    private boolean hasReadAll() {
        TopicLedgers ledgers = new TopicLedgers(pair.node().engineOf(pair.mirror().queue()), pair.node().services());
        try (HistoryReader topic = ledgers.queue().access().newHistoryReader()) {
            if (ends == null) {
                ends = ledgers.holdings(topic);
            }
            List<Long> offsets = new ArrayList<>();
            topic.peek(ledgers.unread(ends), (_, message) -> !offsets.add(message.offset()));
            return offsets.isEmpty();
        }
    }

    /** Returns the ledgers of a proof that is given. */
    Set<LedgerKey> ledgers() {
        return Objects.requireNonNull(ends).keySet();
    }

    /** @throws Undecided if it is not given in time */
    void await() {
        Deadline deadline = pair.newDeadline();
        Retry pauses = Retry.doubling(Duration.ofMillis(200), Duration.ofSeconds(3));
        while (obstacle().isPresent()) {
            pair.requireSameMirror(pair.node().catalog().get());
            if (deadline.isPassed()) {
                throw missing();
            }
            pair.pause(pauses.nextPause());
        }
    }

    Undecided missing() {
        return Undecided.because("What differs may be lag, since " + pair.timeout().toSeconds()
                + " s have brought no proof that the mirror has all changes up to the read. "
                + obstacle.orElse(""));
    }
}
