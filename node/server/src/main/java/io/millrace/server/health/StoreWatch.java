package io.millrace.server.health;

import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.rocks.DiskException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a node whose store takes no more writes and will not go on by itself. The store is not opened again in this process: a write
 * that was reported as failed may be in its log after all, and only a start compares the store with what the node believes. Owned by
 * the thread {@code store-watch}.
 */
public final class StoreWatch {
    /** RocksDB looks for room every five seconds. */
    static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final String ZOOKEEPER_FAILED = "the embedded ZooKeeper has stopped, as it does when its disk is full"
            + " or fails; the log has the cause";
    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);

    private final Supplier<Optional<RuntimeException>> writeStop;
    private final BooleanSupplier hasZooKeeperFailed;
    private final BooleanSupplier hasRoom;
    private final Ticker ticker;
    private final ProcessEnd end;
    private boolean wasFull;
    /** Runs while the disk has room again. */
    private @Nullable Deadline recovery;

    /** @param hasZooKeeperFailed of the embedded one, which stops for good at its first failed write */
    public StoreWatch(Supplier<Optional<RuntimeException>> writeStop, BooleanSupplier hasZooKeeperFailed,
            BooleanSupplier hasRoom,
            Ticker ticker, ProcessEnd end) {
        this.hasZooKeeperFailed = hasZooKeeperFailed;
        this.writeStop = writeStop;
        this.hasRoom = hasRoom;
        this.ticker = ticker;
        this.end = end;
    }

    /** Close the result before the store. */
    public AutoCloseable start(Loops loops) {
        Loop loop = loops.create(LoopSpec.of("store-watch", "checking that the store takes writes", OnFailure.RETRY,
                INTERVAL), _ -> look()).start();
        return () -> loop.stop(Duration.ofDays(1)); // it must not be inside RocksDB when that is closed
    }

    /** Why the node cannot write, given what is known of the store. For any thread; does not block. */
    public Optional<String> describe(Optional<RuntimeException> stop) {
        return stop.map(why -> "the store takes no writes: " + why.getMessage())
                .or(() -> hasZooKeeperFailed.getAsBoolean() ? Optional.of(ZOOKEEPER_FAILED) : Optional.empty());
    }

    void look() {
        // On a full disk the next process could not start, while this one still answers queries.
        if (hasZooKeeperFailed.getAsBoolean() && hasRoom.getAsBoolean()) {
            end.diskFailed(ZOOKEEPER_FAILED, null);
        }
        RuntimeException stop = writeStop.get().orElse(null);
        if (stop == null) {
            if (wasFull) {
                LOG.info("The store takes writes again");
            }
            wasFull = false;
            recovery = null;
        } else if (stop instanceof DiskException disk && disk.isFull()) {
            awaitRoom(disk);
        } else {
            end.diskFailed("its store takes no more writes", stop);
        }
    }

    private void awaitRoom(DiskException full) {
        if (!wasFull) {
            LOG.error("The store takes no writes until its disk has room: {}", full.getMessage());
        }
        wasFull = true;
        if (!hasRoom.getAsBoolean()) {
            recovery = null;
        } else if (recovery == null) {
            recovery = Deadline.after(ticker, RECOVERY_TIMEOUT);
        } else if (recovery.isPassed()) {
            end.diskFailed("its store takes no more writes, although the disk has room again", full);
        }
    }
}
