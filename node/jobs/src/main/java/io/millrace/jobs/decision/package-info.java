/**
 * Decides what a job does next. Each decision is a pure function of what the runner reads, and returns a {@link
 * io.millrace.jobs.decision.JobStep} or an {@link io.millrace.jobs.decision.EndingStep}. An input that is costly to read comes as a
 * supplier, so that it is read only if the decision needs it. Nothing here writes anything or looks at a clock.
 */
@NullMarked
package io.millrace.jobs.decision;

import org.jspecify.annotations.NullMarked;
