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

/** The masks of all tables of a node. They take at most a quarter of its memory for queries; the least recently used go first. Any thread. */
public final class MaskCache {
    private static final Logger LOG = LoggerFactory.getLogger(MaskCache.class);
    /** Looking keys up in a row costs about this part of merging it. */
    private static final int LOOKUPS_PER_MERGED_ROW = 16;
    /** Masks need only the keys, and serve later queries too. So they may cost this many times the rows that queries have merged. */
    private static final int ADVANCE = 4;
    private static final long LOCK_CHECK_MS = 50;

    private final MemoryBudget memory;
    /** In the order of their use. Guarded by this. */
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long sizeBytes;

    /** @param isByPartition no row replaces one of another table partition */
    public record Key(UUID table, int schemaVersion, boolean isByPartition) {}

    /**
     * What a query wants.
     *
     * @param rowCount  that it would merge without masks
     * @param isPresent whether the table has a part now. The query's parts may be of a moment before
     */
    public record Request(Key key, List<VisiblePart> parts, KeyedParts source, long rowCount,
            Predicate<PartId> isPresent) {}

    private static final class Entry {
        /** Held while masks are derived. It is fair, so that newer sets of parts mostly come later. */
        private final Lock deriving = new ReentrantLock(true);
        /** What queries have merged since the masks were derived. */
        private final AtomicLong mergedRows = new AtomicLong();
        private volatile TableMasks masks = TableMasks.NONE;
        /** From so many rows on, the table's masks have been too large. */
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

    /** Derives them on the query's threads, if need be. Empty if merging is cheaper, or they do not fit into the memory. */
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
            return Optional.empty(); // merging is quicker than the wait
        }
        try {
            entry.mergedRows.set(0);
            return Optional.of(update(entry, request, context));
        } catch (UserException e) {
            entry.mergedRows.set(-work); // so that a limit of time or memory does not fail each try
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

    /** The next try is when merges have removed a tenth of the rows. */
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
        if (entry.equals(entries.get(key))) { // unless the table is forgotten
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

    /** For a table that is altered, detached or dropped. */
    public synchronized void forget(UUID table) {
        for (Key key : entries.keySet().stream().filter(key -> key.table().equals(table)).toList()) {
            resize(Objects.requireNonNull(entries.remove(key)), TableMasks.NONE);
        }
    }
}
