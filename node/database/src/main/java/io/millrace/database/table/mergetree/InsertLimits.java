package io.millrace.database.table.mergetree;

import io.millrace.sql.settings.KnownSettings;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.quorum.Quorum;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;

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

    /** @param settings checked values by name */
    public static InsertLimits of(Function<String, Optional<String>> settings) {
        UnaryOperator<String> text = name -> settings.apply(name)
                .orElseGet(() -> KnownSettings.get().defaultText(name));
        // A cast from double stops at the largest value, which is right for a limit.
        ToDoubleFunction<String> number = name -> Double.parseDouble(text.apply(name));
        int size = text.apply("insert_quorum").equals("auto") ? Quorum.MAJORITY
                : (int) number.applyAsDouble("insert_quorum");
        return new InsertLimits(new Quorum(size, text.apply("insert_quorum_parallel").equals("1")),
                Duration.ofMillis((int) number.applyAsDouble("insert_quorum_timeout")),
                (int) number.applyAsDouble("parts_to_delay_insert"),
                (int) number.applyAsDouble("parts_to_throw_insert"),
                (long) number.applyAsDouble("min_free_disk_bytes_to_perform_insert"),
                number.applyAsDouble("min_free_disk_ratio_to_perform_insert"));
    }

    MergeSettings over(MergeSettings table) {
        return new MergeSettings(table.maxSourceCount(), table.maxResultBytes(), table.forceAfterMs(),
                partsToDelay > 0 ? partsToDelay : table.partsToDelayInsert(),
                partsToThrow > 0 ? partsToThrow : table.partsToThrowInsert());
    }
}
