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
 * @param isComplete whether every topic partition that this shard knows of is in the share of some shard
 * @param isNearEnd whether a round was short since the consumers were last held
 * @param skippedCount the number of broken messages that were left out
 */
public record TopicShare(List<Cursor> cursors, boolean isComplete, boolean isInFirstRound,
        @Stored("near") boolean isNearEnd,
        JobCursor.Report report, @Stored(orElse = "0", omitDefault = true) long skippedCount) {
    public static final TopicShare NONE = new TopicShare(List.of(), false, true, false, JobCursor.Report.NONE, 0);

    /**
     * How far the job has read one topic partition.
     *
     * @param ledger the path of the ledger that the table's consumers have for this topic partition
     * @param first the first offset that the job reads
     * @param next the first offset that is not read yet
     * @param upTo the offset before which the present round ends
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
         * Picks the ledger of this topic partition.
         *
         * @param ledgers by their paths
         * @throws UserException INCORRECT_DATA (117) if the ledger is gone, or counts the offsets of another topic by now
         */
        public Versioned<LedgerState> ledgerIn(Map<String, Versioned<LedgerState>> ledgers) {
            return Optional.ofNullable(ledgers.get(ledger))
                    .filter(found -> !TopicIds.areOfTwo(found.value().topicId(), topicId))
                    .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                            "Topic " + key().topic() + " was created again during the job"));
        }

        /**
         * Returns the cursor with a round that ends before this offset. After a seek backwards, the offset of the ledger is below the
         * cursor for a while, and the round is then empty.
         */
        public Cursor roundUpTo(long offset) {
            return new Cursor(ledger, topicId, first, next, Math.max(next, offset));
        }

        /**
         * Fits the cursor to the offsets that Kafka still has. A cursor that has read nothing yet skips what retention has deleted.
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

    /** Returns how many offsets are left to read in the present round. */
    long restCount() {
        return cursors.stream().mapToLong(cursor -> cursor.upTo() - cursor.next()).sum();
    }

    /** Returns the share with a new round, which ends where the consumers' ledgers are. */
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

    /** Returns the share after a batch has moved its cursors. The report counts each offset as one row. */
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
