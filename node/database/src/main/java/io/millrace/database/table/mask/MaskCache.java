package io.millrace.database.table.mask;

import io.millrace.coordination.log.PartId;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the masks of all tables of a node, and decides when computing them pays off. A mask lists the deleted and replaced rows of one
 * part, so that a query with FINAL can skip them instead of merging the parts by key. The masks take at most a quarter of the node's memory
 * for queries; the least recently used are evicted first. Thread-safe.
 */
public final class MaskCache {
    private static final Logger LOG = LoggerFactory.getLogger(MaskCache.class);
    /** For the estimate of costs: searching this many stored rows for keys costs about as much as merging one row. */
    private static final int LOOKUPS_PER_MERGED_ROW = 16;
    /**
     * Masks, which list the rows that FINAL hides and so save it from merging the parts, are computed once their estimated cost is at most
     * this many times the rows that FINAL queries have merged without them. The factor is above 1 because computing masks reads only the
     * keys, and later queries profit too.
     */
    private static final int ADVANCE = 4;
    private static final long LOCK_CHECK_MS = 50;

    private final MemoryBudget memory;
    /**
     * For each table, the cached sets of rows that FINAL hides, from the least to the most recently used. Guarded by this object's monitor.
     */
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long sizeBytes;

    /**
     * Identifies one table's entry in the cache of the rows that FINAL hides.
     *
     * @param isByPartition whether FINAL treats each table partition separately, so that no row replaces a row of another partition
     */
    public record Key(UUID table, int schemaVersion, boolean isByPartition) {}

    /**
     * A FINAL query's request for the masks of the parts that it reads, which list the deleted and replaced rows that it must skip.
     *
     * @param rowCount how many rows the query would have to merge without masks
     * @param isPresent tells whether the table has a part now. The query's own parts may be from an older snapshot
     */
    public record Request(Key key, List<VisiblePart> parts, KeyedParts source, long rowCount,
            Predicate<PartId> isPresent) {}

    private static final class Entry {
        /**
         * Held while a query computes which rows of this table FINAL hides. The lock is fair, so that queries with newer snapshots mostly
         * get their turn later.
         */
        private final Lock deriving = new ReentrantLock(true);
        /**
         * How many rows FINAL queries have had to merge since the table's masks, which list the rows to hide and make merging unnecessary,
         * were last computed. They are computed again when this count justifies the cost.
         */
        private final AtomicLong mergedRows = new AtomicLong();
        private volatile TableMasks masks = TableMasks.NONE;
        /**
         * If the table has at least this many rows, the rows that FINAL hides are not computed in advance, because an earlier attempt
         * exceeded the memory limit.
         */
        private volatile long tooManyRows = Long.MAX_VALUE;
    }

    public MaskCache(MemoryBudget memory) {
        this.memory = memory;
    }

    public synchronized long sizeBytes() {
        return sizeBytes;
    }

    private long limitBytes() {
        return memory.limitBytes() / 4;
    }

    /**
     * Returns the masks of the request's parts, which list the deleted and replaced rows that FINAL must skip. They are computed on the
     * query's threads if they are not cached. The result is empty if merging the rows is cheaper, or if the masks do not fit into memory;
     * the query must merge in that case.
     */
    public Optional<TableMasks> masksFor(Request request, QueryContext context) {
        Entry entry = entryOf(request.key());
        TableMasks known = entry.masks;
        if (known.areFor(request.parts())) {
            return Optional.of(known);
        }
        long allRows = rowsOf(request.parts().stream());
        long newRows = rowsOf(request.parts().stream().filter(part -> !known.has(part)));
        long work = newRows + Math.min(allRows - newRows, newRows * PartLayout.GRANULE_ROWS) / LOOKUPS_PER_MERGED_ROW;
        if (allRows >= entry.tooManyRows || entry.mergedRows.addAndGet(request.rowCount()) < work / ADVANCE) {
            return Optional.empty();
        }
        if (request.rowCount() >= work / ADVANCE) {
            lock(entry.deriving, context);
        } else if (!entry.deriving.tryLock()) {
            // Another query is computing which rows to hide. This query is small, so merging its rows is quicker than waiting.
            return Optional.empty();
        }
        try {
            entry.mergedRows.set(0);
            return Optional.of(update(entry, request, context));
        } catch (UserException e) {
            // Delay the next attempt, so that not every query runs into the same limit of time or memory.
            entry.mergedRows.set(-work);
            if (e.code() != ErrorCode.MEMORY_LIMIT_EXCEEDED) {
                throw e;
            }
            LOG.debug("FINAL merges the rows of table {}: {}", request.key().table(), e.getMessage());
            return Optional.empty();
        } finally {
            entry.deriving.unlock();
        }
    }

    private static long rowsOf(Stream<VisiblePart> parts) {
        return parts.mapToLong(part -> part.fact().rowCount()).sum();
    }

    private static void lock(Lock lock, QueryContext context) {
        try {
            while (!lock.tryLock(LOCK_CHECK_MS, TimeUnit.MILLISECONDS)) {
                context.checkRunning();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "The query was interrupted", e);
        }
    }

    private TableMasks update(Entry entry, Request request, QueryContext context) {
        TableMasks before = entry.masks;
        if (before.areFor(request.parts())) {
            return before;
        }
        Set<PartId> wanted = request.parts().stream().map(VisiblePart::partId).collect(Collectors.toSet());
        Map<PartId, PartMask> masks = new HashMap<>();
        long doneBytes = 0;
        for (List<VisiblePart> group : request.source().groups()) {
            long earlierBytes = doneBytes;
            List<PartMask> made = GroupMasks.of(request.source(), group, before, part -> !wanted.contains(part),
                    context,
                    bytes -> requireRoom(entry, request, earlierBytes + bytes));
            for (int i = 0; i < group.size(); i++) {
                masks.put(group.get(i).partId(), made.get(i));
                doneBytes += made.get(i).sizeBytes();
            }
            requireRoom(entry, request, doneBytes);
        }
        TableMasks next = new TableMasks(masks);
        if (before.parts().stream().filter(part -> !wanted.contains(part)).noneMatch(request.isPresent())) {
            keep(request.key(), entry, next);
        }
        return next;
    }

    /**
     * Throws if the table's masks, which list the rows that FINAL hides, take more bytes than the whole cache may. They are not computed
     * again until the table has shrunk by a tenth of its rows.
     */
    private void requireRoom(Entry entry, Request request, long bytes) {
        if (bytes > limitBytes()) {
            entry.tooManyRows = rowsOf(request.parts().stream()) / 10 * 9;
            keep(request.key(), entry, TableMasks.NONE);
            LOG.warn("The masks of table {} need more than {} bytes, so FINAL merges its rows", request.key().table(),
                    limitBytes());
            throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "The masks are too large");
        }
    }

    private synchronized Entry entryOf(Key key) {
        return entries.computeIfAbsent(key, _ -> new Entry());
    }

    private synchronized void keep(Key key, Entry entry, TableMasks masks) {
        // The entry is no longer in the cache if the table was forgotten while its masks were being computed.
        if (entry.equals(entries.get(key))) {
            resize(entry, masks);
        }
        for (Iterator<Entry> oldest = entries.values().iterator(); sizeBytes > limitBytes();) {
            resize(oldest.next(), TableMasks.NONE);
        }
    }

    private void resize(Entry entry, TableMasks masks) {
        long moreBytes = masks.sizeBytes() - entry.masks.sizeBytes();
        entry.masks = masks;
        sizeBytes += moreBytes;
        memory.lend(moreBytes);
    }

    /** Drops what is cached about the rows that FINAL hides in a table. Call this method when the table is altered, detached or dropped. */
    public synchronized void forget(UUID table) {
        for (Key key : entries.keySet().stream().filter(key -> key.table().equals(table)).toList()) {
            resize(Objects.requireNonNull(entries.remove(key)), TableMasks.NONE);
        }
    }
}
