package io.millrace.lake.place;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.util.JsonUtil;

/**
 * The times in a table's logs of snapshots and versions. Iceberg's library refuses a commit that is more than a minute older than the last
 * one. So one commit by a clock that is three hours ahead would stop all others for three hours.
 */
public final class HistoryTimes {
    /** How far the library lets the time go back from one commit to the next. */
    public static final Duration TOLERANCE = Duration.ofMinutes(1);

    private HistoryTimes() {}

    /**
     * Returns the version with no time in its logs after {@code now}, unless it is too little ahead to hinder a commit. The snapshots keep
     * their own times, so none expires earlier.
     */
    static TableMetadata notAfter(Instant now, TableMetadata version) {
        long nowMs = now.toEpochMilli();
        if (version.lastUpdatedMillis() - nowMs <= TOLERANCE.dividedBy(2).toMillis()) {
            return version;
        }
        return JsonUtil.parse(TableMetadataParser.toJson(version), json -> {
            limit(json, "last-updated-ms", nowMs);
            for (String log : List.of("snapshot-log", "metadata-log")) {
                json.path(log).forEach(entry -> limit(entry, "timestamp-ms", nowMs));
            }
            return TableMetadataParser.fromJson(version.metadataFileLocation(), json);
        });
    }

    private static void limit(JsonNode object, String field, long latestMs) {
        ((ObjectNode) object).put(field, Math.min(object.path(field).longValue(), latestMs));
    }
}
