package io.millrace.storage.cold;

import io.millrace.coordination.thread.PoolSlot;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of one disk, and whether it is unreachable. Each request runs on a light thread, whose socket an interrupt closes; the
 * caller only watches it, and so can stop waiting at any time. For any thread.
 */
final class DiskRequests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRequests.class);
    /** A request that brings less than this in its time counts as silent. */
    private static final int STEP_BYTES = 64 << 10;
    /** No object has this key. The store's "not found" counts as an answer. */
    private static final String PROBE_KEY = "probe";

    private final String disk;
    private final Optional<ObjectStore> objects;
    private final ColdTimeouts maxWait;
    private final Threads threads;
    private final Ticker ticker;
    private final ColdCounts counts;
    /** Why the disk is unreachable; null while it is not. The thread that sets it starts the probing thread. */
    private final AtomicReference<@Nullable String> absence = new AtomicReference<>();
    private final Signal closing;
    /** When bytes last came, or the disk came back. */
    private volatile long arrivalNs;
    /** The last object read. Credentials that may not list the bucket get an error for a missing key, so this is the better probe. */
    private volatile String soundKey = PROBE_KEY;
    private volatile boolean isClosed;

    /** @param objects empty for a disk that is not configured */
    DiskRequests(String disk, Optional<ObjectStore> objects, ColdTimeouts maxWait, Threads threads, Ticker ticker,
            ColdCounts counts) {
        this.disk = disk;
        this.objects = objects;
        this.maxWait = maxWait;
        this.threads = threads;
        this.ticker = ticker;
        this.counts = counts;
        this.closing = threads.newSignal();
        this.arrivalNs = ticker.nanoTime();
    }

    ObjectStore objects() {
        return objects.orElseThrow(() -> failure(
                "disk '" + disk + "' is not configured on this node. Add it to storage_configuration and restart"));
    }

    boolean isAway() {
        return absence.get() != null || objects.isEmpty();
    }

    Optional<String> absence() {
        return Optional.ofNullable(absence.get());
    }

    void requirePresent() {
        var _ = objects();
        if (isClosed) {
            throw failure("disk '" + disk + "' is closed, because the node is stopping");
        }
        String cause = absence.get();
        if (cause != null) {
            throw failure("disk '" + disk + "' is away, and is used again as soon as it answers. " + cause);
        }
    }

    static UserException failure(String message) {
        return new UserException(ErrorCode.S3_ERROR, message);
    }

    /** Exactly these bytes of an object. */
    byte[] read(String key, long offset, int lengthBytes) {
        requirePresent();
        Range range = new Range(key, offset, lengthBytes);
        if (range.failureWithin(maxWait.firstSilence()) != null) {
            range = new Range(key, offset, lengthBytes);
            String cause = range.failureWithin(maxWait.secondSilence());
            if (cause != null) {
                examine(key, cause);
                throw failure(cause);
            }
        }
        byte[] bytes = range.bytes();
        soundKey = key;
        return bytes;
    }

    /** One try to read a range. Its fields are read after its thread has ended. */
    private final class Range {
        private final String key;
        private final long offset;
        private final byte[] bytes;
        private boolean isFound;
        private int filled;

        Range(String key, long offset, int lengthBytes) {
            this.key = key;
            this.offset = offset;
            this.bytes = new byte[lengthBytes];
        }

        @Nullable
        String failureWithin(Duration silence) {
            return new Call(this::fill).failureWithin(silence, key, DiskRequests.this::requirePresent);
        }

        private void fill(Runnable progress) {
            counts.requests().increment();
            Optional<InputStream> found = objects().open(key, offset, bytes.length);
            isFound = found.isPresent();
            try (InputStream in = found.orElseGet(InputStream::nullInputStream)) {
                for (int count = 1; count > 0 && filled < bytes.length; filled += count) {
                    progress.run();
                    count = in.readNBytes(bytes, filled, Math.min(STEP_BYTES, bytes.length - filled));
                    counts.fetchedBytes().add(count);
                    arrivalNs = count > 0 ? ticker.nanoTime() : arrivalNs;
                }
            } catch (IOException e) {
                throw new UserException(ErrorCode.S3_ERROR, "Cannot read " + address(key) + ": " + e, e);
            }
        }

        byte[] bytes() {
            if (!isFound) {
                throw failure("the object " + address(key) + " does not exist");
            }
            if (filled < bytes.length) {
                throw failure("the object " + address(key) + " is cut off before byte " + (offset + filled));
            }
            return bytes;
        }
    }

    String address(String key) {
        return objects().location() + "/" + key;
    }

    /**
     * Runs a call that may not be repeated, and that may take long for a good reason. It is given up when the disk is unreachable.
     *
     * @param started receives the call's thread, which may outlive a failure
     */
    void run(String key, Runnable work, Consumer<Task> started) {
        requirePresent();
        Call call = new Call(_ -> work.run());
        started.accept(call.thread);
        try {
            while (!call.endsWithin(maxWait.secondSilence(), this::requirePresent)) {
                examine(key, silent(key, maxWait.secondSilence()));
            }
        } finally {
            call.abandon();
        }
        String cause = call.failure();
        if (cause != null) {
            examine(key, cause);
            throw failure(cause);
        }
    }

    private String silent(String key, Duration silence) {
        return "No answer came for " + address(key) + " within " + silence.toMillis() + " ms";
    }

    /** One object may fail by itself. The disk is unreachable only if a probe fails too, and nothing has arrived meanwhile. */
    private void examine(String key, String cause) {
        counts.failures().increment();
        String other = soundKey;
        long lastArrivalNs = arrivalNs;
        if (!answers(other.equals(key) ? PROBE_KEY : other, maxWait.firstSilence())
                && !isAway() && arrivalNs == lastArrivalNs && absence.compareAndSet(null, cause)) {
            LOG.warn("Disk '{}' is away; queries that need it fail until it answers. {}", disk, cause);
            threads.startLight("cold-probe-" + disk, () -> probeUntilAnswered(key));
        }
    }

    private boolean answers(String key, Duration silence) {
        return new Call(new Range(key, 0, 1)::fill).failureWithin(silence, key, () -> {
            if (isClosed) {
                requirePresent();
            }
        }) == null;
    }

    /** Any one key may be refused for good, so the probes alternate. Only closing ends them, or the disk would stay unreachable. */
    private void probeUntilAnswered(String failedKey) {
        List<String> keys = List.of(soundKey, PROBE_KEY, failedKey);
        try {
            for (int turn = 0; !closing.awaitBeyond(0, maxWait.probePause()); turn = (turn + 1) % keys.size()) {
                if (answersAgain(keys.get(turn))) {
                    LOG.info("Disk '{}' answers again", disk);
                    arrivalNs = ticker.nanoTime(); // first, since examine reads the two in the other order
                    absence.set(null);
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean answersAgain(String key) {
        try {
            return answers(key, maxWait.secondSilence());
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.debug("A probe of disk '{}' has failed: {}", disk, e.toString());
            return false;
        }
    }

    /** Work on a light thread. The work gets a callback to run whenever it makes progress. */
    private final class Call {
        private final Signal ended = threads.newSignal();
        private final Task thread;
        private volatile long progressNs = ticker.nanoTime();
        private volatile @Nullable Throwable thrown;

        Call(Consumer<Runnable> work) {
            this.thread = threads.startLight("cold-request-" + disk, () -> {
                try {
                    work.accept(() -> progressNs = ticker.nanoTime());
                } catch (RuntimeException | Error e) {
                    thrown = e;
                } finally {
                    ended.raise();
                }
            });
        }

        /** Null if it has succeeded. In any case it is over, or is interrupted. */
        @Nullable
        String failureWithin(Duration silence, String key, Runnable check) {
            try {
                return endsWithin(silence, check) ? failure() : silent(key, silence);
            } finally {
                abandon();
            }
        }

        boolean endsWithin(Duration silence, Runnable check) {
            Deadline least = Deadline.after(ticker, silence);
            await(ended, () -> {
                if (ended.count() > 0) {
                    return true;
                }
                check.run();
                return least.isPassed() && ticker.nanoTime() - progressNs >= silence.toNanos();
            });
            return ended.count() > 0;
        }

        /** The store's error message. Any other failure is thrown. */
        @Nullable
        String failure() {
            return switch (thrown) {
                case null -> null;
                case UserException refusal -> String.valueOf(refusal.getMessage());
                case RuntimeException other -> throw other;
                default -> throw (Error) thrown;
            };
        }

        void abandon() {
            if (ended.count() == 0) {
                thread.interrupt();
            }
        }
    }

    /** Waits for a download. One that queues behind silent ones fails no later than they do, even if the store answers probes. */
    void awaitTransfer(Signal ended, String key) {
        Deadline least = Deadline.after(ticker, maxWait.whole());
        Deadline brief = Deadline.after(ticker, maxWait.glance());
        await(ended, () -> ended.count() > 0 || brief.isPassed());
        if (ended.count() == 0) {
            PoolSlot.vacateDuring(() -> await(ended, () -> ended.count() > 0
                    || (least.isPassed() && ticker.nanoTime() - arrivalNs >= maxWait.whole().toNanos())));
        }
        if (ended.count() == 0) {
            throw failure(silent(key, maxWait.whole()));
        }
    }

    /** Waits for a condition. It is checked whenever the signal is raised, and often enough to notice a cancelled statement. */
    private void await(Signal signal, BooleanSupplier isSo) {
        try {
            for (long seen = signal.count(); !isSo.getAsBoolean(); seen = signal.count()) {
                Allowance.checkCurrent();
                signal.awaitBeyond(seen, maxWait.glance());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Interrupted while waiting for disk '" + disk + "'",
                    e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        closing.raise();
        objects.ifPresent(ObjectStore::close);
    }
}
