package io.millrace.jobs.decision;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.TopicShare;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Decides the next step of a POPULATE whose source is a Kafka table.
 *
 * @param shards all shards that the cluster has now
 * @param allLedgers gives the znodes with the consumers' committed offsets, by path, for all topic partitions that the job reads. There may
 *     be thousands, so it is called at most once, and only when the job may be about to end
 */
public record TopicDecision(Job job, String ownShard, List<String> shards,
        Supplier<Map<String, Versioned<LedgerState>>> allLedgers, Timeouts timeouts) {
    /**
     * Returns what this node does next for the POPULATE: copy messages, look for new ones, pause the consumers or let them go on, make the
     * view go live, or wait.
     *
     * @throws UserException INCORRECT_DATA (117) if a topic was deleted and created again, and UNFINISHED (341) if a shard was given up in
     *     which the job reads topic partitions
     */
    public JobStep next() {
        requireReadingShards(job, shards);
        TopicShare share = job.shareOf(ownShard);
        if (!share.isBetweenRounds()) {
            return new JobStep.CopyMessages();
        }
        boolean isHeld = job.phase() == JobPhase.HOLDING;
        if (isHeld && timeouts.isFreezeOverdue()) {
            return new JobStep.EndHold();
        }
        if (share.isComplete() && (share.isNearEnd() || isHeld) && job.areSharesComplete(shards)) {
            Map<String, Versioned<LedgerState>> ledgers = allLedgers.get();
            if (lags(ledgers).allMatch(lag -> lag == 0)) {
                return new JobStep.CutOverTopics(ledgers);
            }
            // After a seek backwards, a consumer's offset is below the job's. Pausing that consumer would keep the two from ever meeting.
            if (!isHeld && lags(ledgers).allMatch(lag -> lag >= 0)
                    && shards.stream().map(job::shareOf).allMatch(TopicShare::isNearEnd)) {
                return new JobStep.Hold();
            }
        }
        boolean waitsForOthers = !isHeld && (share.isNearEnd() || !share.isComplete());
        return waitsForOthers && !timeouts.isRoundDue() ? new JobStep.Wait() : new JobStep.OpenTopicRound();
    }

    /**
     * Fails a POPULATE or REPROCESS that reads topic partitions in a shard that is not among these. No other shard can go on with them. The
    * rows that the job has written for them may be lost with the shard, or may have gone to other shards through a Distributed table.
     */
    public static void requireReadingShards(Job job, Collection<String> shards) {
        job.progress().shares().forEach((shard, share) -> {
            if (!shards.contains(shard) && !share.cursors().isEmpty()) {
                throw new UserException(ErrorCode.UNFINISHED, "Shard " + shard
                        + " was given up while the job read topic partitions there. Send the statement again");
            }
        });
    }

    /**
     * Returns, for each topic partition of all shards, by how many offsets the consumers have committed further than the job has read. The
     * number is negative if the job is ahead.
     */
    private LongStream lags(Map<String, Versioned<LedgerState>> ledgers) {
        return job.progress()
                .shares()
                .values()
                .stream()
                .flatMap(share -> share.cursors().stream())
                .mapToLong(cursor -> cursor.ledgerIn(ledgers).value().nextOffset() - cursor.next());
    }
}
