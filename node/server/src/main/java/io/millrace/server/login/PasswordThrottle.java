package io.millrace.server.login;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs one password comparison at a time, so that attackers get one core at most. The next turn goes to the client that looks least like
 * guessing: first by address, then by name, then the newest. If too many wait, the most suspicious one is rejected. Thread-safe.
 */
final class PasswordThrottle {
    static final int MAX_WAITING = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final WrongPasswords wrong;
    /** The newest first. Guarded by this, as is the next. */
    private final List<Waiter> waiting = new ArrayList<>();
    private boolean isTaken;

    /** @param turn completes with whether it gets one */
    private record Waiter(Object name, Object source, CompletableFuture<Boolean> turn) {}

    PasswordThrottle(WrongPasswords wrong) {
        this.wrong = wrong;
    }

    /** @throws UserException TOO_MANY_SIMULTANEOUS_QUERIES (202) if it gets no turn */
    <T> T during(String name, InetAddress from, Supplier<T> comparison) {
        Waiter waiter = new Waiter(WrongPasswords.keyOf(name), WrongPasswords.keyOf(from), new CompletableFuture<>());
        enter(waiter);
        if (!waiter.turn().completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join()) {
            leave(waiter);
            throw new UserException(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES,
                    "Too many passwords are being compared at the moment. Try again");
        }
        try {
            return comparison.get();
        } finally {
            passOn();
        }
    }

    private synchronized void enter(Waiter waiter) {
        waiting.addFirst(waiter);
        if (!isTaken) {
            passOn();
        } else if (waiting.size() > MAX_WAITING) {
            call(Collections.max(waiting.reversed(), bySuspicion()), false);
        }
    }

    private synchronized void leave(Waiter waiter) {
        waiting.remove(waiter);
    }

    private synchronized void passOn() {
        isTaken = false;
        while (!isTaken && !waiting.isEmpty()) {
            isTaken = call(Collections.min(waiting, bySuspicion()), true);
        }
    }

    /** @return false if it has given up already */
    private boolean call(Waiter waiter, boolean hasTurn) {
        waiting.remove(waiter);
        return waiter.turn().complete(hasTurn);
    }

    /** Counts recent wrong passwords, and those that wait. */
    private Comparator<Waiter> bySuspicion() {
        Map<Object, Integer> counts = new HashMap<>();
        for (Waiter waiter : waiting) {
            for (Object key : List.of(waiter.source(), waiter.name())) {
                counts.put(key, counts.computeIfAbsent(key, wrong::count) + 1);
            }
        }
        return Comparator.<Waiter> comparingInt(waiter -> counts.getOrDefault(waiter.source(), 0))
                .thenComparingInt(waiter -> counts.getOrDefault(waiter.name(), 0));
    }
}
