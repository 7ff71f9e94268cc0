package io.millrace.ingest.consume;

import io.millrace.ingest.source.RecordSource;
import java.util.Optional;
import java.util.function.Supplier;

/** Periodically publishes, for system tables, what a consumer is doing and why it gets no messages. Owned by the consumer's thread. */
final class StateDisplay {
    /** Asking for lags is not free. */
    private static final long SHOW_EVERY_NS = 200_000_000;
    private static final long UNREACHABLE_AFTER_NS = 3_000_000_000L;

    private final PauseSwitch pauses;
    private final RecordSource source;
    private final Assignment assignment;
    private final TopicWatch topicWatch;
    private final Parking parking;
    private final EarlyFlush early;
    private final ConsumerLog log;
    private long shownNs;
    private long connectedNs;
    private boolean isUnreachable;
    /** Why brokers refused us last; empty once they have given us something to do. */
    private String refusal = "";

    StateDisplay(Timing timing, PauseSwitch pauses, RecordSource source, Assignment assignment, TopicWatch topicWatch,
            Parking parking, EarlyFlush early, ConsumerLog log) {
        this.early = early;
        this.parking = parking;
        this.pauses = pauses;
        this.source = source;
        this.assignment = assignment;
        this.topicWatch = topicWatch;
        this.log = log;
        this.connectedNs = timing.nowNs();
        this.shownNs = connectedNs - SHOW_EVERY_NS;
    }

    /** {@code isBehind}: reading waits for writing. {@code obstacle}: what holds a block up, or empty. {@code shortage}: why it waits for memory, or empty. */
    void show(boolean isBackingOff, boolean isBehind, String obstacle, Supplier<String> shortage, long nowNs) {
        if (nowNs - shownNs < SHOW_EVERY_NS) {
            return;
        }
        shownNs = nowNs;
        log.show(assignment.describe(topicWatch::retentionMs));
        if (source.connectionCount() > 0) {
            connectedNs = nowNs;
        }
        Optional<String> refused = source.refusal();
        String noMemory = shortage.get();
        if (nowNs - connectedNs > UNREACHABLE_AFTER_NS) {
            if (!isUnreachable) {
                log.record("no broker can be reached; consumption resumes when one is available");
            }
            isUnreachable = true;
            if (refused.isEmpty() && !refusal.isEmpty()) {
                log.becomeRefused(refusal);
            } else {
                log.become(ConsumerState.BROKER_UNREACHABLE,
                        refused.orElse("no connection to a broker; check kafka_broker_list and security_protocol"));
            }
            return;
        }
        isUnreachable = false;
        if (!assignment.isEmpty()) {
            refusal = "";
        }
        if (pauses.isEverythingPaused()) {
            log.become(ConsumerState.PAUSED, "");
        } else if (isBackingOff) {
            log.become(ConsumerState.BACKING_OFF, "a block failed; it is read again soon");
        } else if (!refusal.isEmpty()) {
            log.becomeRefused(refusal);
        } else if (assignment.all().stream().noneMatch(each -> each.parkedFor().isEmpty())) {
            log.become(ConsumerState.UNASSIGNED, refused.orElseGet(this::whatWaits));
        } else if (!noMemory.isEmpty()) {
            log.become(ConsumerState.MEMORY_BOUND, noMemory);
        } else if (!obstacle.isEmpty()) {
            log.become(ConsumerState.BACKING_OFF, obstacle);
        } else {
            log.become(isBehind ? ConsumerState.COMMIT_BOUND : ConsumerState.CONSUMING,
                    refused.or(() -> Optional.of(whatWaits()).filter(text -> !text.isEmpty()))
                            .orElseGet(() -> early.describe(nowNs)));
        }
    }

    private String whatWaits() {
        String missing = topicWatch.missing();
        return missing.isEmpty() ? parking.reason() : missing;
    }

    /** The brokers refused authentication or authorization. */
    void refused(RuntimeException e) {
        refusal = "refused by the brokers: " + e.getMessage();
        log.becomeRefused(refusal);
    }
}
