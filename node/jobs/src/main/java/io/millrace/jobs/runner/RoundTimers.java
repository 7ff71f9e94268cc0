package io.millrace.jobs.runner;

import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.time.Deadline;
import io.millrace.jobs.decision.Timeouts;
import java.time.Duration;

/**
 * Keeps a node's two timers for a job: when to look for new rows of the source again, and when to stop making inserts or consumers wait.
 * The job's thread owns this object.
 */
final class RoundTimers {
    private final JobServices services;
    private Deadline nextRound;
    private Deadline freezeEnd;
    private String lastFreeze = "";

    RoundTimers(JobServices services) {
        this.services = services;
        this.nextRound = services.deadline(Duration.ZERO);
        this.freezeEnd = nextRound;
    }

    void roundOpened() {
        nextRound = services.deadline(JobRunner.INTERVAL);
    }

    /**
     * Returns when this node stops making inserts or Kafka consumers wait for the job. The time counts from when the node first saw this
     * wait.
     *
     * @param freeze the token that identifies the present wait; empty if there is none
     */
    Deadline endOf(String freeze) {
        if (!freeze.equals(lastFreeze)) {
            lastFreeze = freeze;
            freezeEnd = services.deadline(JobMarks.LONGEST_FREEZE);
        }
        return freezeEnd;
    }

    Timeouts timeouts(String freeze) {
        return new Timeouts(nextRound.isPassed(), endOf(freeze).isPassed());
    }
}
