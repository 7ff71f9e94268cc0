package io.millrace.ingest.source;

import io.millrace.ingest.fetch.BrokerFetcher;
import io.millrace.ingest.fetch.IdleLogWatcher;
import io.millrace.ingest.fetch.LogEnd;
import io.millrace.ingest.fetch.LogSubscription;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides when an idle consumer closes its own connections, and when it works again. Owned by the consumer's thread. */
final class IdlePolicy {
    private static final long SHORT_NS = Duration.ofSeconds(2).toNanos();
    /** Reconnecting is costly, so a topic that keeps getting messages within this time keeps its connections. */
    private static final long LONG_NS = Duration.ofSeconds(20).toNanos();

    private final BrokerFetcher fetcher;
    private final IdleLogWatcher logWatcher;
    private final StaggeredStart turns;
    private final Runnable onChange;
    /** A replica that is cut off from its cluster reports neither messages nor errors, so no subscription would fire. */
    private final Predicate<LogEnd> isOutOfSync;
    private List<LogEnd> watched = List.of();
    private long notBeforeNs = System.nanoTime();
    private long firstMessageNs;
    private long lastMessageNs = System.nanoTime() - LONG_NS;
    private @Nullable LogSubscription subscription;
    private boolean isResting = true;
    private OptionalLong turnNs = OptionalLong.empty();

    IdlePolicy(BrokerFetcher fetcher, IdleLogWatcher logWatcher, StaggeredStart turns, Runnable onChange,
            Predicate<LogEnd> isOutOfSync) {
        this.fetcher = fetcher;
        this.logWatcher = logWatcher;
        this.turns = turns;
        this.onChange = onChange;
        this.isOutOfSync = isOutOfSync;
        endIfDue(true);
    }

    boolean isResting() {
        return isResting;
    }

    /** Call it when there is nothing to take. The fetcher goes on until the idle log watcher has taken over, so no message is late. */
    void beginIfDue() {
        if (subscription == null && System.nanoTime() - notBeforeNs >= 0) {
            fetcher.ends().filter(logs -> logs.stream().noneMatch(isOutOfSync)).ifPresent(logs -> {
                watched = logs;
                subscription = logWatcher.watch(logs, onChange);
            });
        }
        if (subscription != null && subscription.isOver()) {
            end();
        } else if (subscription != null && subscription.isSet()) {
            fetcher.close();
            isResting = true;
        }
    }

    /** Ends the idle state if there is work and the staggered start time has come. */
    void endIfDue(boolean hasOtherWork) {
        if (turnNs.isEmpty()
                && (hasOtherWork || (subscription != null && subscription.isOver())
                        || watched.stream().anyMatch(isOutOfSync))) {
            turnNs = OptionalLong.of(turns.take(System.nanoTime()));
        }
        if (turnInNs() <= 0) {
            end();
        }
    }

    long turnInNs() {
        return turnNs.isEmpty() ? Long.MAX_VALUE : turnNs.getAsLong() - System.nanoTime();
    }

    void messagesCame() {
        long nowNs = System.nanoTime();
        if (nowNs - lastMessageNs >= LONG_NS) {
            firstMessageNs = nowNs;
        }
        lastMessageNs = nowNs;
        endFor(nowNs - firstMessageNs < SHORT_NS ? SHORT_NS : LONG_NS);
    }

    void end() {
        endFor(SHORT_NS);
    }

    private void endFor(long pauseNs) {
        long nowNs = System.nanoTime();
        notBeforeNs = nowNs + Math.max(pauseNs, notBeforeNs - nowNs);
        isResting = false;
        turnNs = OptionalLong.empty();
        if (subscription != null) {
            subscription.cancel();
            subscription = null;
        }
    }
}
