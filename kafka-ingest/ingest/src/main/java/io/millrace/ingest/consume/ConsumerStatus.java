package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.ingest.fetch.LogBounds;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A consumer at one moment, for {@code system.kafka_consumers} and the admin interface. Counters are since the table was
 * attached; times are null until it happened for the first time.
 *
 * @param consumerId the client id that the broker knows it by
 * @param isRefused  whether the brokers answer, but refuse the consumer's authentication or authorization
 * @param exceptions the latest 10, oldest first
 * @param stalled    empty unless a topic partition stands still
 */
public record ConsumerStatus(String database, String table, int index, String consumerId, ConsumerState state,
        String stateReason, boolean isRefused, List<Assignment> assignments, List<ExceptionEntry> exceptions,
        @Nullable Instant lastPollTime, @Nullable Instant lastCommitTime, @Nullable Instant lastRebalanceTime,
        @Nullable Instant lastUsed, Counts counts, Optional<Stalled> stalled) {
    /** Begins the reason of a consumer that flushes less often than it would like to. */
    public static final String HELD_BACK = "flushes only every ";

    public ConsumerStatus {
        assignments = List.copyOf(assignments);
        exceptions = List.copyOf(exceptions);
    }

    /** As the consumer sees itself. */
    public ConsumerStatus(String database, String table, int index, String consumerId, ConsumerState state,
            String stateReason, boolean isRefused, List<Assignment> assignments, List<ExceptionEntry> exceptions,
            @Nullable Instant lastPollTime, @Nullable Instant lastCommitTime, @Nullable Instant lastRebalanceTime,
            @Nullable Instant lastUsed, Counts counts) {
        this(database, table, index, consumerId, state, stateReason, isRefused, assignments, exceptions, lastPollTime,
                lastCommitTime,
                lastRebalanceTime, lastUsed, counts, Optional.empty());
    }

    ConsumerStatus withAssignments(List<Assignment> others) {
        return new ConsumerStatus(database, table, index, consumerId, state, stateReason, isRefused, others, exceptions,
                lastPollTime, lastCommitTime, lastRebalanceTime, lastUsed, counts, stalled);
    }

    ConsumerStatus stalled(ConsumerState shownState, String reason, Stalled how) {
        return new ConsumerStatus(database, table, index, consumerId, shownState, reason,
                isRefused && shownState == state, assignments, exceptions,
                lastPollTime, lastCommitTime, lastRebalanceTime, lastUsed, counts, Optional.of(how));
    }

    /** The topic partitions whose lag this consumer shows. */
    public List<Assignment> assignedAndUnowned() {
        return stalled.map(how -> Stream.concat(assignments.stream(), how.unowned().stream()).toList())
                .orElse(assignments);
    }

    /**
     * @param sinceMs the Unix time since which the first topic partition has stood still
     * @param unowned those that nobody reads; only a table's first consumer has any
     */
    public record Stalled(long sinceMs, List<Assignment> unowned) {
        public Stalled {
            unowned = List.copyOf(unowned);
        }
    }

    /**
     * A topic partition.
     *
     * @param nextOffset      next offset to read from Kafka, ahead of what is committed
     * @param committedOffset next offset of the ledger; empty while it is being acquired
     * @param lag             messages behind the end; empty while unknown
     * @param ledger          where its offsets are counted; empty while it is being acquired
     * @param standing        how far that is from the log's ends
     */
    public record Assignment(String topic, int topicPartition, PartitionPhase phase, boolean isPaused, long nextOffset,
            OptionalLong committedOffset, OptionalLong lag, long epoch, Optional<LedgerKey> ledger, Standing standing) {
        /** Without its ledger's name, and how far it is. */
        public Assignment(String topic, int topicPartition, PartitionPhase phase, boolean isPaused, long nextOffset,
                OptionalLong committedOffset, OptionalLong lag, long epoch) {
            this(topic, topicPartition, phase, isPaused, nextOffset, committedOffset, lag, epoch, Optional.empty(),
                    Standing.UNKNOWN);
        }
    }

    /**
     * How far a consumer is in the log of a topic partition.
     *
     * @param log         what a broker last said of the log; empty if it said nothing
     * @param doneOffset  no uncommitted message is before this offset; negative if it is not known
     * @param upToDateMs  the Unix time up to which all messages are committed, in milliseconds; negative if it is not known
     * @param retentionMs for how long the topic keeps a message; empty if for ever, or not known
     * @param counters    what became of the messages before, on whichever node
     */
    public record Standing(Optional<LogBounds> log, long doneOffset, long upToDateMs, OptionalLong retentionMs,
            Counters counters) {
        public static final Standing UNKNOWN = new Standing(Optional.empty(), -1, -1, OptionalLong.empty(),
                Counters.ZERO);
        /** An idle consumer confirms every 5 s that nothing waits. After a longer silence, anything may. */
        private static final long CONFIRMED_FOR_MS = 15_000;

        /** Offsets that wait to be committed. Those that retention has deleted do not count. */
        public Optional<Long> lagMessages() {
            return log.filter(_ -> doneOffset >= 0)
                    .map(bounds -> Math.max(0,
                            bounds.endOffsetExclusive() - Math.max(doneOffset, bounds.startOffset())));
        }

        public Optional<Double> lagSeconds(long nowMs) {
            if (upToDateMs < 0) {
                return Optional.empty();
            }
            long ageMs = Math.max(0, nowMs - upToDateMs);
            boolean isIdle = ageMs <= CONFIRMED_FOR_MS && lagMessages().equals(Optional.of(0L));
            return Optional.of(isIdle ? 0 : ageMs / 1000.0);
        }

        /** Negative when the brokers may delete an unread message at any moment. */
        public Optional<Double> retentionLeftSeconds(long nowMs) {
            return retentionMs.isEmpty() ? Optional.empty()
                    : lagSeconds(nowMs).map(lag -> retentionMs.getAsLong() / 1000.0 - lag);
        }
    }

    /**
     * An exception and when it happened.
     *
     * @param broken the message that caused the exception, if its topic partition then waited at that message
     */
    public record ExceptionEntry(Instant time, String text, Optional<MessagePlace> broken) {
        /** Whether this exception is about the message at which a topic partition stands. */
        public boolean blocks(Assignment partition) {
            return broken.equals(Optional
                    .of(new MessagePlace(partition.topic(), partition.topicPartition(), partition.nextOffset())));
        }
    }

    public record MessagePlace(String topic, int topicPartition, long offset) {}

    /** Sums since the table was attached. What is read again after a block was dropped counts as read again, but is committed once. */
    public record Counts(long messagesRead, long rowsRead, long bytesRead, long blocksCommitted, long rowsCommitted,
            long messagesSkipped, long messagesFiltered, long errorRows, long offsetsLost, long blocksDropped,
            long rebalanceRevocations, long rebalanceAssignments, long clientRecreations,
            long messagesCommitted, long datesChanged) {}
}
