package io.millrace.database.job;

import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.JobCursor;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.ingest.source.TopicIds;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/**
 * The topic partitions that a job reads in one shard, and how far it has got. Pure.
 *
 * @param isComplete every topic partition that this shard knows of is in some share
 * @param isNear     a round was short since the consumers were last held
 * @param skippedCount the broken messages that were left out
 */
record TopicShare(List<Cursor> cursors, boolean isComplete, boolean isInFirstRound, boolean isNear,
        JobCursor.Report report, @Stored(orElse = "0", omitDefault = true) long skippedCount) {
    static final TopicShare NONE = new TopicShare(List.of(), false, true, false, JobCursor.Report.NONE, 0);

    /**
     * @param ledger the path of the consumers' ledger
     * @param first  the offset where the history begins
     * @param upTo   where the round ends
     */
    record Cursor(String ledger, String topicId, long first, long next, long upTo) {
        LedgerKey key() {
            return LedgerKey.ofPath(ledger);
        }

        boolean isOf(SourceRange range) {
            return range.topic().equals(key().topic()) && range.topicPartition() == key().topicPartition();
        }

        SourceRange rest() {
            return new SourceRange(topicId, key().topic(), key().topicPartition(), next, upTo);
        }

        Cursor at(long offset) {
            return new Cursor(ledger, topicId, first, offset, upTo);
        }

        /** After a seek backwards, the ledger is below the cursor for a while. */
        Cursor roundUpTo(long offset) {
            return new Cursor(ledger, topicId, first, next, Math.max(next, offset));
        }

        /** @throws UserException INCORRECT_DATA (117) if messages that follow those which were read are gone */
        Cursor within(List<SourceRange> holdings) {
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

    boolean isBetweenRounds() {
        return restCount() == 0;
    }

    /** The offsets that are left of the round. */
    long restCount() {
        return cursors.stream().mapToLong(cursor -> cursor.upTo() - cursor.next()).sum();
    }

    TopicShare with(List<Cursor> others) {
        return new TopicShare(others, isComplete, isInFirstRound, isNear, report, skippedCount);
    }

    TopicShare with(JobCursor.Report newer) {
        return new TopicShare(cursors, isComplete, isInFirstRound, isNear, newer, skippedCount);
    }

    TopicShare near(boolean is) {
        return new TopicShare(cursors, isComplete, isInFirstRound, is, report, skippedCount);
    }

    /** After a batch. The report counts offsets as rows. */
    TopicShare advanced(List<Cursor> next, long skipped, HistoryWriter.Written written, String node,
            boolean isRoundShort) {
        long rest = with(next).restCount();
        long read = next.stream().mapToLong(cursor -> cursor.next() - cursor.first()).sum();
        return new TopicShare(next, isComplete, isInFirstRound && rest > 0, isNear || (rest == 0 && isRoundShort),
                new JobCursor.Report(node, read, read + rest, report.writtenRows() + written.rowCount(),
                        report.writtenBytes() + written.sizeBytes(), ""),
                skippedCount + skipped);
    }
}
