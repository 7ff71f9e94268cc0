package io.millrace.clustertests.power;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Which blocks or tables must exist, and which may, according to the answers that clients got. Safe for use by many threads. */
final class Outcomes {
    private final Set<String> present = ConcurrentHashMap.newKeySet();
    /** The subjects of statements without an answer. None of them is in {@code present}. */
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();

    /** A call that returns when the node has acknowledged a statement. */
    interface Call {
        void run() throws IOException, InterruptedException;
    }

    void create(String name, Call call) throws IOException, InterruptedException {
        unknown.add(name);
        call.run();
        unknown.remove(name);
        present.add(name);
    }

    void drop(String name, Call call) throws IOException, InterruptedException {
        present.remove(name);
        unknown.add(name);
        call.run();
        unknown.remove(name);
    }

    Set<String> present() {
        return new TreeSet<>(present);
    }

    /** Compares what the node has, while no statement runs. That decides the unknown outcomes, which must not change again. */
    void settle(String kind, Set<String> found) {
        Set<String> lost = new TreeSet<>(present);
        lost.removeAll(found);
        if (!lost.isEmpty()) {
            throw new AssertionError("these " + kind + " are lost: " + lost);
        }
        Set<String> unexpected = new TreeSet<>(found);
        unexpected.removeAll(present);
        unexpected.removeAll(unknown);
        if (!unexpected.isEmpty()) {
            throw new AssertionError("these " + kind + " were absent, and are back: " + unexpected);
        }
        present.addAll(found);
        unknown.clear();
    }
}
