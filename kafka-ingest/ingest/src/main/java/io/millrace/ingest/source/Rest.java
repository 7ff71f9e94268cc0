package io.millrace.ingest.source;

import io.millrace.ingest.fetch.Alarm;
import io.millrace.ingest.fetch.BrokerFetcher;
import io.millrace.ingest.fetch.Lookout;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when an idle consumer closes its own connections and leaves its logs to the lookout. Owned by the consumer's thread. */
final class Rest {
    /** Connecting again has its price, so a topic with a message every few seconds keeps its connections. */
    private static final long AFTER_MESSAGE_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long AFTER_CHANGE_NS = TimeUnit.SECONDS.toNanos(2);

    private final BrokerFetcher fetcher;
    private final Lookout lookout;
    private final Runnable onChange;
    private long notBeforeNs = System.nanoTime() + AFTER_CHANGE_NS;
    private @Nullable Alarm alarm;
    private boolean isResting;

    Rest(BrokerFetcher fetcher, Lookout lookout, Runnable onChange) {
        this.fetcher = fetcher;
        this.lookout = lookout;
        this.onChange = onChange;
    }

    boolean isResting() {
        return isResting;
    }

    /** Call it when there is nothing to take. The fetcher goes on until the lookout has taken over, so no message is noticed late. */
    void update() {
        if (alarm == null && System.nanoTime() - notBeforeNs >= 0) {
            alarm = fetcher.ends().map(logs -> lookout.watch(logs, onChange)).orElse(null);
        }
        if (alarm == null) {
            return;
        }
        if (alarm.isOver()) {
            end();
        } else if (alarm.isSet() && !isResting) {
            fetcher.close();
            isResting = true;
        }
    }

    void messagesCame() {
        endFor(AFTER_MESSAGE_NS);
    }

    void end() {
        endFor(AFTER_CHANGE_NS);
    }

    private void endFor(long pauseNs) {
        long nowNs = System.nanoTime();
        notBeforeNs = nowNs + Math.max(pauseNs, notBeforeNs - nowNs);
        isResting = false;
        if (alarm != null) {
            alarm.cancel();
            alarm = null;
        }
    }
}
