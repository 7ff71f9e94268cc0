package io.millrace.pipelines.source;

import io.millrace.formats.debezium.ChangePosition;
import java.util.Locale;

/**
 * A place in the log of a source.
 *
 * @param file the name of MySQL's binary log file; empty for PostgreSQL
 * @param offset the position in that file, or PostgreSQL's LSN
 * @param timeMs the source's clock when the log had come so far
 */
public record LogPlace(String file, long offset, long timeMs) {

    public long fileNumber() {
        return file.isEmpty() ? 0 : Long.parseLong(file.substring(file.lastIndexOf('.') + 1));
    }

    /** Whether the source has written a change at this place or later. */
    public boolean isReachedBy(ChangePosition change) {
        return change.file() != fileNumber() ? change.file() > fileNumber() : change.place() >= offset;
    }

    /** Returns the name of another file of the same log. */
    String fileName(long number) {
        return file.substring(0, file.lastIndexOf('.') + 1) + String.format(Locale.ROOT, "%06d", number);
    }
}
