package io.millrace.storage.replica;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.Peers.Peer;
import io.millrace.storage.store.PartImports;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.TableState;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parts that are known but not here, of all tables, and the threads {@code fetch-<i>} that bring them. Tables take turns, each with its
 * oldest part; a long transfer yields to another table, or to a faster peer. Cold parts wait apart, for the threads {@code fetch-tail-<i>},
 * so that S3 holds up no other part. So do large merged parts and those of an overwrite, for {@code fetch-large-<i>}, so that new rows
 * never wait behind them. The threads {@code fetch-extra-<i>} join in while small parts queue up. Any thread adds and removes; the
 * monitor guards the map and is never held across I/O.
 */
final class FetchQueue implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FetchQueue.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);
    private static final Duration IDLE = Duration.ofSeconds(1);
    /** Small parts that are due together share the syncs of one ingest, within these limits. */
    private static final int BATCH_PARTS = 256;
    private static final long BATCH_BYTES = 8 << 20;
    private static final Duration BATCH_TIME = Duration.ofMillis(500);
    /** So long after it was logged, other replicas are unlikely to have a part, and even a slow origin is asked first. */
    private static final Duration ONLY_AT_ORIGIN = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** These threads mostly wait for S3's answers. */
    private static final int TAIL_THREADS = 4;

    /** A merged part of this size may take seconds. */
    private static final long LARGE_BYTES = 32 << 20;
    private static final int LARGE_THREADS = Math.clamp(Runtime.getRuntime().availableProcessors() / 4, 3, 16);

    /** A small part costs round trips rather than bandwidth, so on a link with a long delay only more threads bring more of them. */
    private static final int EXTRA_THREADS = 13;
    private static final long SMALL_BYTES = 1 << 20;
    /**
     * An extra thread begins a batch only with a small part that has waited so long, and then fills it like any other thread. If it began
     * sooner, it would split the batches of a node that keeps up.
     */
    private static final Duration OVERDUE = Duration.ofSeconds(1);
    /** The extra threads need not poll, because the usual ones wake them when they find an overdue part. */
    private static final Duration EXTRA_IDLE = Duration.ofMinutes(1);

    /** The fetches of one kind that no thread holds, and what wakes their threads. These start with the first fetch. */
    private record Lane(String name, int threadCount, AtomicBoolean isStarted, WaitingFetches waiting, Signal work) {}

    private final ReplicaContext context;
    private final Peers peers;
    private final PeerSpeeds speeds;
    private final Map<PartId, Fetch> queue = new LinkedHashMap<>();
    private final Lane files;
    private final Lane largeFiles;
    private final Lane tails;
    /** It shares the waiting fetches of {@link #files}. */
    private final Lane extra;
    /** The fetches that a thread holds, wanted or not. */
    private final List<Fetch> underWay = new ArrayList<>();
    private long addedCount;
    private final List<Task> threads = new CopyOnWriteArrayList<>();
    private volatile boolean isClosed;

    FetchQueue(ReplicaContext context, int threadCount) {
        this.context = context;
        this.peers = new Peers(context);
        this.speeds = new PeerSpeeds(context.ticker());
        this.files = newLane("fetch-", threadCount);
        this.largeFiles = newLane("fetch-large-", LARGE_THREADS);
        this.tails = newLane("fetch-tail-", TAIL_THREADS);
        this.extra = new Lane("fetch-extra-", EXTRA_THREADS, new AtomicBoolean(), files.waiting(),
                context.threads().newSignal());
        start(files);
    }

    private Lane newLane(String name, int threadCount) {
        return new Lane(name, threadCount, new AtomicBoolean(), new WaitingFetches(), context.threads().newSignal());
    }

    private void start(Lane lane) {
        if (lane.isStarted().compareAndSet(false, true)) {
            for (int i = 0; i < lane.threadCount(); i++) {
                threads.add(context.threads().start(lane.name() + i, () -> run(lane)));
            }
        }
    }

    private Lane laneOf(Fetch fetch) {
        PartFact part = fetch.part();
        if (part.isCold()) {
            return tails;
        }
        return fetch.isOfOverwrite() || (part.level() > 0 && part.sizeBytes() >= LARGE_BYTES) ? largeFiles : files;
    }

    private WaitingFetches lineOf(Fetch fetch) {
        return laneOf(fetch).waiting();
    }

    /** {@code loggedAtMs}: see {@link Fetch}. */
    void add(TableReplica table, PartFact part, String origin, long loggedAtMs) {
        Fetch fetch;
        synchronized (this) {
            fetch = new Fetch(table, part, origin, loggedAtMs, context.ticker().nanoTime(), addedCount++);
            if (queue.putIfAbsent(part.partId(), fetch) == null) {
                lineOf(fetch).add(fetch);
            }
        }
        start(laneOf(fetch));
        laneOf(fetch).work().raise();
    }

    /** The part is not wanted any more; its received bytes are deleted. */
    void remove(TableReplica table, PartId part) {
        boolean isIdle;
        synchronized (this) {
            Fetch fetch = queue.get(part);
            if (fetch == null || fetch.table() != table) {
                return;
            }
            queue.remove(part);
            isIdle = lineOf(fetch).remove(fetch) && fetch.tries() > 0;
        }
        if (isIdle) {
            discardReceived(part);
        }
    }

    /** A file that cannot be removed now must hold up neither the log nor other fetches; the next start removes it. */
    private void discardReceived(PartId part) {
        try {
            context.store().imports().discard(part);
        } catch (RetriableException e) {
            LOG.warn("The partial download of part {} stays on disk until the next start: {}", part, e.getMessage());
        }
    }

    /** The received bytes of its parts are deleted, also if the table is only detached, because it may never want them again. */
    void removeAll(TableReplica table) {
        List<Fetch> idle = new ArrayList<>();
        synchronized (this) {
            for (Fetch fetch : queue.values()) {
                if (fetch.table() == table && lineOf(fetch).remove(fetch) && fetch.tries() > 0) {
                    idle.add(fetch);
                }
            }
            queue.values().removeIf(fetch -> fetch.table() == table);
        }
        idle.forEach(fetch -> discardReceived(fetch.part().partId()));
    }

    synchronized Optional<Fetch> find(PartId part) {
        return Optional.ofNullable(queue.get(part));
    }

    /** The parts of a table of which some bytes may have been received. */
    synchronized List<PartId> begun(TableReplica table) {
        return Stream.of(underWay.stream(), files.waiting().of(table), largeFiles.waiting().of(table))
                .flatMap(some -> some)
                .filter(fetch -> fetch.table() == table)
                .map(fetch -> fetch.part().partId())
                .toList();
    }

    /** The parts that a thread is fetching, also those that are not wanted any more. */
    synchronized List<PartId> underWay() {
        return underWay.stream().map(fetch -> fetch.part().partId()).toList();
    }

    Peers peers() {
        return peers;
    }

    PeerSpeeds speeds() {
        return speeds;
    }

    /** All fetches, oldest first. */
    synchronized List<Fetch> fetches() {
        return queue.values().stream().sorted(Comparator.comparingLong(Fetch::queuedAtNs)).toList();
    }

    private void run(Lane lane) {
        for (Fetch fetch = take(lane); fetch != null; fetch = take(lane)) {
            if (fetch.part().isCold()) {
                fetchTail(fetch);
            } else {
                if (lane.equals(files) && next(extra).isPresent()) {
                    start(extra);
                    extra.work().raise();
                }
                fetchBatch(fetch);
            }
        }
    }

    /** No replica is asked, so a cold part never counts as unavailable or lost, and nothing repairs it. */
    private void fetchTail(Fetch fetch) {
        attempt(List.of(fetch), () -> {
            try {
                StoredPart stored = context.store().coldParts().takeIn(fetch.table().tableId(), fetch.part());
                fetch.become(FetchState.VERIFYING);
                arrived(fetch, stored);
            } catch (UserException e) {
                retryLater(fetch, String.valueOf(e.getMessage()));
            }
        });
        synchronized (this) {
            underWay.remove(fetch);
        }
    }

    private void fetchBatch(Fetch first) {
        List<Fetch> taken = new ArrayList<>();
        Map<Fetch, PartImports.Verified> received = new LinkedHashMap<>();
        Deadline end = Deadline.after(context.ticker(), BATCH_TIME);
        long roomBytes = BATCH_BYTES;
        Fetch next = first;
        while (next != null) {
            Fetch fetch = next;
            taken.add(fetch);
            attempt(List.of(fetch), () -> fetch(fetch).ifPresent(file -> received.put(fetch, file)));
            roomBytes -= fetch.part().sizeBytes();
            next = received.containsKey(fetch) && taken.size() < BATCH_PARTS && !end.isPassed() ? takeUntried(roomBytes)
                    : null;
        }
        if (!received.isEmpty()) {
            attempt(received.keySet(), () -> {
                Iterator<StoredPart> stored = context.store()
                        .imports()
                        .takeIn(List.copyOf(received.values()))
                        .iterator();
                received.keySet().forEach(fetch -> attempt(List.of(fetch), () -> arrived(fetch, stored.next())));
            });
        }
        synchronized (this) {
            taken.forEach(underWay::remove);
        }
    }

    private void attempt(Collection<Fetch> held, Runnable step) {
        try {
            step.run();
        } catch (RetriableException e) {
            held.forEach(fetch -> retryLater(fetch, String.valueOf(e.getMessage())));
        } catch (RuntimeException | Error e) {
            LOG.error("Fetching parts {} failed unexpectedly; they stay queued",
                    held.stream().map(fetch -> fetch.part().partId()).toList(), e);
            held.forEach(fetch -> retryLater(fetch, String.valueOf(e)));
        }
    }

    /** A fetch that has failed before may stall again, so it joins no batch. */
    private synchronized @Nullable Fetch takeUntried(long maxBytes) {
        return next(files).filter(fetch -> !isClosed && fetch.tries() == 0 && fetch.part().sizeBytes() <= maxBytes)
                .map(this::hold)
                .orElse(null);
    }

    private synchronized Optional<Fetch> next(Lane lane) {
        long nowNs = context.ticker().nanoTime();
        if (lane.equals(extra)) {
            return files.waiting().next(nowNs, threadCounts(files), fetch -> isSmallAndOverdue(fetch, nowNs));
        }
        return lane.waiting().next(nowNs, threadCounts(lane), _ -> true);
    }

    private static boolean isSmallAndOverdue(Fetch fetch, long nowNs) {
        return fetch.tries() == 0 && fetch.part().sizeBytes() <= SMALL_BYTES
                && nowNs - fetch.queuedAtNs() >= OVERDUE.toNanos();
    }

    /** How many threads transfer a part of each table. */
    private synchronized Map<TableReplica, Long> threadCounts(Lane lane) {
        return underWay.stream()
                .filter(fetch -> fetch.state() == FetchState.FETCHING && laneOf(fetch).equals(lane))
                .collect(Collectors.groupingBy(Fetch::table, Collectors.counting()));
    }

    /** Whether a table waits in the lane of this fetch that has fewer of its threads. */
    private synchronized boolean isAnotherTableOwedAThread(Fetch fetch) {
        Lane lane = laneOf(fetch);
        Map<TableReplica, Long> counts = threadCounts(lane);
        return next(lane)
                .filter(other -> counts.getOrDefault(other.table(), 0L) < counts.getOrDefault(fetch.table(), 0L))
                .isPresent();
    }

    private synchronized Fetch hold(Fetch fetch) {
        var _ = lineOf(fetch).remove(fetch);
        underWay.add(fetch);
        fetch.become(FetchState.FETCHING);
        fetch.triedAt(context.clock().millis());
        return fetch;
    }

    synchronized boolean isRunning(PartId part) {
        return underWay.stream().anyMatch(fetch -> fetch.part().partId().equals(part));
    }

    /** A table that is closed and opened again queues its parts anew. Two fetches of one part would write the same temporary file. */
    private synchronized boolean isRunByAnother(Fetch fetch) {
        return underWay.stream()
                .takeWhile(earlier -> !earlier.equals(fetch))
                .anyMatch(earlier -> earlier.part().partId().equals(fetch.part().partId()));
    }

    /** Waits for a fetch that is due; null when the queue is closed. */
    private @Nullable Fetch take(Lane lane) {
        while (!isClosed) {
            long seen = lane.work().count();
            Duration pause;
            synchronized (this) {
                Optional<Fetch> due = next(lane);
                if (due.isPresent()) {
                    return hold(due.get());
                }
                pause = lane.equals(extra) ? EXTRA_IDLE
                        : shorter(IDLE, lane.waiting().nextDueInNs(context.ticker().nanoTime()));
            }
            try {
                lane.work().awaitBeyond(seen, pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return null;
            }
        }
        return null;
    }

    private static Duration shorter(Duration pause, long ns) {
        return ns < pause.toNanos() ? Duration.ofNanos(ns) : pause;
    }

    private void retryLater(Fetch fetch, String error) {
        context.meters().failedFetches.increment();
        long backoffNs = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE).pauseAfter(fetch.tries()).toNanos();
        if (fetch.tries() == 3) {
            LOG.warn("Part {} of {} could not be fetched in {} tries, retrying: {}", fetch.part().partId(),
                    fetch.table().path(), fetch.tries(), error);
        }
        fetch.table().failed("part " + fetch.part().partId() + ": " + error);
        fetch.failed(error, context.clock().millis(), context.ticker().nanoTime() + backoffNs);
        putBack(fetch);
    }

    private void putBack(Fetch fetch) {
        boolean isWanted;
        synchronized (this) {
            isWanted = queue.get(fetch.part().partId()) == fetch;
            if (isWanted) {
                lineOf(fetch).add(fetch);
            }
        }
        if (!isWanted) {
            // Dropped during the fetch: the thread that dequeued it has left its file for this one to delete.
            discardReceived(fetch.part().partId());
        }
    }

    /** Empty if the fetch is done already, or back in the queue. */
    private Optional<PartImports.Verified> fetch(Fetch fetch) {
        context.failpoints().reach(ReplicaFailpoints.BEFORE_FETCH);
        PartFact part = fetch.part();
        if (isRunByAnother(fetch)) {
            retryLater(fetch, "a fetch from before the table was detached or dropped has not ended");
            return Optional.empty();
        }
        if (context.store().isHeld(part.partId())) {
            retryLater(fetch, "the previous local copy still has readers");
            return Optional.empty();
        }
        if (fetch.takeFirstLook()) {
            Optional<StoredPart> salvaged = context.store().salvage(fetch.table().tableId(), part);
            if (salvaged.isPresent()) {
                fetch.become(FetchState.VERIFYING);
                arrived(fetch, salvaged.get());
                return Optional.empty();
            }
        }
        // A covered part replaces its stand-ins, so it may use the reserve.
        Optional<String> noRoom = fetch.isCovered() ? Optional.empty()
                : context.store().room().refusal(part.sizeBytes() - fetch.resumedAtBytes(), 0);
        if (noRoom.isPresent()) {
            retryLater(fetch, noRoom.get());
            return Optional.empty();
        }
        PartDownload download = new PartDownload(context, fetch.table().tableId(), part, fetch::become, speeds,
                peer -> !fetch.hadBadCopy() && (speeds.isSlow(peer) || isAnotherTableOwedAThread(fetch)));
        Optional<PartImports.Verified> file = askPeers(fetch, download);
        if (download.hasBadCopy()) {
            fetch.markBadCopy();
        }
        if (download.hasGivenWay()) {
            fetch.giveWay(download.receivedBytes());
            putBack(fetch);
        } else if (file.isEmpty()) {
            retryLater(fetch, whyNobodyGaveIt(fetch, download));
        }
        return file;
    }

    private Optional<PartImports.Verified> askPeers(Fetch fetch, PartDownload download) {
        // Ask only the origin first: listing all replicas takes several reads in ZooKeeper for each of them.
        boolean isNew = context.ticker().nanoTime() - fetch.queuedAtNs() < ONLY_AT_ORIGIN.toNanos();
        Optional<Peer> origin = peers.origin(fetch.table(), fetch.origin())
                .filter(peer -> isNew || !speeds.isSlow(peer));
        Optional<PartImports.Verified> file = origin.flatMap(download::from);
        if (file.isPresent() || download.hasGivenWay()) {
            return file;
        }
        if (download.isSomeoneUncertain()) {
            peers.forgetOrigin(fetch.table(), fetch.origin());
        }
        for (Peer peer : speeds.fastestFirst(peers.of(fetch.table()))) {
            file = origin.equals(Optional.of(peer)) ? Optional.empty() : download.from(peer);
            if (file.isPresent() || download.hasGivenWay()) {
                break;
            }
        }
        return file;
    }

    private String whyNobodyGaveIt(Fetch fetch, PartDownload download) {
        String why = download.failure();
        fetch.answered(!download.isSomeoneUncertain());
        if (download.isSomeoneUncertain() || download.canSomeoneRepair() || fetch.isCovered()) {
            peers.forget(fetch.table());
            fetch.mayBeSomewhere();
            return why;
        }
        List<String> away = peers.away(fetch.table());
        if (!away.isEmpty()) {
            fetch.mayBeSomewhere();
            return why + "; these are not alive and may have it: " + String.join(", ", away);
        }
        if (fetch.table().registry().find(fetch.table().replica()).isEmpty()) {
            fetch.mayBeSomewhere();
            return why + "; the table or this replica was dropped";
        }
        fetch.countAbsence();
        if (!fetch.isLost()) {
            return why;
        }
        fetch.table().losses().found(fetch.part());
        return "lost: " + PartLosses.describe(fetch.part()) + "; " + why;
    }

    private void arrived(Fetch fetch, StoredPart stored) {
        context.failpoints().reach(ReplicaFailpoints.AFTER_FETCH);
        fetch.become(FetchState.DONE);
        remove(fetch.table(), fetch.part().partId());
        fetch.table().arrived(stored, fetch.loggedAtMs());
    }

    /** The state of the table on the live replica that has applied most. */
    Optional<TableState> stateFromPeer(TableReplica table) {
        Optional<TableState> best = Optional.empty();
        peers.forget(table);
        for (Peer peer : peers.of(table)) {
            try {
                TableState state = context.transfers().fetchState(peer.address(), table.tableId());
                if (best.isEmpty() || best.get().appliedIndex() < state.appliedIndex()) {
                    best = Optional.of(state);
                }
            } catch (RefusedException | IOException e) {
                LOG.info("Replica {} cannot give the state of {}: {}", peer.replica(), table.path(), e.getMessage());
            }
        }
        return best;
    }

    @Override
    public void close() {
        isClosed = true;
        files.work().raise();
        largeFiles.work().raise();
        tails.work().raise();
        extra.work().raise();
        for (Task thread : threads) {
            thread.interrupt();
            try {
                thread.join(STOP_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
