package io.millrace.lake.iceberg;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.lake.place.TableVersions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.iceberg.TableMetadata;

/** The versions of the one table that was opened, whatever takes its place later. */
record KnownTable(TableVersions versions, String uuid) {
    private static final int APPENDED_VERSION = 2;
    private static final int LAST_VERSION = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    static KnownTable find(TableVersions versions) {
        return new KnownTable(versions, existing(versions).uuid());
    }

    private static TableMetadata existing(TableVersions versions) {
        TableMetadata table = versions.current()
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE,
                        "The Iceberg table " + versions.name() + " does not exist"));
        if (table.formatVersion() < APPENDED_VERSION || table.formatVersion() > LAST_VERSION) {
            throw unsupported(table, versions);
        }
        return table;
    }

    /** From version 3 on, a writer must fill in the defaults of the columns that it lacks. */
    static void requireAppendable(TableMetadata table, TableVersions versions) {
        if (table.formatVersion() != APPENDED_VERSION) {
            throw unsupported(table, versions);
        }
    }

    private static UserException unsupported(TableMetadata table, TableVersions versions) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED,
                "The Iceberg table " + versions.name() + " has format version " + table.formatVersion()
                        + ". Only version " + APPENDED_VERSION
                        + " is supported, and for a table with ORDER BY also version " + LAST_VERSION);
    }

    TableMetadata current() {
        TableMetadata table = existing(versions);
        if (!uuid.equals(table.uuid())) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "The Iceberg table " + versions.name()
                    + " was dropped and made again: its id was " + uuid + ", and is " + table.uuid());
        }
        return table;
    }

    /**
     * Runs a step on the current version, and again after each conflict.
     *
     * @param step returns nothing after a conflict
     */
    <T> T change(Function<TableMetadata, Optional<T>> step) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        Retry retry = Retry.withJitter(Duration.ofMillis(20), Duration.ofSeconds(2), ThreadLocalRandom.current());
        do {
            Optional<T> result = step.apply(current());
            if (result.isPresent()) {
                return result.get();
            }
        } while (retry.pause(deadline));
        throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                "Other writers of the Iceberg table " + versions.name() + " were faster at each try to commit");
    }

    /** The library has no common exception for metadata that it cannot use. It also wraps our own failures. */
    static <T> T reported(TableVersions versions, Supplier<T> work) {
        try {
            return work.get();
        } catch (UnknownOutcomeException e) {
            throw new UserException(ErrorCode.RECEIVED_ERROR_FROM_REMOTE_IO_SERVER, String.valueOf(e.getMessage()), e);
        } catch (RuntimeException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof UserException || cause instanceof RetriableException
                        || cause instanceof SupersededException) {
                    throw (RuntimeException) cause;
                }
            }
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "Cannot use the Iceberg table " + versions.name() + ": " + e, e);
        }
    }
}
