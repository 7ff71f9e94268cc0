package io.millrace.coordination.loop;

import io.millrace.coordination.failure.FaultHandler;
import io.millrace.coordination.thread.Threads;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Makes the loops of one node, and knows those that are started and not closed. Any thread. */
public final class Loops {
    final Threads threads;
    final InstantSource clock;
    final FaultHandler faults;
    final Set<Loop> started = ConcurrentHashMap.newKeySet();

    public Loops(Threads threads, InstantSource clock, FaultHandler faults) {
        this.threads = threads;
        this.clock = clock;
        this.faults = faults;
    }

    /** The loop can be woken and closed at once, and runs after {@link Loop#start}. */
    public Loop create(LoopSpec spec, Loop.Step step) {
        return new Loop(this, spec, step);
    }

    /** By name. */
    public List<LoopStatus> statuses() {
        return started.stream().map(Loop::status).sorted(Comparator.comparing(LoopStatus::name)).toList();
    }
}
