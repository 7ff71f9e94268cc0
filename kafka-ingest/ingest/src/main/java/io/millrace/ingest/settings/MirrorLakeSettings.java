package io.millrace.ingest.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The settings with which a mirrored database gives each of its tables an Iceberg table.
 *
 * @param place a named collection, a URL or a directory; empty for none
 * @param intervalSeconds between two commits to a table
 * @param hasSharedDirectory whether the user has said that all nodes see the same directory at the place
 */
public record MirrorLakeSettings(String place, long intervalSeconds, boolean hasSharedDirectory) {
    public static final String PLACE = "kafka_mirror_lake";
    private static final String INTERVAL = "kafka_mirror_lake_interval_seconds";
    public static final String SHARED_DIRECTORY = "kafka_mirror_lake_shared_directory";
    public static final List<String> NAMES = List.of(PLACE, INTERVAL, SHARED_DIRECTORY);

    private static final long USUAL_INTERVAL_SECONDS = 60;

    /** @param text of a setting by its name; empty if it is not given */
    public static MirrorLakeSettings parse(UnaryOperator<String> text) {
        String interval = text.apply(INTERVAL);
        if (!interval.matches("|[1-9]\\d{0,8}")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    INTERVAL + " is a whole number from 1 to 999999999, not " + interval);
        }
        if (text.apply(PLACE).matches("(?s)[^/]*://[^/]*@.*|.*://.*[?].*")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, PLACE
                    + " takes no URL with a login or a query. Put the keys into a named collection, and name that");
        }
        String shared = text.apply(SHARED_DIRECTORY);
        if (!shared.matches("[01]?")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, SHARED_DIRECTORY + " is 0 or 1, not " + shared);
        }
        return new MirrorLakeSettings(text.apply(PLACE),
                interval.isEmpty() ? USUAL_INTERVAL_SECONDS : Long.parseLong(interval), shared.equals("1"));
    }
}
