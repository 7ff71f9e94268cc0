package io.millrace.jobs.decision;

/**
 * Which of the two timers that a node keeps for a job have run out.
 *
 * @param isRoundDue whether it is time to read the source's new rows again. A shard that waits for others does that now and then, so that
 *     it stays caught up
 * @param isFreezeOverdue whether the job has made inserts or Kafka consumers wait for too long, because some shard does not finish. The job
 *     then lets them go on
 */
public record Timeouts(boolean isRoundDue, boolean isFreezeOverdue) {}
