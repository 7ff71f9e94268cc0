package io.millrace.storage.cold;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The spans of one disk that wait for a request, are in flight, or have arrived and are still in memory. Readers of the same block share
 * one download. For any thread; the lock guards all fields, also those of the downloads, and nothing waits under it.
 */
final class Downloads {
    /** The client of S3 has 50 connections, and uploads and probes need some. */
    private static final int MOST_RUNNING = 32;
    /** The others are left for blocks that a reader waits for. */
    private static final int MOST_RUNNING_AHEAD = 24;
    /** After so long, bytes that nobody has read may be evicted. */
    private static final long STALE_NS = Duration.ofSeconds(30).toNanos();
    /** What a download counts as at least, which bounds their number. */
    private static final int LEAST_BYTES = 16 << 10;

    /**
     * The blocks of one request.
     *
     * @param isKept whether they go into the cache on disk
     * @param owner  the scan that will read them
     */
    record Order(String key, Span span, int firstBlock, int blockCount, boolean isKept, @Nullable Object owner) {}

    /** Bytes that have a block at {@code from}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Arrived(byte[] bytes, int from) {}

    final class Download {
        private final Order order;
        private final Signal ended = threads.newSignal();
        private final BitSet readBlocks = new BitSet();
        private int readerCount;
        private long usedNs;
        private @Nullable Task thread;
        private byte @Nullable [] bytes;
        private @Nullable Throwable failure;
        private boolean isInCache;
        private boolean isDiscarded;

        private Download(Order order) {
            this.order = order;
        }

        /** Whether a scan has got through most of it. One that skips granules never reads all. A merge skips nothing. */
        private boolean isPassed() {
            return order.owner() != null
                    && 4L * (readBlocks.length() - readBlocks.nextSetBit(0)) >= 3L * order.blockCount();
        }

        private long chargedBytes() {
            return Math.max(LEAST_BYTES, order.span().lengthBytes());
        }
    }

    private final DiskRequests line;
    private final Optional<FileCache> cache;
    private final long budgetBytes;
    private final Threads threads;
    private final Ticker ticker;
    private final NavigableMap<Span, Download> all = new TreeMap<>();
    private final SequencedSet<Download> awaited = new LinkedHashSet<>();
    private final SequencedSet<Download> ahead = new LinkedHashSet<>();
    /** Downloads that have arrived and are still to be read, the longest unused first. */
    private final SequencedSet<Download> unread = new LinkedHashSet<>();
    /** Downloads that are only kept while there is room: their scan has passed them, or the cache has them too. */
    private final SequencedSet<Download> spent = new LinkedHashSet<>();
    private long heldBytes;
    private long spentBytes;
    private int runningCount;

    Downloads(DiskRequests line, Optional<FileCache> cache, long budgetBytes, Threads threads, Ticker ticker) {
        this.line = line;
        this.cache = cache;
        this.budgetBytes = budgetBytes;
        this.threads = threads;
        this.ticker = ticker;
    }

    long budgetBytes() {
        return budgetBytes;
    }

    /** The size of what is still to be read. */
    synchronized long busyBytes() {
        long nowNs = ticker.nanoTime();
        while (!unread.isEmpty() && nowNs - unread.getFirst().usedNs > STALE_NS) {
            spend(unread.getFirst());
        }
        return heldBytes - spentBytes;
    }

    synchronized boolean has(Span block) {
        return block.findIn(all) != null;
    }

    /**
     * Returns false if there is no memory for it, or the disk is unreachable.
     *
     * @param isUrgent whether a reader is about to wait for it, so that it is placed in any case
     */
    boolean place(Order order, boolean isUrgent) {
        synchronized (this) {
            if (!isUrgent && (line.isAway() || busyBytes() + order.span().lengthBytes() > budgetBytes)) {
                return false;
            }
            if (order.span().findIn(all) == null) {
                (isUrgent ? awaited : ahead).add(add(order));
            }
        }
        startSome();
        return true;
    }

    private Download add(Order order) {
        Download download = new Download(order);
        heldBytes += download.chargedBytes();
        all.put(order.span(), download);
        trim();
        return download;
    }

    private void trim() {
        while (heldBytes > budgetBytes && !spent.isEmpty()) {
            remove(spent.getFirst());
        }
    }

    /** A block that has arrived already; null otherwise. */
    synchronized @Nullable Arrived poll(Span block, int number) {
        Download download = block.findIn(all);
        return download == null || download.bytes == null ? null : read(download, block, number);
    }

    /**
     * Waits for a block.
     *
     * @param otherwise begins with the block, and is placed unless the block is requested already
     */
    Arrived await(Span block, int number, Order otherwise) {
        Download download;
        synchronized (this) {
            download = block.findIn(all);
            if (download == null) {
                download = add(otherwise);
                awaited.add(download);
            } else if (ahead.remove(download)) {
                awaited.add(download);
            }
            download.readerCount++;
        }
        try {
            startSome();
            line.awaitTransfer(download.ended, otherwise.key());
            return outcome(download, block, number);
        } finally {
            leave(download);
        }
    }

    private synchronized Arrived outcome(Download download, Span block, int number) {
        return switch (download.failure) {
            case null -> read(download, block, number);
            // Each reader gets an exception of its own, since one may suppress another.
            case UserException e -> throw new UserException(e.code(), String.valueOf(e.getMessage()), e);
            case RuntimeException e -> throw e;
            default -> throw (Error) download.failure;
        };
    }

    private Arrived read(Download download, Span block, int number) {
        download.readBlocks.set(number - download.order.firstBlock());
        if (unread.contains(download)) {
            download.usedNs = ticker.nanoTime();
            unread.addLast(download);
        }
        if (download.readBlocks.cardinality() == download.order.blockCount()) {
            finish(download);
        } else if (download.isPassed()) {
            spend(download);
        }
        return new Arrived(Objects.requireNonNull(download.bytes),
                (int) (block.offset() - download.order.span().offset()));
    }

    /** The download's own readers are done with it. */
    private void finish(Download download) {
        if (download.isInCache) {
            remove(download);
        } else {
            spend(download);
        }
    }

    private void spend(Download download) {
        if (unread.remove(download)) {
            spent.add(download);
            spentBytes += download.chargedBytes();
            trim();
        }
    }

    private synchronized void leave(Download download) {
        download.readerCount--;
        if (download.bytes == null && download.order.owner() == null) {
            giveUp(download);
        }
    }

    /** Only the readers that are waiting now still need the download. */
    private void giveUp(Download download) {
        if (download.bytes != null) {
            finish(download);
        } else if (download.readerCount == 0 && remove(download) && download.thread != null) {
            download.thread.interrupt();
        }
    }

    private boolean isPlaced(Download download) {
        return download.equals(all.get(download.order.span()));
    }

    private boolean remove(Download download) {
        if (!all.remove(download.order.span(), download)) {
            return false;
        }
        heldBytes -= download.chargedBytes();
        spentBytes -= spent.remove(download) ? download.chargedBytes() : 0;
        unread.remove(download);
        ahead.remove(download);
        awaited.remove(download);
        return true;
    }

    private void startSome() {
        for (Download next = nextToStart(); next != null; next = nextToStart()) {
            Download download = next;
            Task thread = threads.startLight("cold-download", () -> run(download));
            synchronized (this) {
                download.thread = thread;
                if (download.bytes == null && download.failure == null && !isPlaced(download)) {
                    thread.interrupt();
                }
            }
        }
    }

    private synchronized @Nullable Download nextToStart() {
        SequencedSet<Download> queue = awaited.isEmpty() ? ahead : awaited;
        if (queue.isEmpty() || runningCount >= (awaited.isEmpty() ? MOST_RUNNING_AHEAD : MOST_RUNNING)) {
            return null;
        }
        runningCount++;
        return queue.removeFirst();
    }

    private void run(Download download) {
        Span span = download.order.span();
        try {
            byte[] bytes = line.read(download.order.key(), span.offset(), span.lengthBytes());
            boolean isInCache = download.order.isKept() && cache.isPresent() && cache.get().put(span, bytes);
            if (!arrive(download, bytes, isInCache)) {
                cache.ifPresent(files -> files.drop(span.part()));
            }
        } catch (RuntimeException | Error e) {
            synchronized (this) {
                download.failure = e;
                remove(download);
            }
        } finally {
            synchronized (this) {
                runningCount--;
            }
            download.ended.raise();
            startSome();
        }
    }

    /** Returns false if its part was discarded meanwhile. */
    private synchronized boolean arrive(Download download, byte[] bytes, boolean isInCache) {
        download.bytes = bytes;
        download.isInCache = isInCache;
        download.usedNs = ticker.nanoTime();
        if (isPlaced(download)) {
            unread.add(download);
        }
        if (isInCache) {
            spend(download);
        }
        return !download.isDiscarded;
    }

    /** The scan has ended. */
    synchronized void cancel(Object owner) {
        all.values().stream().filter(each -> owner.equals(each.order.owner())).toList().forEach(this::giveUp);
    }

    synchronized void dropDamaged(Span block) {
        Download download = block.findIn(all);
        if (download != null && download.bytes != null) {
            remove(download);
        }
    }

    synchronized void drop(PartId part) {
        for (Download download : List.copyOf(Span.allOf(part, all).values())) {
            download.isDiscarded = true;
            giveUp(download);
            if (download.bytes != null) {
                remove(download);
            }
        }
    }

    synchronized void dropArrived() {
        List<Download> arrived = new ArrayList<>(unread);
        arrived.addAll(spent);
        arrived.forEach(this::remove);
    }
}
