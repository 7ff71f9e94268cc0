package io.millrace.jobs.decision;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.TopicShare;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Decides the next step of a POPULATE whose source is a Kafka table.
 *
 * @param shards all shards that the cluster has now
 * @param ledgers the znodes with the consumers' committed offsets, by path, for all topic partitions that the job reads. They are needed
 *     only if {@link #needsLedgers} says so
 */
public record TopicDecision(Job job, String ownShard, List<String> shards, Map<String, Versioned<LedgerState>> ledgers,
        Timeouts timeouts) {
    /**
     * Whether the job's next step may depend on the ledgers, the znodes with the consumers' committed offsets. A topic may have thousands,
     * so they are not read while this shard still has messages to copy.
     */
    public static boolean needsLedgers(Job job, String ownShard) {
        return job.shareOf(ownShard).isBetweenRounds() && job.shareOf(ownShard).isComplete();
    }

    /**
     * Returns what this node does next for the POPULATE: copy messages, look for new ones, pause the consumers or let them go on, make the
     * view go live, or wait.
     *
     * @throws UserException INCORRECT_DATA (117) if a topic was deleted and created again
     */
    public JobStep next() {
        TopicShare share = job.shareOf(ownShard);
        if (!share.isBetweenRounds()) {
            return new JobStep.CopyMessages();
        }
        boolean isHeld = job.phase() == JobPhase.HOLDING;
        if (isHeld && timeouts.isFreezeOverdue()) {
            return new JobStep.EndHold();
        }
        if (share.isComplete() && (share.isNearEnd() || isHeld) && job.areSharesComplete(shards)) {
            if (lags().allMatch(lag -> lag == 0)) {
                return new JobStep.CutOverTopics(ledgers);
            }
            // After a seek backwards, a consumer's offset is below the job's. Pausing that consumer would keep the two from ever meeting.
            if (!isHeld && lags().allMatch(lag -> lag >= 0)
                    && job.progress().shares().values().stream().allMatch(TopicShare::isNearEnd)) {
                return new JobStep.Hold();
            }
        }
        boolean waitsForOthers = !isHeld && (share.isNearEnd() || !share.isComplete());
        return waitsForOthers && !timeouts.isRoundDue() ? new JobStep.Wait() : new JobStep.OpenTopicRound();
    }

    /**
     * Returns, for each topic partition of all shards, by how many offsets the consumers have committed further than the job has read. The
     * number is negative if the job is ahead.
     */
    private LongStream lags() {
        return job.progress()
                .shares()
                .values()
                .stream()
                .flatMap(share -> share.cursors().stream())
                .mapToLong(cursor -> cursor.ledgerIn(ledgers).value().nextOffset() - cursor.next());
    }
}
