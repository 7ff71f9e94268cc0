package io.millrace.clustertests.hosts;

import java.util.List;

/**
 * A fault that has begun, and what the cluster must make of it.
 *
 * @param victims    the hosts whose nodes need not go on
 * @param isTurnedAway whether the victims must answer 503 at {@code /ready}
 * @param warning    what {@code system.warnings} must say on each healthy node; empty if that is not checked
 * @param check      what else must hold once the healthy nodes go on
 */
record Outage(List<Host> victims, boolean isTurnedAway, String warning, Step check, Step end) {
    /** Something that the test does to the hosts. */
    interface Step {
        void run() throws Exception;
    }

    /** All nodes must go on. */
    static Outage until(Step end) {
        return new Outage(List.of(), false, "", () -> {}, end);
    }

    Outage of(Host victim) {
        return new Outage(List.of(victim), false, warning, check, end);
    }

    Outage turningAway(Host victim) {
        return new Outage(List.of(victim), true, warning, check, end);
    }

    Outage warning(String text) {
        return new Outage(victims, isTurnedAway, text, check, end);
    }

    Outage checking(Step more) {
        return new Outage(victims, isTurnedAway, warning, more, end);
    }
}
