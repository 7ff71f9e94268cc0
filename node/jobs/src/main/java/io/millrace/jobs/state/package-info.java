/**
 * What ZooKeeper stores about a job, and the phases that follow from it. All types are immutable, and only {@link
 * io.millrace.jobs.state.JobZnodes} reads or writes anything.
 */
@NullMarked
package io.millrace.jobs.state;

import org.jspecify.annotations.NullMarked;
