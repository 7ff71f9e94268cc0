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
 * @param ledgers the ledgers of the topic partitions in all shares, by their paths. They are needed only if {@link #needsLedgers} says so
 */
public record TopicDecision(Job job, String ownShard, List<String> shards, Map<String, Versioned<LedgerState>> ledgers,
        Timeouts timeouts) {
    /** Whether the decision may depend on the ledgers. A topic may have thousands, so the runner does not read them between two batches. */
    public static boolean needsLedgers(Job job, String ownShard) {
        return job.shareOf(ownShard).isBetweenRounds() && job.shareOf(ownShard).isComplete();
    }

    /** @throws UserException INCORRECT_DATA (117) if a topic was deleted and created again */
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
            // After a seek backwards a ledger is below its cursor, and a hold would keep the consumer from ever reaching the cursor.
            if (!isHeld && lags().allMatch(lag -> lag >= 0)
                    && job.progress().shares().values().stream().allMatch(TopicShare::isNearEnd)) {
                return new JobStep.Hold();
            }
        }
        boolean waitsForOthers = !isHeld && (share.isNearEnd() || !share.isComplete());
        return waitsForOthers && !timeouts.isRoundDue() ? new JobStep.Wait() : new JobStep.OpenTopicRound();
    }

    /** Returns, for each topic partition of all shards, by how many offsets its ledger is ahead of the job's cursor. */
    private LongStream lags() {
        return job.progress()
                .shares()
                .values()
                .stream()
                .flatMap(share -> share.cursors().stream())
                .mapToLong(cursor -> cursor.ledgerIn(ledgers).value().nextOffset() - cursor.next());
    }
}
