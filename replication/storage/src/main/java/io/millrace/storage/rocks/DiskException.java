package io.millrace.storage.rocks;

import io.millrace.coordination.failure.RetriableException;
import java.nio.file.AccessDeniedException;
import java.util.Optional;

/** The store's disk is full, or has failed a read or a write. */
public final class DiskException extends RetriableException {
    private static final long serialVersionUID = 1L;

    private final boolean isFull;

    public DiskException(String message, boolean isFull, Throwable cause) {
        super(message, cause);
        this.isFull = isFull;
    }

    /** The failure itself, or the nearest of its causes that is one. */
    public static Optional<DiskException> behind(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof DiskException disk) {
                return Optional.of(disk);
            }
        }
        return Optional.empty();
    }

    /** False if the process lacks a permission, which an operator must fix. */
    public boolean mayPass() {
        return !(getCause() instanceof AccessDeniedException);
    }

    public boolean isFull() {
        return isFull;
    }
}
