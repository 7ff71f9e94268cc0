package io.millrace.jobs.state;

import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.ingest.source.TopicIds;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The topic partitions that a job reads in one shard, and how far it has got in them.
 *
 * @param isComplete whether every topic partition that this shard knows of is assigned to some shard of the job
 * @param isNearEnd whether the job has nearly caught up here: since it last paused the consumers, it has finished a pass over the new
 *     messages quickly. It pauses them only when this holds in all shards
 * @param skippedCount the number of broken messages that were left out
 */
public record TopicShare(List<Cursor> cursors, boolean isComplete, boolean isInFirstRound,
        @Stored("near") boolean isNearEnd,
        JobCursor.Report report, @Stored(orElse = "0", omitDefault = true) long skippedCount) {
    public static final TopicShare NONE = new TopicShare(List.of(), false, true, false, JobCursor.Report.NONE, 0);

    /**
     * How far the job has read one topic partition.
     *
     * @param ledger the path of the znode in which the Kafka table's consumers commit their offset for this topic partition
     * @param first the first offset that the job reads
     * @param next the first offset that is not read yet
     * @param upTo the offset before which the job's present pass over the messages ends
     */
    public record Cursor(String ledger, String topicId, long first, long next, long upTo) {
        public LedgerKey key() {
            return LedgerKey.ofPath(ledger);
        }

        public boolean isOf(SourceRange range) {
            return range.topic().equals(key().topic()) && range.topicPartition() == key().topicPartition();
        }

        public SourceRange rest() {
            return new SourceRange(topicId, key().topic(), key().topicPartition(), next, upTo);
        }

        public Cursor at(long offset) {
            return new Cursor(ledger, topicId, first, offset, upTo);
        }

        /**
         * Returns this topic partition's ledger, the znode with the offset that the consumers have committed, out of the given ones.
         *
         * @param ledgers the ledgers of several topic partitions, by their paths
         * @throws UserException INCORRECT_DATA (117) if the ledger is gone, or counts the offsets of another topic by now
         */
        public Versioned<LedgerState> ledgerIn(Map<String, Versioned<LedgerState>> ledgers) {
            return Optional.ofNullable(ledgers.get(ledger))
                    .filter(found -> !TopicIds.areOfTwo(found.value().topicId(), topicId))
                    .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                            "Topic " + key().topic() + " was created again during the job"));
        }

        /**
         * Returns this position with a new end: the job's next pass reads up to this offset, which is the one that the consumers have
         * committed. After a seek backwards that offset is below the job's for a while, and the pass then reads nothing.
         */
        public Cursor roundUpTo(long offset) {
            return new Cursor(ledger, topicId, first, next, Math.max(next, offset));
        }

        /**
         * Fits the job's position in a topic partition to the offsets that Kafka still has, which {@code holdings} lists. If the job has
         * read nothing there yet, it skips what retention has deleted.
         *
         * @throws UserException INCORRECT_DATA (117) if the topic is gone, or if deleted messages would leave a hole after those that were
         *     read
         */
        public Cursor within(List<SourceRange> holdings) {
            SourceRange held = holdings.stream()
                    .filter(range -> isOf(range) && !TopicIds.areOfTwo(range.topicId(), topicId))
                    .findFirst()
                    .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                            "Topic " + key().topic() + " was deleted during the job"));
            if (held.firstOffset() <= next || next == upTo) {
                return this;
            }
            if (next > first) {
                throw new UserException(ErrorCode.INCORRECT_DATA, "Kafka has deleted the offsets " + next + " to "
                        + (held.firstOffset() - 1) + " of "
                        + key().topic() + "-" + key().topicPartition()
                        + " before the job could read them. Let it read faster, or raise the topic's retention");
            }
            long start = Math.min(held.firstOffset(), upTo);
            return new Cursor(ledger, topicId, start, start, upTo);
        }
    }

    public boolean isBetweenRounds() {
        return restCount() == 0;
    }

    /** Returns how many offsets the job has still to read in its present pass over these topic partitions. */
    long restCount() {
        return cursors.stream().mapToLong(cursor -> cursor.upTo() - cursor.next()).sum();
    }

    /**
     * Returns this progress with a new pass over the topic partitions, which ends at the offsets that the consumers have committed.
     *
     * @param ledgers the znodes with those offsets, by their paths
     */
    public TopicShare roundUpTo(Map<String, Versioned<LedgerState>> ledgers) {
        return with(cursors.stream()
                .map(cursor -> cursor.roundUpTo(cursor.ledgerIn(ledgers).value().nextOffset()))
                .toList());
    }

    public TopicShare with(List<Cursor> others) {
        return new TopicShare(others, isComplete, isInFirstRound, isNearEnd, report, skippedCount);
    }

    public TopicShare with(JobCursor.Report newer) {
        return new TopicShare(cursors, isComplete, isInFirstRound, isNearEnd, newer, skippedCount);
    }

    public TopicShare withNearEnd(boolean isNear) {
        return new TopicShare(cursors, isComplete, isInFirstRound, isNear, report, skippedCount);
    }

    /**
     * Returns this shard's progress after a batch of messages has moved the job to the positions {@code next}. The report counts each
     * offset as one row.
     *
     * @param isRoundShort whether the present pass over the new messages has been quick. If this batch ends that pass, the job has nearly
     *     caught up here, and may pause the consumers to finish
     */
    public TopicShare advanced(List<Cursor> next, long skipped, HistoryWriter.Written written, String node,
            boolean isRoundShort) {
        long rest = with(next).restCount();
        long read = next.stream().mapToLong(cursor -> cursor.next() - cursor.first()).sum();
        return new TopicShare(next, isComplete, isInFirstRound && rest > 0, isNearEnd || (rest == 0 && isRoundShort),
                new JobCursor.Report(node, read, read + rest, report.writtenRows() + written.rowCount(),
                        report.writtenBytes() + written.sizeBytes(), ""),
                skippedCount + skipped);
    }
}
