package io.millrace.coordination.time;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Spreads a routine check of many items over several rounds, so that a round has a bounded cost. Not thread-safe. */
public final class RoundRobin {
    private final int perRound;
    private long round;

    public RoundRobin(int perRound) {
        this.perRound = perRound;
    }

    /** The items whose turn it is, and the urgent ones. The items must come in about the same order each time. */
    public <T> List<T> next(Collection<T> items, Predicate<T> isUrgent) {
        int rounds = Math.max(1, Math.ceilDiv(items.size(), perRound));
        long turn = round++;
        List<T> chosen = new ArrayList<>();
        for (T item : items) {
            if (turn++ % rounds == 0 || isUrgent.test(item)) {
                chosen.add(item);
            }
        }
        return chosen;
    }
}
