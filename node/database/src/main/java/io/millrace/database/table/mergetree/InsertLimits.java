package io.millrace.database.table.mergetree;

import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.quorum.Quorum;
import java.time.Duration;

/**
 * What the settings of a statement, or the default profile for Kafka, demand of an insert. A limit of 0 is none.
 *
 * @param partsToDelay {@code parts_to_delay_insert}; replaces the table's
 * @param partsToThrow {@code parts_to_throw_insert}; replaces the table's
 * @param minFreeBytes {@code min_free_disk_bytes_to_perform_insert}, unless the table has its own
 * @param minFreeRatio {@code min_free_disk_ratio_to_perform_insert}, unless the table has its own
 */
public record InsertLimits(Quorum quorum, Duration quorumTimeout, int partsToDelay, int partsToThrow, long minFreeBytes,
        double minFreeRatio) {
    public static final InsertLimits NONE = new InsertLimits(Quorum.OFF, Duration.ZERO, 0, 0, 0, 0);

    public static InsertLimits of(SettingValues settings) {
        int size = toInt(settings.get(QuerySettings.INSERT_QUORUM).orElse(Quorum.MAJORITY));
        Quorum asked = new Quorum(size, settings.get(QuerySettings.INSERT_QUORUM_PARALLEL));
        return new InsertLimits(ExactlyOnce.isStrict(settings) ? asked.atLeastMajority() : asked,
                settings.get(QuerySettings.INSERT_QUORUM_TIMEOUT),
                toInt(settings.get(QuerySettings.PARTS_TO_DELAY_INSERT)),
                toInt(settings.get(QuerySettings.PARTS_TO_THROW_INSERT)),
                settings.get(QuerySettings.MIN_FREE_DISK_BYTES_TO_PERFORM_INSERT),
                settings.get(QuerySettings.MIN_FREE_DISK_RATIO_TO_PERFORM_INSERT));
    }

    /** Stops at the largest value, which is right for a limit. */
    private static int toInt(long limit) {
        return (int) Math.min(limit, Integer.MAX_VALUE);
    }

    MergeSettings over(MergeSettings table) {
        return new MergeSettings(table.maxSourceCount(), table.maxResultBytes(), table.forceAfterMs(),
                partsToDelay > 0 ? partsToDelay : table.partsToDelayInsert(),
                partsToThrow > 0 ? partsToThrow : table.partsToThrowInsert());
    }
}
