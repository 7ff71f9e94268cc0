package io.millrace.storage.rocks;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.storage.medium.Medium;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates a medium's low-level failures into exceptions that say what the caller may do. */
public final class StoreFailures {
    /** With less free space than one buffered write, writing fails. */
    private static final long FULL_BELOW_BYTES = 1 << 20;

    private final String place;
    private final FreeBytes free;

    /** Asks how much room there is left. */
    @FunctionalInterface
    public interface FreeBytes {
        long get() throws IOException;
    }

    @FunctionalInterface
    interface FileCall<T> {
        T call() throws IOException;
    }

    @FunctionalInterface
    interface FileStep {
        void run() throws IOException;
    }

    /** @param place as {@link Medium#place} says it */
    public StoreFailures(String place, FreeBytes free) {
        this.place = place;
        this.free = free;
    }

    StoreFailures(Path directory) {
        this(directory.toString(), () -> Files.getFileStore(directory).getUsableSpace());
    }

    /** @param action for the message if it fails */
    <T> T call(String action, FileCall<T> call) {
        try {
            return call.call();
        } catch (IOException e) {
            throw of(e, action);
        }
    }

    void run(String action, FileStep step) {
        try {
            step.run();
        } catch (IOException e) {
            throw of(e, action);
        }
    }

    RuntimeException of(RocksDBException e, String action) {
        Status status = e.getStatus();
        if (status == null) {
            return new IllegalStateException(action + " in " + place + ": " + e.getMessage(), e);
        }
        return switch (status.getCode()) {
            case Corruption -> new CorruptionException(action + " in " + place + ": " + e.getMessage()
                    + "; the file is damaged, fetch the part from another replica", e);
            case IOError -> io(e, action);
            case Incomplete, Aborted, Busy, TimedOut, TryAgain, ShutdownInProgress ->
                new RetriableException(action + " in "
                        + place + ": " + e.getMessage(), e);
            case Ok, NotFound, NotSupported, InvalidArgument, MergeInProgress, Expired, Undefined ->
                new IllegalStateException(
                        action + " in " + place + ": " + e.getMessage(), e);
        };
    }

    /** Whether the database was only too busy for a write. */
    static boolean isPassing(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
    }

    private RuntimeException io(RocksDBException e, String action) {
        boolean noSpace = e.getStatus().getSubCode() == Status.SubCode.NoSpace;
        return new DiskException(
                action + (noSpace ? ": no space left in " : ": reading or writing failed in ") + place
                        + ", free bytes=" + freeBytes() + ": " + e.getMessage() + (noSpace
                                ? "; free some space, it will be tried again"
                                : "; check the disk"),
                noSpace, e);
    }

    /** A file that cannot be read or written, for now. */
    public RuntimeException of(IOException e, String action) {
        if (e instanceof ClosedByInterruptException) {
            return new RetriableException(action + " in " + place + ": interrupted, it will be tried again", e);
        }
        boolean noSpace = isFull();
        return new DiskException(
                action + (noSpace ? ": no space left in " : ": reading or writing failed in ") + place
                        + ", free bytes=" + freeBytes() + ": " + e + (noSpace
                                ? "; free some space, it will be tried again"
                                : "; check the disk and its free space, it will be tried again"),
                noSpace, e);
    }

    /** The JDK does not distinguish a full disk from a broken one. */
    private boolean isFull() {
        try {
            return free.get() < FULL_BELOW_BYTES;
        } catch (IOException e) {
            return false; // freeBytes() says why
        }
    }

    String freeBytes() {
        try {
            return Long.toString(free.get());
        } catch (IOException e) {
            return "unknown (" + e + ")";
        }
    }
}
