package io.millrace.database.activity;

import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The asynchronous inserts that wait on this node, and those that were flushed lately. Thread-safe. */
public final class AsyncInsertLog {
    private final BiFunction<Principal, String, Predicate<String>> usersShown;
    private final Set<Queued> waiting = ConcurrentHashMap.newKeySet();
    private final NewestItems<Flushed> flushed;

    /**
     * What a client sent.
     *
     * @param query without data and settings
     * @param sizeBytes of the parsed rows
     */
    public record Sent(String queryId, String user, String query, QualifiedName table, String format, long rowCount,
            long sizeBytes) {}

    /** @param position in its batch */
    public record Queued(Sent sent, Instant time, UUID batch, int position, long timeoutMs) {}

    /** @param error empty after success */
    public record Flushed(Queued queued, Instant time, String error) {
        long sizeBytes() {
            return 512 + 2L * (queued.sent().queryId().length() + queued.sent().query().length() + error.length());
        }
    }

    /** @param usersShown whose statements a viewer finds in a system table */
    AsyncInsertLog(BiFunction<Principal, String, Predicate<String>> usersShown, long maxBytes) {
        this.usersShown = usersShown;
        this.flushed = new NewestItems<>(maxBytes, Flushed::sizeBytes);
    }

    public void begin(Queued insert) {
        waiting.add(insert);
    }

    public void end(Queued insert, String error) {
        flushed.add(new Flushed(insert, Instant.now(), error));
        waiting.remove(insert);
    }

    public int waitingCount() {
        return waiting.size();
    }

    /** The inserts of each batch, in order. */
    public Collection<List<Queued>> batches(Principal viewer) {
        Predicate<String> isShown = usersShown.apply(viewer, "asynchronous_inserts");
        return waiting.stream()
                .filter(insert -> isShown.test(insert.sent().user()))
                .sorted(Comparator.comparingInt(Queued::position))
                .collect(Collectors.groupingBy(Queued::batch))
                .values();
    }

    /** The oldest first. */
    public List<Flushed> flushed(Principal viewer) {
        Predicate<String> isShown = usersShown.apply(viewer, "asynchronous_insert_log");
        return flushed.copy().stream().filter(insert -> isShown.test(insert.queued().sent().user())).toList();
    }
}
