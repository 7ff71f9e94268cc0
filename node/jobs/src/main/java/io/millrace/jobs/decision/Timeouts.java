package io.millrace.jobs.decision;

/**
 * Which of a runner's timers have run out.
 *
 * @param isRoundDue whether the pause since the last round is over. A shard that waits for others reads a round now and then, so that it
 *     does not fall behind
 * @param isFreezeOverdue whether the present freeze or hold has lasted too long, because some shard does not answer it
 */
public record Timeouts(boolean isRoundDue, boolean isFreezeOverdue) {}
