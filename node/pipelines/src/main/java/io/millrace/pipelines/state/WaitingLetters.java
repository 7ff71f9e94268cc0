package io.millrace.pipelines.state;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the dead letters of this shard that are not replayed. That takes a query, so it is done only on request when the tables have
 * changed, and then so seldom that it takes a small part of a core. Any thread; while one counts, the others get the last counts.
 */
final class WaitingLetters {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingLetters.class);
    private static final String COUNT = "SELECT CAST(database AS String), CAST(table AS String), toString(count()) FROM "
            + DeadLetterTables.LETTERS + " WHERE letter_id NOT IN (SELECT letter_id FROM " + DeadLetterTables.REPLAYS
            + ") GROUP BY database, table";
    /** A count is followed by a pause of this many times its duration. */
    private static final int PAUSE_FACTOR = 200;
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
    /** For a user who has replayed dead letters and expects the count to drop soon, and for few letters. */
    private static final int SHORT_PAUSE_FACTOR = 5;
    /** A slow count of fewer letters says only that the node was busy. */
    private static final long MANY_LETTERS = 10_000;

    private final LiveTables tables;
    private final TableServices services;
    private final Supplier<Catalog> catalog;
    private final AtomicBoolean isCounting = new AtomicBoolean();
    private volatile @Nullable Count last;

    private record Sizes(long letters, long replays) {}

    private record Count(Sizes of, Optional<Map<QualifiedName, Long>> byTable, long endNs, long durationNs) {
        boolean isOutdated(Sizes now, long nowNs) {
            int factor = now.replays() == of.replays() && of.letters() >= MANY_LETTERS ? PAUSE_FACTOR
                    : SHORT_PAUSE_FACTOR;
            return (!now.equals(of) || byTable.isEmpty())
                    && nowNs - endNs >= Math.min(durationNs * factor, LONGEST_PAUSE.toNanos());
        }
    }

    WaitingLetters(LiveTables tables, TableServices services, Supplier<Catalog> catalog) {
        this.tables = tables;
        this.services = services;
        this.catalog = catalog;
    }

    /** By Kafka table; empty if they cannot be counted now. */
    Optional<Map<QualifiedName, Long>> counts() {
        Sizes sizes = new Sizes(rowCount(DeadLetterTables.LETTERS), rowCount(DeadLetterTables.REPLAYS));
        if (sizes.letters() == 0) {
            return Optional.of(Map.of());
        }
        Ticker ticker = services.storage().ticker();
        Count known = last;
        if ((known == null || known.isOutdated(sizes, ticker.nanoTime())) && !isCounting.getAndSet(true)) {
            try {
                long startNs = ticker.nanoTime();
                Optional<Map<QualifiedName, Long>> byTable = count();
                long endNs = ticker.nanoTime();
                known = new Count(sizes, byTable, endNs, endNs - startNs);
                last = known;
            } finally {
                isCounting.set(false);
            }
        }
        return known == null ? Optional.empty() : known.byTable();
    }

    private long rowCount(QualifiedName name) {
        return catalog.get()
                .attached(name)
                .flatMap(table -> services.storage().replicas().find(table.uuid()))
                .map(replica -> {
                    try (PartSnapshot parts = replica.storage().snapshot()) {
                        return parts.rowCount();
                    }
                })
                .orElse(0L);
    }

    private Optional<Map<QualifiedName, Long>> count() {
        Map<QualifiedName, Long> counts = new HashMap<>();
        try {
            TextRows.of(COUNT, services.contexts().get(), tables)
                    .forEach(row -> counts.put(QualifiedName.of(row.get(0), row.get(1)), Long.parseLong(row.get(2))));
            return Optional.of(counts);
        } catch (UserException | RetriableException e) {
            LOG.warn("The dead letters cannot be counted now: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
