package io.millrace.ingest.consume;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.consume.ConsumerStatus.Assignment;
import io.millrace.ingest.consume.ConsumerStatus.Counts;
import io.millrace.ingest.consume.ConsumerStatus.ExceptionEntry;
import io.millrace.ingest.consume.ConsumerStatus.MessagePlace;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consumer's status, counters and recent exceptions. Written by the consumer's two threads, read by any; the lock is held for copying
 * only. Outlives the Kafka client when that is recreated.
 */
final class ConsumerLog {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerLog.class);
    private static final int KEPT_EXCEPTIONS = 10;
    private static final Duration BETWEEN_DATE_WARNINGS = Duration.ofMinutes(10);

    private final String database;
    private final String table;
    private final int index;
    private final String consumerId;
    private final InstantSource clock;
    private final ConsumerMeters meters;
    private final Deque<ExceptionEntry> exceptions = new ArrayDeque<>();
    private List<Assignment> assignments = List.of();
    private ConsumerState state = ConsumerState.CONNECTING;
    private String stateReason = "";
    private boolean isRefused;
    /** Why the last client could not join the group; empty once another one has. */
    private String exclusion = "";
    private @Nullable Instant lastPoll;
    private @Nullable Instant lastCommit;
    private @Nullable Instant lastRebalance;
    private @Nullable Instant lastUsed;
    private long messagesRead;
    private long rowsRead;
    private long bytesRead;
    private long blocksCommitted;
    private long rowsCommitted;
    private long messagesCommitted;
    private long messagesSkipped;
    private long messagesFiltered;
    private long errorRows;
    private long offsetsLost;
    private long blocksDropped;
    private long revocations;
    private long assigned;
    private long clientRecreations;
    private long datesChanged;
    private Instant nextDateWarning = Instant.MIN;

    ConsumerLog(String database, String table, int index, String consumerId, InstantSource clock,
            ConsumerMeters meters) {
        this.database = database;
        this.table = table;
        this.index = index;
        this.consumerId = consumerId;
        this.clock = clock;
        this.meters = meters;
    }

    String name() {
        return database + "." + table + "-" + index;
    }

    /** Keeps and logs an exception: with its stack only if it may be a mistake of this program. */
    void failed(String what, Throwable e) {
        String text = switch (e) {
            case UserException user -> user.describe();
            case RetriableException surroundings -> withCauses(surroundings);
            default -> e.toString();
        };
        boolean isExplained = e instanceof UserException || e instanceof RetriableException;
        LOG.warn("{}: {}: {}", name(), what, text, isExplained ? null : e);
        record(what + ": " + text);
        meters.failures().increment();
    }

    private static String withCauses(RetriableException e) {
        StringBuilder text = new StringBuilder(String.valueOf(e.getMessage()));
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (text.indexOf(String.valueOf(cause.getMessage())) < 0) {
                text.append(": ").append(cause);
            }
        }
        return text.toString();
    }

    /** Keeps an exception under its own text. */
    void record(String text) {
        keep(text, Optional.empty());
    }

    /** Keeps the exception of a broken message at which its topic partition waits. */
    void recordBlocking(String text, MessagePlace message) {
        keep(text, Optional.of(message));
    }

    private synchronized void keep(String text, Optional<MessagePlace> broken) {
        ExceptionEntry last = exceptions.peekLast();
        if (last != null && last.text().equals(text)) {
            exceptions.removeLast(); // a repeated failure must not push out the others
        }
        exceptions.addLast(new ExceptionEntry(clock.instant(), text, broken));
        if (exceptions.size() > KEPT_EXCEPTIONS) {
            exceptions.removeFirst();
        }
    }

    synchronized void become(ConsumerState to, String reason) {
        if (to != state) {
            LOG.debug("{}: {} -> {} {}", name(), state, to, reason);
        }
        state = to;
        isRefused = false;
        stateReason = reason.isEmpty() && (to == ConsumerState.CONNECTING || to == ConsumerState.UNASSIGNED) ? exclusion
                : reason;
    }

    /** The brokers answer, but refuse the consumer's authentication or authorization. */
    synchronized void becomeRefused(String reason) {
        become(ConsumerState.BROKER_UNREACHABLE, reason);
        isRefused = true;
    }

    /** The reason stays while new clients try to join. */
    synchronized void excluded(String why) {
        exclusion = why;
    }

    synchronized void polled() {
        lastPoll = clock.instant();
    }

    synchronized void read(long messages, long rows, long bytes) {
        meters.messagesRead().add(messages);
        meters.rowsRead().add(rows);
        messagesRead += messages;
        rowsRead += rows;
        bytesRead += bytes;
        lastUsed = clock.instant();
    }

    /**
     * Dates or times were stored as other values.
     *
     * @param example what was wrong with one of them; empty if the table's settings ask for the change
     */
    void changedDates(long count, String example) {
        meters.datesChanged().add(count);
        long total;
        synchronized (this) {
            datesChanged += count;
            total = datesChanged;
            Instant now = clock.instant();
            if (example.isEmpty() || now.isBefore(nextDateWarning)) {
                return;
            }
            nextDateWarning = now.plus(BETWEEN_DATE_WARNINGS);
        }
        LOG.warn("{}: {}, and is stored as another value ({} so far). To reject such messages, give the table the"
                + " setting date_time_overflow_behavior = 'throw'; to accept them without this warning, 'saturate'",
                name(), example, total);
    }

    /** A message that cannot be parsed. */
    void broken() {
        meters.messagesFailed().increment();
    }

    /** Rows that were read are dropped, to be read again. */
    void rejected(long rows) {
        meters.rowsRejected().add(rows);
    }

    /** A block was closed: how long it was open, and how much of that went into decoding. */
    void filled(long openNs, long decodeNs) {
        meters.fill().record(openNs);
        meters.decode().record(decodeNs);
    }

    /** The block's rows can be read here from now on. On the thread that commits. */
    void visible(ClosedBlock block) {
        long nowMs = clock.millis();
        for (long firstMs : block.firstMessagesMs()) {
            if (firstMs >= 0) {
                meters.visible().record(TimeUnit.MILLISECONDS.toNanos(nowMs - firstMs));
            }
        }
    }

    synchronized void committed(ClosedBlock.Counts counts, long rows) {
        meters.commits().increment();
        messagesCommitted += counts.messages();
        blocksCommitted++;
        rowsCommitted += rows;
        messagesSkipped += counts.skipped();
        messagesFiltered += counts.filtered();
        errorRows += counts.errorRows();
        lastCommit = clock.instant();
        lastUsed = lastCommit;
    }

    synchronized void dropped() {
        blocksDropped++;
    }

    synchronized void lost(long offsets) {
        offsetsLost += offsets;
    }

    synchronized void clientRecreated() {
        clientRecreations++;
    }

    synchronized void assigned() {
        assigned++;
        exclusion = "";
        meters.assignments().increment();
    }

    synchronized void revoked() {
        revocations++;
        meters.revocations().increment();
        lastRebalance = clock.instant();
    }

    synchronized void show(List<Assignment> now) {
        assignments = List.copyOf(now);
    }

    synchronized ConsumerStatus status() {
        return new ConsumerStatus(database, table, index, consumerId, state, stateReason, isRefused, assignments,
                List.copyOf(exceptions), lastPoll, lastCommit, lastRebalance, lastUsed,
                new Counts(messagesRead, rowsRead, bytesRead, blocksCommitted, rowsCommitted,
                        messagesSkipped,
                        messagesFiltered, errorRows, offsetsLost, blocksDropped, revocations, assigned,
                        clientRecreations,
                        messagesCommitted, datesChanged));
    }
}
