/**
 * Decides what a job does next. Each decision is a pure function of what the runner has just read, and returns a {@link
 * io.millrace.jobs.decision.JobStep} or an {@link io.millrace.jobs.decision.EndingStep}. Nothing here reads or writes ZooKeeper, a table or
 * a clock.
 */
@NullMarked
package io.millrace.jobs.decision;

import org.jspecify.annotations.NullMarked;
