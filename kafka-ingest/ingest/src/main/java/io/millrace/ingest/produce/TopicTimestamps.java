package io.millrace.ingest.produce;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is known of the timestamps that one topic takes: its settings, and what its refusals have shown. Any thread.
 *
 * <p>The decision is made when a message is sent, not when it is committed to an outbox: rules change, and messages grow old.
 */
final class TopicTimestamps {
    private static final Logger LOG = LoggerFactory.getLogger(TopicTimestamps.class);
    private static final long RULES_LIFETIME_MS = 60_000;
    /** A guess may be too narrow, and the topic may be changed, so it is forgotten at times. */
    private static final long GUESS_LIFETIME_MS = 600_000;
    private static final long WARNING_PAUSE_MS = 60_000;

    private record Known(TimestampWindow window, long sinceMs) {
        boolean isYoungerThan(long lifetimeMs, long nowMs) {
            return nowMs >= sinceMs && nowMs - sinceMs < lifetimeMs;
        }
    }

    private final String topic;
    private final Supplier<Optional<TimestampWindow>> brokers;
    private final InstantSource clock;
    private final AtomicReference<Restamped> restamped = new AtomicReference<>(Restamped.NONE);
    private volatile Known rules = new Known(TimestampWindow.ANY, 0);
    private volatile Known guess = new Known(TimestampWindow.ANY, 0);
    private volatile long warnedMs;

    /** @param brokers asks for the topic's settings; empty if they do not tell */
    TopicTimestamps(String topic, Supplier<Optional<TimestampWindow>> brokers, InstantSource clock) {
        this.topic = topic;
        this.brokers = brokers;
        this.clock = clock;
    }

    Restamped restamped() {
        return Objects.requireNonNull(restamped.get());
    }

    private TimestampWindow rules() {
        Known known = rules;
        return known.isYoungerThan(RULES_LIFETIME_MS, clock.millis()) ? known.window() : readRules();
    }

    private TimestampWindow readRules() {
        Optional<TimestampWindow> told = brokers.get();
        TimestampWindow before = rules.window();
        if (!told.orElse(before).equals(before)) {
            guess = new Known(TimestampWindow.ANY, 0);
        }
        rules = new Known(told.orElse(before), clock.millis());
        return told.orElse(before);
    }

    /**
     * For an INSERT, whose client can be given an error.
     *
     * @param row counts from 0
     * @throws UserException BAD_ARGUMENTS (36) if the topic's settings rule the timestamp out
     */
    void require(long timestampMs, long row) {
        if (!rules().contains(timestampMs, clock.millis())) {
            TimestampWindow window = readRules(); // the user may just have changed them
            long nowMs = clock.millis();
            if (!window.contains(timestampMs, nowMs)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Row " + (row + 1) + " of the block has _timestamp "
                        + Instant.ofEpochMilli(timestampMs) + ", which is " + window.whyNot(timestampMs, nowMs)
                        + ". No row of this block was sent to topic " + topic
                        + ". Correct the row, or change the topic");
            }
        }
    }

    /** Begins one try to deliver messages of views. */
    Delivery begin() {
        return new Delivery();
    }

    /** One transaction, or one block without a transaction. Owned by one thread, except for the producer's callback. */
    final class Delivery implements Callback {
        /** Has the timestamp that a message had, in milliseconds as text. */
        static final String HEADER = "_timestamp_ms";

        /** Null until a message has a timestamp; most tables have none, and never ask for the rules. */
        private @Nullable TimestampWindow window;
        private TimestampWindow told = TimestampWindow.ANY;
        /** Of the timestamps that were kept, the largest distances from the present. */
        private long oldestMs = -1;
        private long furthestAheadMs = -1;
        private long replacedCount;
        private long lastReplacedMs;
        private volatile boolean isRefused;

        private Delivery() {}

        /** The message as it is, or with the time of sending and its own timestamp in a header. */
        OutgoingMessage fit(OutgoingMessage message) {
            Long timestampMs = message.timestampMs();
            if (timestampMs == null) {
                return message;
            }
            if (window == null) {
                told = rules();
                Known guessed = guess;
                window = guessed.isYoungerThan(GUESS_LIFETIME_MS, clock.millis()) ? told.and(guessed.window()) : told;
            }
            long nowMs = clock.millis();
            if (window.contains(timestampMs, nowMs)) {
                oldestMs = Math.max(oldestMs, nowMs - timestampMs);
                furthestAheadMs = Math.max(furthestAheadMs, timestampMs - nowMs);
                return message;
            }
            replacedCount++;
            lastReplacedMs = timestampMs;
            List<Header> headers = new ArrayList<>(message.headers());
            headers.add(new RecordHeader(HEADER, timestampMs.toString().getBytes(StandardCharsets.US_ASCII)));
            return new OutgoingMessage(message.key(), message.value(), null, headers);
        }

        @Override
        public void onCompletion(RecordMetadata metadata, @Nullable Exception failure) {
            onFailure(failure);
        }

        /** A transaction may fail before the callbacks of the refused batch are called. */
        void onFailure(@Nullable Throwable failure) {
            for (Throwable each = failure; each != null; each = each.getCause()) {
                if (isAboutRecords(each)) {
                    isRefused = true;
                }
            }
        }

        /** The messages are in the topic. */
        void succeeded() {
            if (replacedCount == 0) {
                return;
            }
            long nowMs = clock.millis();
            String last = "The timestamp " + Instant.ofEpochMilli(lastReplacedMs) + " is "
                    + (told.contains(lastReplacedMs, nowMs) ? "outside of what the brokers were found to take"
                            : told.whyNot(lastReplacedMs, nowMs));
            Restamped all = restamped.accumulateAndGet(new Restamped(replacedCount, last), Restamped::plus);
            if (Math.abs(nowMs - warnedMs) >= WARNING_PAUSE_MS) {
                warnedMs = nowMs;
                LOG.warn(
                        "{} messages so far went to topic {} with the present time, and their own in the header {}. {}",
                        all.messageCount(), topic, HEADER, last);
            }
        }

        /** The try has failed. Returns whether timestamps may be why, and the next try will replace more of them. */
        boolean learnFromFailure() {
            if (!isRefused || window == null) {
                return false;
            }
            TimestampWindow now = readRules();
            if (!now.equals(told)) {
                return true;
            }
            Optional<TimestampWindow> next = window.narrowedAfter(new TimestampWindow(oldestMs, furthestAheadMs), now);
            // If even the present was refused, timestamps were not the cause, and nothing was learnt about them.
            guess = new Known(next.orElse(TimestampWindow.ANY), clock.millis());
            return next.isPresent();
        }
    }

    /** If a batch has several bad timestamps, Kafka's client gives them only the general exception. */
    static boolean isAboutRecords(@Nullable Throwable failure) {
        return failure instanceof InvalidTimestampException || failure instanceof InvalidRecordException;
    }
}
