/**
 * Does the work of jobs. Each node has one {@link io.millrace.jobs.runner.JobRunner} for each job. It reads the state, asks for a decision,
 * and hands the step to the class that carries out steps of that kind.
 */
@NullMarked
package io.millrace.jobs.runner;

import org.jspecify.annotations.NullMarked;
